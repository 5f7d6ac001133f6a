-- The steps of the quick probe that haproxy.cfg cannot express (docs/adr/0081-quick-probe.md). Times are in milliseconds.

-- The time-out of a probe in haproxy.cfg. A board that has begun any answer within this time is only slow.
local SILENCE = 250

-- Busy boards pause for longer, and a mistake repeats more requests. So a request waits for so many usual answers, if that is longer than
-- SILENCE. PauseWatch.cs has the same bounds.
local USUAL_ANSWERS = 4
local MOST_PATIENCE = 900

-- The usual time of an answer is a moving mean, in which the latest one is one of so many.
local ANSWERS_IN_MEAN = 16

-- Another board must have passed a probe within this time. It is shorter than SILENCE, so boards that pause together keep their requests.
local OTHER_PASSED = 200

-- The time between two looks at a waiting request. It grows with their number, so that all looks together take little processor time.
local LOOK = 20
local LOOKS_PER_MILLISECOND = 2

---@param name string
local function node(name)
  return core.backends.probed.servers[name]
end

-- The variable with the time at which this board last began an answer. Names of variables cannot contain all that those of nodes can.
---@param txn table
---@return string
local function answered(txn)
  return "proc.answered_" .. txn.f:srv_id()
end

---@param txn table
---@param now integer
---@return boolean
local function looks_silent(txn, now)
  local name = txn.f:srv_name()
  -- A cheap question first. Before HAProxy 3.2, its answer is a number.
  local is_up = txn.f:srv_is_up("probed/" .. name)
  if is_up == true or is_up == 1 or now - (txn:get_var(answered(txn)) or 0) < SILENCE then
    return false
  end
  if now - (txn:get_var("proc.probe_passed") or 0) >= OTHER_PASSED or txn.f:be_conn_free("probed") >= 0 then
    return false
  end
  -- A board that says that it is not ready, or that a daemon has taken out, finishes its requests. 503 means no connection.
  local state = node(name):get_stats()
  return state.status == "DOWN" and (state.check_code == 503 or state.check_code == 504 or state.check_status:find("TOUT") ~= nil)
end

---@param txn table
---@param now integer
---@return boolean
local function must_leave(txn, now)
  if not looks_silent(txn, now) then
    txn:unset_var("txn.silent_since")
    return false
  end
  local since = txn:get_var("txn.silent_since") or now - SILENCE
  txn:set_var("txn.silent_since", since)
  return now - since >= txn:get_var("txn.patience")
end

-- A single very slow answer, like that of a search, must change the mean only a little.
---@param txn table
---@param took integer
local function note_answer_time(txn, took)
  local sum = txn:get_var("proc.answer_times") or 0
  sum = sum - sum // ANSWERS_IN_MEAN + math.max(0, math.min(took, MOST_PATIENCE // 2))
  txn:set_var("proc.answer_times", sum)
  txn:set_var("proc.patience", math.max(SILENCE, math.min(USUAL_ANSWERS * (sum // ANSWERS_IN_MEAN), MOST_PATIENCE)))
end

-- Waits until the answer begins, the connection ends, or the board is silent. HAProxy calls it again at each of the first two.
core.register_action("await_answer", { "tcp-res" }, function(txn)
  local now = txn.f:date(0, "ms")
  local sent = txn:get_var("txn.sent") or now
  local has_begun = txn.res:input() > 0
  local is_waiting = not has_begun and txn.res:may_recv()
  local is_silent = is_waiting and must_leave(txn, now)
  if is_waiting and not is_silent then
    txn:set_var("txn.sent", sent)
    act.wake_time(LOOK + txn.f:be_conn() // LOOKS_PER_MILLISECOND)
    return act.YIELD
  end
  if has_begun then
    txn:set_var(answered(txn), now)
    note_answer_time(txn, now - sent)
  end
  -- The next attempt begins anew.
  txn:unset_var("txn.sent")
  txn:unset_var("txn.silent_since")
  txn:set_var("txn.is_silent", is_silent)
  return act.CONTINUE
end)

-- A health check knows its server's address only after it has connected, which would cost each probe another round trip.
core.register_action("find_node", { "http-req" }, function(txn)
  local server = node(txn.f:req_hdr("to-node"))
  local host, port = server:get_addr():match("^%[?(.-)%]?:(%d+)$")
  txn:set_var("txn.host", host)
  txn:set_var("txn.port", tonumber(port))
  txn:set_var("txn.weight", server:get_weight())
end)
