-- Step 22: who really wrote a row, and grants that were made with a revoked right.

CREATE TABLE IF NOT EXISTS idea_vote (          -- docs/use/ideas.md; of each topic and author the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  topic_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  given BOOLEAN NOT NULL,
  KEY by_topic (topic_id, author_id, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS topic_template (     -- a decision on the channel names the row that counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  channel_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  body TEXT NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS edit_parent (        -- docs/use/shared-posts.md
  id BINARY(16) NOT NULL PRIMARY KEY,           -- that of an edit
  node INT UNSIGNED NOT NULL,
  parent_id BINARY(16) NULL                     -- the latest edit that its node had; NULL for the original text
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- It is written with a row that gives or takes a right, or that came with a token from somebody else.
CREATE TABLE IF NOT EXISTS act (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  table_name VARCHAR(64) NOT NULL,
  row_id BINARY(16) NOT NULL,
  account_id BINARY(16) NULL,                   -- in whose name; NULL for the board itself
  credential_id BINARY(16) NULL,                -- a token, an invitation, or the lowest id at the start of a session
  maker_id BINARY(16) NULL,                     -- who made that token, if it was somebody else
  source_id BINARY(16) NULL,                    -- what else the right came from
  acted_as VARCHAR(20) NOT NULL,                -- the role that the request had
  subject_id BINARY(16) NULL,                   -- the account or credential whose rights the row changes
  gives BOOLEAN NOT NULL,
  takes BOOLEAN NOT NULL,
  turn BIGINT NOT NULL,                         -- it rises with each such write of a node; 0 if no right changes
  seen TEXT NOT NULL,                           -- the highest turn that the node had of each origin, like "1:17 2:4"
  KEY by_row (row_id),
  KEY by_account (account_id, gives),
  KEY by_credential (credential_id, gives),
  KEY by_maker (maker_id, gives),
  KEY by_source (source_id, gives),
  KEY by_subject (subject_id, takes),
  KEY by_turn (node, turn),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS topic_event (        -- of each post the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  state VARCHAR(10) NOT NULL,                   -- planned, cancelled, removed
  starts_at BIGINT UNSIGNED NOT NULL,           -- milliseconds since 1970
  ends_at BIGINT UNSIGNED NOT NULL,             -- 0: no end was given
  all_day BOOLEAN NOT NULL,                     -- both times are 00:00 UTC, of the first and of the last day
  time_zone VARCHAR(64) NOT NULL,               -- in which it was entered; empty for UTC
  place VARCHAR(200) NOT NULL,
  KEY by_post (post_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS event_answer (       -- of each post and person the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  answer VARCHAR(10) NOT NULL,                  -- going, maybe, none
  KEY by_post (post_id, author_id, id),
  KEY by_author (author_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS invitation_mail (    -- one row asks for the email of an invitation, and a second says what became of it
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  invitation_id BINARY(16) NOT NULL,
  address VARCHAR(254) NOT NULL,                -- in lower case; empty in the second row
  language VARCHAR(40) NOT NULL,
  state VARCHAR(10) NOT NULL,                   -- due; then sent, refused, unknown or dropped
  KEY by_invitation (invitation_id, id),
  KEY by_address (address, id),
  KEY by_state (state, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS sign_up (            -- an account that a person created without an invitation
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  network INT NOT NULL,                         -- 16 bits of a hash of the client's address; 0 while the rules against spam are off
  verdict INT NOT NULL,                         -- of StopForumSpam: 0 not listed or not asked, 1 listed, 2 no answer
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS held_grant (         -- of each act the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  act_id BINARY(16) NOT NULL,
  state VARCHAR(10) NOT NULL,                   -- held, confirmed, discarded
  cause_id BINARY(16) NOT NULL,                 -- the act that took the right, or the held one that gave it
  KEY by_act (act_id, id),
  KEY by_state (state, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS hook_option (        -- the url of a row in hook names it, after a #
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  events VARCHAR(1000) NOT NULL,                -- separated by spaces, like the channels and tags
  format VARCHAR(20) NOT NULL,                  -- json, slack, discord, mattermost
  channels VARCHAR(2000) NOT NULL,              -- their ids; empty for all
  tags VARCHAR(4000) NOT NULL                   -- their names at that time; empty for all topics
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS topic_view (         -- docs/use/views.md; all rows of a topic are added up
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  topic_id BINARY(16) NOT NULL,
  views INT UNSIGNED NOT NULL,                  -- what one board has counted since its last row
  KEY by_topic (topic_id, id, views),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS provider_check (     -- when a provider confirmed a person; of each account and groups_of the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  rule_key VARCHAR(16) NOT NULL,                -- a hash of the rule that they met
  confirmed_at BIGINT NOT NULL,                 -- milliseconds since 1970
  ends_at BIGINT NOT NULL,                      -- the end that their warning names; 0 without a warning
  mailed BOOLEAN NOT NULL,
  groups_of VARCHAR(32) NOT NULL,               -- the provider whose groups it is about; empty for the board
  KEY by_account (account_id, groups_of, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
