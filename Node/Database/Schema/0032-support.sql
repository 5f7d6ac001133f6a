-- Step 32: support forums.

CREATE TABLE IF NOT EXISTS saved_reply (        -- a decision names the row that counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  author_id BINARY(16) NOT NULL,
  title VARCHAR(100) NOT NULL,
  body TEXT NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS move_announcement (  -- begins an email to the people of an imported forum; a row in announcement ends it
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  announcement_id BINARY(16) NOT NULL,          -- a hash of its request
  author_id BINARY(16) NOT NULL,
  subject VARCHAR(400) NOT NULL,
  body MEDIUMTEXT NOT NULL,                     -- Markdown
  recipients INT UNSIGNED NOT NULL,             -- their number when it began
  KEY by_announcement (announcement_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
