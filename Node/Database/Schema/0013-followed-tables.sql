-- The change feed finds the new rows of each followed table with this index, as in post.
-- New values of the decision "erased": drawing, document.

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'account' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE account ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'login_key' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE login_key ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'api_token_grant' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE api_token_grant ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'external_login' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE external_login ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'passkey' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE passkey ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'begun_session' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE begun_session ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'ended_session' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE ended_session ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'channel' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE channel ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'topic' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE topic ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'mention' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE mention ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'report' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE report ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'file_use' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE file_use ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'here_choice' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE here_choice ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'mail_address' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE mail_address ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'digest_choice' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE digest_choice ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'data_protection_key' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE data_protection_key ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'hook' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE hook ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;
