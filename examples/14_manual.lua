-- A manual step keeps work that is not automated yet in the recipe: the operator does the work,
-- confirms it, and enters the values that later steps need.
--
--   runbook run examples/14_manual.lua
--   runbook answer @last 'create the organisation' id=org-1234      (from another terminal, any time)
--   runbook resume                                                  (if the run has exited)

local process = require 'process'

local organisation = manual('create the organisation', {
  text = [[
1. Open the console and choose *New organisation*.
2. Call it **Example**, and copy its id.
]],
  ask = { id = param.string { help = 'such as org-1234' } },
})

step('use it', function()
  process.run { 'echo', 'working in ' .. organisation.id, idempotent = true }
end)

output { organisation = organisation.id }
