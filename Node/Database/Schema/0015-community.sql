-- New values of decision.property: account-name, about, posts-erased, all-removed (of an account), and further settings of the board.
-- New values of the decision "erased": account, title.

CREATE TABLE IF NOT EXISTS mail_choice (        -- whether somebody gets an email for each notification; of each account the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  enabled BOOLEAN NOT NULL,
  language VARCHAR(10) NOT NULL,                -- empty: that of the board
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS push_device (        -- subscriptions for web push; of each device the latest counts, whichever account it has
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  device_id BINARY(16) NOT NULL,                -- the beginning of the SHA-256 of the endpoint
  began_at BIGINT NOT NULL,                     -- the session with which it ends, as in begun_session
  language VARCHAR(10) NOT NULL,
  subscription TEXT NOT NULL,                   -- endpoint and keys, encrypted; empty: ended
  KEY by_account (account_id, id),
  KEY by_device (device_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS callback (           -- a notification that went out by email or web push; written afterwards
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  target_id BINARY(16) NOT NULL,                -- a device_id, or zero for email
  topic_id BINARY(16) NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,                -- of the post
  outcome VARCHAR(10) NOT NULL,                 -- sent, refused, unknown
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- New values of mention.kind: moderators, invited. attention.topic_id can be a channel. A row of participant that is not present, and
-- has another author than its account, asks that account back.
CREATE TABLE IF NOT EXISTS account_block (      -- of each account and person the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  person_id BINARY(16) NOT NULL,
  blocked BOOLEAN NOT NULL,                     -- false: unblocked
  KEY by_account (account_id, person_id, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
