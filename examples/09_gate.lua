-- A gate waits for approval. On a terminal it prompts; otherwise the run is saved and exits with code
-- 10. You can approve from any other terminal on this machine.
--
--   runbook run examples/09_gate.lua
--   runbook approve @last go-live --comment 'looks good'      (from another terminal, any time)
--   runbook resume                                            (if the run has exited)

local process = require 'process'

local plan = step('plan', function()
  return { version = '1.4.0', hosts = { 'a', 'b' } }
end)

-- The approval covers the data in `show`: if that data differs on resume, the gate asks again.
local yes = gate('go-live', {
  text = 'Roll the new version out to all hosts?',
  show = plan,
  expires = '4h', -- by = '@ops' would restrict approval to that group
})

each('roll out', plan.hosts, function(host)
  process.run { 'echo', host .. ' now has ' .. plan.version, idempotent = true }
end)

output { version = plan.version, approved_by = yes.by, comment = yes.comment }
