-- The data service, galleries and rides (docs/reference/data-service.md).
-- New value of decision.property: kind (of a channel). New values of mention.kind: seat-lost, ride-off.

CREATE TABLE IF NOT EXISTS document (           -- a revision; of each collection and key the latest counts
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  collection VARCHAR(80) NOT NULL,
  doc_key VARCHAR(200) NOT NULL,                -- empty: the collection was cleared, and no earlier row counts
  author_id BINARY(16) NOT NULL,                -- an account, or a token of the collection
  body MEDIUMTEXT NULL,                         -- a JSON object; null: deleted
  KEY by_key (collection, doc_key, id),
  KEY by_origin (node, id)                      -- as in post
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
