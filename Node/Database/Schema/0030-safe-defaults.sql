-- Step 30: safe defaults.

CREATE TABLE IF NOT EXISTS address_request (    -- an email address that waits to replace a confirmed one; of each account the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  address VARCHAR(254) NOT NULL,                -- empty: withdrawn
  replaces_id BINARY(16) NOT NULL,              -- the row of mail_address; the request ends with it
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
