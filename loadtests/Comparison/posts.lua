-- wrk: each client sends one post after the other to the API of one node. A client is a thread with one connection.
-- OutsideClient.cs defines `ports` and `topics` (one for each node), `token` and `body`, and reads the output.
local ffi = require("ffi")
ffi.cdef([[
  typedef struct { long seconds, nanoseconds; } measured_time;
  int clock_gettime(int clock, measured_time *time);
]])
local MONOTONIC = 1
local time = ffi.new("measured_time")
local clients, sent, began = 0, 0, 0

local function microseconds()
  ffi.C.clock_gettime(MONOTONIC, time)
  return tonumber(time.seconds) * 1e6 + math.floor(tonumber(time.nanoseconds) / 1e3)
end

function setup(thread)
  thread:set("client", clients)
  thread.addr = wrk.lookup(wrk.host, ports[clients % #ports + 1])[1]
  clients = clients + 1
end

function init()
  local node = client % #ports + 1
  wrk.method, wrk.path, wrk.body = "POST", "/api/v1/topics/" .. topics[node] .. "/posts", '{"body":"' .. body .. '"}'
  wrk.headers["Host"] = wrk.host .. ":" .. ports[node]
  wrk.headers["Authorization"], wrk.headers["Content-Type"] = "Bearer " .. token, "application/json"
end

function request()
  sent, began = sent + 1, microseconds()
  wrk.headers["Idempotency-Key"] = topics[1] .. "-" .. client .. "-" .. sent
  return wrk.format()
end

function response(status, _, answer)
  io.write(string.format("write %.0f %.0f %s\n", began, microseconds(), status == 201 and answer:match('"id":"([%x-]+)"') or "-"))
end

function done(summary)
  local errors = summary.errors
  io.write(string.format("done %.3f %d\n", os.clock(), errors.connect + errors.read + errors.write))
end
