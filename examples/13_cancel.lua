-- A failed or waiting run is unfinished, so its `finally` cleanup has not run yet. `cancel` ends the
-- run permanently: no further steps run, and `finally` cleans up.
--
--   runbook run examples/13_cancel.lua
--   runbook cancel @last --reason 'not today'      (in another terminal, or after Ctrl-C)

local fs = require 'fs'

local scratch = '.runbook/example-13'

step('take some space', function()
  fs.write(scratch, 'mine')
end)

finally(function()
  fs.remove(scratch)
end)

sleep('think it over', '1h')

step('go on', function()
  print('so it was not cancelled')
end)
