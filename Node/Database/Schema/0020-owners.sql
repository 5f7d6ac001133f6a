-- What owners set in the browser, and what they learn about members.

-- A version of a free page or of the board's own CSS. A decision about the board names the one that counts.
CREATE TABLE IF NOT EXISTS appearance_text (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  author_id BINARY(16) NOT NULL,
  body MEDIUMTEXT NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
