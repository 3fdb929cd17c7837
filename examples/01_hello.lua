-- A recipe runs from top to bottom. The result of each step is checkpointed, so resuming after a crash
-- does not repeat finished steps.
--
--   runbook run examples/01_hello.lua

local process = require 'process'

local kernel = step('ask for the kernel', function()
  return process.run { 'uname', '-s', reads = true }.text
end)

step('greet', function()
  print('hello from ' .. kernel)
end)

output { kernel = kernel }
