-- Step 25: personal addresses of calendars, texts of invitations, and attachments of announcements.

CREATE TABLE IF NOT EXISTS calendar_address (   -- opens the calendar of one person, and nothing else; a second row revokes it
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  key_hash VARCHAR(64) NOT NULL,                -- SHA-256 of its key, in hexadecimal; empty in an imported row
  sealed_key VARCHAR(300) NOT NULL,             -- encrypted, so that its owner can see it again; empty in the second row
  usable BOOLEAN NOT NULL,
  KEY by_account (account_id, key_hash, id),
  KEY by_key (key_hash, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS invitation_text (    -- what the sender has added to the email of an invitation
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  invitation_id BINARY(16) NOT NULL,
  mail_id BINARY(16) NOT NULL,                  -- the row of invitation_mail that has the address
  body TEXT NOT NULL,                           -- Markdown
  KEY by_mail (mail_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS announcement_file (  -- a file that is attached to each email of an announcement
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  announcement_id BINARY(16) NOT NULL,
  file_id BINARY(16) NOT NULL,
  KEY by_announcement (announcement_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
