-- Private conversations, and the places in which files are used (docs/use/private-places.md).
-- New values of decision.property: audience (of a channel), topic-audience.
-- Nothing can be private before all members have run this step, because older versions show everything to everybody.

-- Who takes part in a private conversation. Of each topic and account the latest counts.
CREATE TABLE IF NOT EXISTS participant (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  topic_id BINARY(16) NOT NULL,
  account_id BINARY(16) NOT NULL,
  present BOOLEAN NOT NULL,                    -- false: left
  author_id BINARY(16) NOT NULL,                -- who added or removed the account
  KEY by_topic (topic_id, account_id, id),
  KEY by_origin (node, id)                      -- as in post
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The topics in which the owner of a file used it. Readers of one of them can download it.
-- Each upload adds a row with a zero topic. Files without such a row are older, and everybody can download them.
CREATE TABLE IF NOT EXISTS file_use (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  file_id BINARY(16) NOT NULL,
  topic_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  KEY by_file (file_id, topic_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
