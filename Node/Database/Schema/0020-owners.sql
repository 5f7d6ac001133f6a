-- What owners set in the browser, and what they learn about members.

CREATE TABLE IF NOT EXISTS last_visit (         -- a new row deletes the earlier ones of its account
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  visited_at BIGINT NOT NULL,                   -- milliseconds since 1970; it rises with each row of a node
  KEY by_account (account_id, visited_at),
  KEY by_origin (node, visited_at)              -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS person_note (        -- what staff note about a person; of each account and note the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,               -- the person
  note_id BINARY(16) NOT NULL,                  -- the id of its first row
  author_id BINARY(16) NOT NULL,
  body VARCHAR(4000) NOT NULL,                  -- empty: removed
  KEY by_account (account_id, note_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
