-- What owners set in the browser, and what they learn about members.

CREATE TABLE IF NOT EXISTS report_copy (        -- what was reported; erased when the report is decided, or after 90 days
  id BINARY(16) NOT NULL PRIMARY KEY,
  node INT UNSIGNED NOT NULL,
  report_id BINARY(16) NOT NULL,
  post_id BINARY(16) NOT NULL,
  topic_id BINARY(16) NOT NULL,
  name VARCHAR(255) NOT NULL,                   -- of the post's author
  title VARCHAR(255) NOT NULL,
  body MEDIUMTEXT NOT NULL,
  details MEDIUMTEXT NOT NULL,                  -- its poll, and the tags and the drawing of a first post, as plain text
  reason VARCHAR(200) NOT NULL,                 -- the report loses its own when the post is erased
  KEY by_report (report_id),
  KEY by_post (post_id),
  KEY by_topic (topic_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
