-- Groups, rights in channels, subchannels, tags, polls and accepted answers.

CREATE TABLE IF NOT EXISTS topic_tag (          -- docs/use/tags.md; of each topic, tag and after_id the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  topic_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  name VARCHAR(50) NOT NULL,                    -- as it was given
  after_id BINARY(16) NULL,                     -- only later decisions rename or remove this tag; NULL: all do
  given BOOLEAN NOT NULL,                       -- false: taken off
  KEY by_topic (topic_id, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS accepted_answer (    -- docs/use/answers.md; of each topic the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  topic_id BINARY(16) NOT NULL,                 -- where it was chosen; the copy for a moved post keeps it
  question_id BINARY(16) NOT NULL,              -- the first post there
  author_id BINARY(16) NOT NULL,                -- who chose it
  accepted BOOLEAN NOT NULL,                    -- false: taken back
  KEY by_post (post_id, id),
  KEY by_topic (topic_id, id),
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- New values of decision.property: group, group-about, group-visibility, group-member-list, group-mention, group-deleted, group-members
-- (of a group); openers, writers, opener-*, writer-* (of a channel). The audience of a subchannel ends with " in " and its parent's id.
-- mention.account_id can be a group. Then mention.named begins with "@".
CREATE TABLE IF NOT EXISTS group_member (       -- of each group and account the latest counts; boards keep all in memory
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  group_id BINARY(16) NOT NULL,
  account_id BINARY(16) NOT NULL,
  present BOOLEAN NOT NULL,                     -- false: removed, or left
  author_id BINARY(16) NOT NULL,
  KEY by_origin (node, id)                      -- for the change feed
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Polls (docs/use/polls.md).

CREATE TABLE IF NOT EXISTS poll (               -- of each post and kind the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  kind VARCHAR(10) NOT NULL,                    -- open or secret: its wording. closing: its end. totals: an imported result
  question VARCHAR(255) NULL,                   -- NULL in a wording: the poll was removed
  choices MEDIUMTEXT NULL,                      -- one on each line. In totals, each follows its number of votes and a space
  multiple BOOLEAN NOT NULL,
  max_choices SMALLINT UNSIGNED NOT NULL,       -- with multiple; 0: all
  closes_at BIGINT UNSIGNED NOT NULL,           -- of closing: milliseconds since 1970; 0: never
  voters INT UNSIGNED NOT NULL,                 -- of totals
  KEY by_post (post_id, kind, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS vote (               -- of each post and person the latest before the closing time counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  choices VARCHAR(1650) NOT NULL,               -- their ids, separated by spaces; empty: withdrawn
  KEY by_post (post_id, author_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS secret_vote (        -- as vote, for secret polls
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  choices VARCHAR(1650) NOT NULL,               -- their ids, separated by spaces; empty: withdrawn
  KEY by_post (post_id, author_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
