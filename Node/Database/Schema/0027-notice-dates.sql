-- Step 27: notifications about one date of a series (docs/use/events.md).

CREATE TABLE IF NOT EXISTS notice_date (        -- written with the row of mention, whose column "named" has the post
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  cause_id BINARY(16) NOT NULL,                 -- mention.text_id
  day VARCHAR(10) NOT NULL,                     -- like 2030-05-08, in the zone of the event
  KEY by_account (account_id, cause_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
