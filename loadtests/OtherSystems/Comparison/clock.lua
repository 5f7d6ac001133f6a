-- The beginning of posts.lua and rows.lua.
local ffi = require("ffi")
ffi.cdef("typedef struct { long seconds, nanoseconds; } measured_time; int clock_gettime(int clock, measured_time *time);")
local REALTIME, MONOTONIC, time = 0, 1, ffi.new("measured_time")

local function microseconds(clock)
  ffi.C.clock_gettime(clock, time)
  return tonumber(time.seconds) * 1e6 + math.floor(tonumber(time.nanoseconds) / 1e3)
end
