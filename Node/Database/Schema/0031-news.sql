-- Step 31: what is approved or arrives later is still news (docs/adr/0018).

CREATE TABLE IF NOT EXISTS read_coverage (      -- a read mark that covers only what its node could then show
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  subject_id BINARY(16) NOT NULL,               -- as in read_mark
  up_to BINARY(16) NOT NULL,
  with_held BOOLEAN NOT NULL,                   -- the reader could see posts that were held for review
  is_behind BOOLEAN NOT NULL,                   -- an earlier mark is higher, so this one is only for late posts
  coverage VARBINARY(801) NOT NULL,             -- up_to, with_held, and the last row that the node had from each origin
  KEY by_account (account_id, is_behind, subject_id, node, with_held, up_to),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS callback_post (      -- a post in an email or push; a callback without these stands for all earlier posts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  callback_id BINARY(16) NOT NULL,
  post_id BINARY(16) NOT NULL,
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
