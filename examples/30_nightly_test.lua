local test = require 'test'

--- Mocks the tools. Its state is the last argument of each tool that has succeeded.
local function tools(broken)
  local done = {}
  return {
    ['process.run'] = function(call)
      if call.argv[1] == broken then
        return { code = 12 }
      end
      done[call.argv[1]] = call.argv[#call.argv]
    end,
    state = function() return done end,
  }
end

local params = { day = '2026-12-01' }

test('the dump is uploaded and reported', function()
  local mock = tools()
  test.equal(test.run('30_nightly.lua', { params = params, calls = { mock } }).status, 'ok')
  test.equal(mock.state(), { pg_dump = 'shop', psql = 'shop', rsync = 'backup:/srv/dumps/', mail = 'ops@example.com' })
end)

test('a failed upload is not reported, and is resumed without a second dump', function()
  local before, after = tools 'rsync', tools()
  local run = test.run('30_nightly.lua', { params = params, calls = { before } })
  test.equal({ run.error.path, before.state() }, { 'upload', { pg_dump = 'shop', psql = 'shop' } })
  test.equal(run:resume({ calls = { after } }).status, 'ok')
  test.equal(after.state(), { rsync = 'backup:/srv/dumps/', mail = 'ops@example.com' })
end)
