-- New values of decision.property: refused, read-only, token, program-token, imported (of an account); version (of a post).

-- The board has restricted something that releases without this step would allow. `connect upgrade` then does not go back to them.
CREATE TABLE IF NOT EXISTS restriction (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  kind VARCHAR(40) NOT NULL,                    -- in words, for the operator
  KEY by_kind (kind, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- Invalid rows that an operator has deleted. No repair or resync brings them back. Only daemons write this table.
CREATE TABLE IF NOT EXISTS removed_row (
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  table_name VARCHAR(64) NOT NULL,
  row_id BINARY(16) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
