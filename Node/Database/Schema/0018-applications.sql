-- What the data service, the gallery and the rides need for daily use.

CREATE TABLE IF NOT EXISTS document_parent (    -- a revision of a document was seen and replaced
  id BINARY(16) NOT NULL PRIMARY KEY,           -- the conditional revision that replaced it; or a new id, if a conflict was resolved
  node INT UNSIGNED NOT NULL,
  parent_id BINARY(16) NULL,                    -- null: the key had no row
  KEY by_parent (parent_id, id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
