-- Texts that people are still writing (docs/use/drafts.md). Each node changes only its own rows. Of the rows for one account and place, the
-- one with the greatest saved_at counts. A row without title and body means that the text was posted or discarded.
-- The table is not part of the board's content: checksum and repair leave it out.

CREATE TABLE IF NOT EXISTS draft (
  id BINARY(16) NOT NULL PRIMARY KEY,           -- node in 4 bytes, then 12 bytes of SHA-256 of account and place
  node INT UNSIGNED NOT NULL,                   -- server id of the writer: only this server changes the row
  account_id BINARY(16) NOT NULL,
  place VARCHAR(80) NOT NULL,                   -- the form: topic-SLUG, reply-TOPIC, edit-POST or message-PERSON
  saved_at BIGINT NOT NULL,                     -- milliseconds since 1970; greater than in all rows that the writer knew
  title VARCHAR(200) NOT NULL,
  about VARCHAR(1000) NOT NULL,                 -- the chosen channel, answered post, edited version, or recipients
  body MEDIUMTEXT NOT NULL,                     -- Markdown
  KEY by_account (account_id, place, saved_at, node)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
