-- A child with non-idempotent calls and a finally function.
local process = require 'process'
local p = recipe { params = { host = param.string {} } }
finally(function() process.run { 'release', p.host } end)
step('drain', function() process.run { 'drain', p.host } end)
step('upgrade', function() process.run { 'upgrade', p.host } end)
