-- wrk: each client sends one post after the other to the API of one node. A client is a thread with one connection.
-- OutsideClient.cs defines `hosts`, `ports` and `topics` (one for each node), `token` and `body`, and reads the output.
local clients, sent, began = 0, 0, 0

function setup(thread)
  thread:set("client", clients)
  thread.addr = wrk.lookup(hosts[clients % #ports + 1], ports[clients % #ports + 1])[1]
  clients = clients + 1
end

function init()
  local node = client % #ports + 1
  wrk.method, wrk.path, wrk.body = "POST", "/api/v1/topics/" .. topics[node] .. "/posts", '{"body":"' .. body .. '"}'
  wrk.headers["Host"] = hosts[node] .. ":" .. ports[node]
  wrk.headers["Authorization"], wrk.headers["Content-Type"] = "Bearer " .. token, "application/json"
end

function request()
  sent, began = sent + 1, microseconds(MONOTONIC)
  wrk.headers["Idempotency-Key"] = topics[1] .. "-" .. client .. "-" .. sent
  return wrk.format()
end

function response(status, _, answer)
  local id = status == 201 and answer:match('"id":"([%x-]+)"') or "-"
  io.write(string.format("write %.0f %.0f %s\n", began, microseconds(MONOTONIC), id))
end

function done(summary)
  local errors = summary.errors
  io.write(string.format("done %.3f %d\n", os.clock(), errors.connect + errors.read + errors.write))
end
