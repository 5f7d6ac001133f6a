-- Bookmarks (docs/use/bookmarks.md).

CREATE TABLE IF NOT EXISTS bookmark (           -- of each person and post the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  post_id BINARY(16) NOT NULL,
  saved BOOLEAN NOT NULL,                       -- false: removed
  KEY by_account (account_id, id),
  KEY by_post (post_id, account_id, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
