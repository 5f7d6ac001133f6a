-- The list of sessions, and codes from an authenticator app as a second factor (docs/use/sign-in.md).

CREATE TABLE IF NOT EXISTS begun_session (      -- only for the list: a session is valid without this row
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  began_at BIGINT NOT NULL,                     -- as in ended_session
  user_agent VARCHAR(200) NOT NULL,
  KEY by_account (account_id, began_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS second_factor (      -- of each account the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  secret VARCHAR(400) NOT NULL,                 -- encrypted with the keys for cookies; empty: turned off
  recovery_hashes VARCHAR(700) NOT NULL,        -- as in used_code, separated by spaces
  KEY by_account (account_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS used_code (          -- each code of a second factor works once
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  code_hash VARCHAR(64) NOT NULL,               -- SHA-256 of the id of the second factor, and a recovery code or the number of a time step
  KEY by_hash (code_hash, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
