-- Whiteboards and pixel canvases (docs/use/drawings.md).
-- New values of decision.property: drawing (the format of a topic's drawing), drawing-edit (for the moderation log).

CREATE TABLE IF NOT EXISTS drawing_edit (       -- a drawing is the result of its edits in the order of their ids
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  topic_id BINARY(16) NOT NULL,
  author_id BINARY(16) NOT NULL,
  body MEDIUMTEXT NOT NULL,                     -- JSON: a stroke, a pixel, or a change of earlier ones
  KEY by_topic (topic_id, id),
  KEY by_origin (node, id)                      -- as in post
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
