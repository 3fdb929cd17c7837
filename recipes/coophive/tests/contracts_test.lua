-- The Go code that calls the contracts.
local test = require 'test'
local coophive = require 'for_tests'

test('each package of coophive gets the bindings of its contract', function()
  local packages = {}
  local run = test.run('../contracts.lua', {
    files = coophive.boot(coophive.chain()).files,
    params = { coophive = 'coophive', task = 'bindings' },
    calls = {
      ['hardhat.compile'] = { compiled = 0, ms = 1 },
      ['docker.build'] = 'sha256:1',
      ['docker.run'] = function(call)
        packages[#packages + 1] = call.stdin:match '"_:(%w+)"'
        return { code = 0, stdout = 'package ' .. packages[#packages] }
      end,
    },
  })
  test.equal(run.status, 'ok')
  test.equal(packages, { 'token', 'payments', 'storage', 'users', 'mediation', 'jobcreator', 'controller' })
end)
