-- Step 24: events that repeat (docs/use/events.md). Its number also tells the members that all of them know the answer "cannot".
-- Days are like 2030-05-08, in the zone of the event.

CREATE TABLE IF NOT EXISTS event_series (       -- each version of an event has the latest row of its post that precedes it
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  repeats VARCHAR(20) NOT NULL,                 -- never, weekly, monthly, monthly-weekday, monthly-last
  every_weeks INT UNSIGNED NOT NULL,            -- for weekly
  last_date VARCHAR(10) NOT NULL,               -- empty: it has no end
  undated_day VARCHAR(10) NOT NULL,             -- the day for which answers without a date count; empty: it has never repeated
  KEY by_post (post_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS event_date (         -- of each post and day the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  day VARCHAR(10) NOT NULL,
  cancelled BOOLEAN NOT NULL,
  KEY by_post (post_id, day, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS event_date_answer (  -- of each post, person and day the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  post_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  day VARCHAR(10) NOT NULL,
  answer VARCHAR(10) NOT NULL,                  -- going, maybe, cannot, none
  KEY by_post (post_id, author_id, day, id),
  KEY by_author (author_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
