-- Boards keep in memory where people have drafts. This index finds the drafts that have arrived since.

SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'draft' AND INDEX_NAME = 'by_origin') = 0,
  'ALTER TABLE draft ADD KEY by_origin (node, saved_at)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;
