-- Each board updates the row of its own node about once a second. An old row shows that data of this node does not arrive
-- (docs/internals/heartbeats.md).
-- The table is not part of the board's content: checksum, repair and seeding leave it out.

CREATE TABLE IF NOT EXISTS heartbeat (
  node INT UNSIGNED NOT NULL PRIMARY KEY,       -- server id of the writer: only this server updates the row
  name VARCHAR(32) NOT NULL,                    -- of the node
  counter INT UNSIGNED NOT NULL,                -- rises with each heartbeat
  written_at BIGINT NOT NULL                    -- milliseconds since 1970, by the writer's clock
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
