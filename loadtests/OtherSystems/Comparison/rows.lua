-- sysbench: each client inserts one row after the other, like those that a board writes for posts.
-- OutsideClient.cs defines `topics` (one for each server) and `body`, and reads the output.
local connection, node, sent

local function random_hex(words)
  local text = ""
  for _ = 1, words do text = text .. bit.tohex(sysbench.rand.uniform(0, 0x7fffffff)) end
  return text
end

function thread_init()
  connection, sent = sysbench.sql.driver():connect(), 0
  node = tonumber((connection:query_row("SELECT @@server_id"))) -- sysbench gives the servers to its clients in turn
end

function event()
  sent = sent + 1
  local id = string.format("%012x7%03x8%03x%012x", math.floor(microseconds(REALTIME) / 1e3), sent % 4096, sysbench.tid, sent)
  local insert = string.format(
    "INSERT INTO post (id, node, topic_id, author_id, body, request_key) VALUES (x'%s', %d, x'%s', x'%s', '%s', x'%s')",
    id, node, topics[node], topics[1], body, random_hex(8))
  local began = microseconds(MONOTONIC)
  local accepted = pcall(connection.query, connection, insert)
  io.write(string.format("write %.0f %.0f %s\n", began, microseconds(MONOTONIC), accepted and id or "-"))
end

function done()
  io.write(string.format("done %.3f 0\n", os.clock()))
end
