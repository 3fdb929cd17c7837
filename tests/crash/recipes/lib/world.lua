-- What `require 'world'` gives, for editors and `runbook check`: in the crash tests it is C++ (tests/crash/world.cc).

local function act() end

local is_tested, world = pcall(require, 'runbook.world')
if is_tested then
  return world
end

return {
  send = act, fire = act, bump = act, flaky = act, slow = act, broken = act, lose = act, stamp = act,
  set = act, get = act, look = act, stamped = act,
}
