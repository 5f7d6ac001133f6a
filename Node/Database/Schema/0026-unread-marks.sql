-- Step 26: topics that their readers have marked as unread again. A read mark can only move forward.

CREATE TABLE IF NOT EXISTS unread_mark (        -- of each person and topic the latest counts, in place of their read marks
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  topic_id BINARY(16) NOT NULL,
  up_to BINARY(16) NULL,                        -- later posts are unread; NULL: read to the end again, so the read marks count
  KEY by_account (account_id, topic_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
