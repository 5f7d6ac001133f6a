-- What a forum brings along when it moves to this board.

-- Imported forums (docs/use/moving-day.md).
CREATE TABLE IF NOT EXISTS old_forum (          -- a dump that was imported
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  forum_id BINARY(16) NOT NULL,
  program VARCHAR(10) NOT NULL,                 -- phpbb, flarum, discourse, nodebb
  address VARCHAR(300) NOT NULL,                -- where the forum was; empty: not known
  dump_time BIGINT NOT NULL,                    -- the latest activity in the dump, in milliseconds since 1970
  fingerprint BIGINT NOT NULL                   -- a keyed digest of its content; 0: a first import has begun
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS old_address (        -- what a key of a forum has become; of each forum, kind, key and target the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  forum_id BINARY(16) NOT NULL,
  kind VARCHAR(12) NOT NULL,                    -- person, personname, group, channel, channelslug, topic, post, postpart, file, path
  old_key BIGINT NOT NULL,                      -- a number, or a hash of any other key
  target_id BINARY(16) NOT NULL,
  place_id BINARY(16) NULL,                     -- the topic of a post; the channel of a topic
  number INT UNSIGNED NOT NULL,                 -- of a post in its old topic
  digest BIGINT NOT NULL,                       -- keyed; of its text, title or name
  source BIGINT NOT NULL,                       -- the same, without the links to its files
  present BOOLEAN NOT NULL,                     -- false: a later dump did not have it
  KEY by_key (kind, old_key, id),
  KEY by_place (place_id, number, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- A newer dump needs the latest row of each group and account.
SET @sql = IF((SELECT COUNT(*) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'group_member' AND INDEX_NAME = 'by_member') = 0,
  'ALTER TABLE group_member ADD KEY by_member (group_id, account_id, id)', 'DO 0');
PREPARE step FROM @sql;
EXECUTE step;
