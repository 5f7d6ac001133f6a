-- What owners set in the browser, and what they learn about members.

CREATE TABLE IF NOT EXISTS board_text (         -- texts that administrators have changed or added; of each text the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  language VARCHAR(21) NOT NULL,                -- like pt-BR
  name VARCHAR(100) NOT NULL,                   -- the key of the text, or Plural-Forms for the rule of the language
  body VARCHAR(4000) NOT NULL,                  -- one line for each plural form; empty: as in the release
  author_id BINARY(16) NOT NULL,
  KEY by_text (language, name, id),
  KEY by_name (name, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS language_choice (    -- the language of a person; of each account the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  account_id BINARY(16) NOT NULL,
  language VARCHAR(21) NOT NULL,                -- empty: that of each browser
  KEY by_account (account_id, id),
  KEY by_origin (node, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
