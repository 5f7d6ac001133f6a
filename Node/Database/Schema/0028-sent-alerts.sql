-- Step 28: what operators were told, so that no node repeats it (docs/operate/alerts.md).

CREATE TABLE IF NOT EXISTS sent_alert (         -- of the rows about one finding, the highest sent_at counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  severity VARCHAR(10) NOT NULL,                -- problem, warning
  about VARCHAR(64) NOT NULL,                   -- the name of the node that has it; empty for the whole ring
  kind VARCHAR(200) NOT NULL,
  reason_hash VARCHAR(16) NOT NULL,             -- empty, unless another reason makes it another finding
  title VARCHAR(200) NOT NULL,                  -- what status said
  lasts BOOLEAN NOT NULL,                       -- false: it has ended
  sender VARCHAR(64) NOT NULL,                  -- the name of the node that sent the alert
  sent_at BIGINT NOT NULL                       -- milliseconds since 1970; the row is written later if no server accepts writes
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
