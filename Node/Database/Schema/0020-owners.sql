-- What owners set in the browser, and what they learn about members.

-- A version of a free page or of the board's own CSS. A decision about the board names the one that counts.
CREATE TABLE IF NOT EXISTS appearance_text (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  author_id BINARY(16) NOT NULL,
  body MEDIUMTEXT NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- New values of decision.property: invitation, invitation-used (of an invitation), unconfirmed (of an account).
CREATE TABLE IF NOT EXISTS invitation (         -- a link; decisions say whether it is revoked, and who has used it
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  author_id BINARY(16) NOT NULL,
  code_hash BINARY(32) NOT NULL,                -- SHA-256
  sealed_code VARCHAR(300) NOT NULL,            -- encrypted, so that its author can copy the link again
  label VARCHAR(80) NOT NULL,
  expires_at BIGINT NOT NULL,                   -- milliseconds since 1970; 0: never
  max_uses INT UNSIGNED NOT NULL,               -- 0: no limit
  group_id BINARY(16) NULL,
  revocation_id BINARY(16) NOT NULL,            -- the latest decision that had revoked all invitations; a later one ends it
  KEY by_code (code_hash, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS sign_up_answer (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  question VARCHAR(200) NOT NULL,               -- as it was asked
  answer VARCHAR(1000) NOT NULL,
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS blocked_identity (   -- a name or email address of an account that was closed during a ban
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  person_id BINARY(16) NOT NULL,                -- the row counts while this account's ban lasts
  digest BINARY(32) NOT NULL,                   -- HMAC-SHA256
  sealed_key VARCHAR(300) NOT NULL,             -- the key of the digest, encrypted; most rows have the same
  KEY by_digest (digest, id),
  KEY by_key (sealed_key, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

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

CREATE TABLE IF NOT EXISTS report_copy (        -- what was reported; erased when the report is decided, or after 90 days
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  report_id BINARY(16) NOT NULL,
  post_id BINARY(16) NOT NULL,
  topic_id BINARY(16) NOT NULL,
  name VARCHAR(255) NOT NULL,                   -- of the post's author
  title VARCHAR(255) NOT NULL,
  body MEDIUMTEXT NOT NULL,
  details MEDIUMTEXT NOT NULL,                  -- its poll, and the tags and the drawing of a first post, as plain text
  reason VARCHAR(200) NOT NULL,                 -- the report loses its own when the post is erased
  KEY by_report (report_id),
  KEY by_post (post_id),
  KEY by_topic (topic_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS board_text (         -- texts that administrators have changed or added; of each text the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  language VARCHAR(21) NOT NULL,                -- like pt-BR
  name VARCHAR(100) NOT NULL,                   -- the key of the text, or Plural-Forms for the rule of the language
  body VARCHAR(4000) NOT NULL,                  -- one line for each plural form; empty: as in the release
  author_id BINARY(16) NOT NULL,
  KEY by_text (language, name, id),
  KEY by_name (name, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS language_choice (    -- the language of a person; of each account the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  language VARCHAR(21) NOT NULL,                -- empty: that of each browser
  KEY by_account (account_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
