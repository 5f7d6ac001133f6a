-- Boards keep read marks and notification levels in memory. These indexes find the rows that have arrived since, as in post.

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'read_mark' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE read_mark ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'attention' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE attention ADD KEY by_origin (node, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;
