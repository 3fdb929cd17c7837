local test = require 'test'

--- Returns a fake PostgreSQL host. The databases in `locked` cannot be dumped.
local function postgres(locked)
  local host = { dumps = {}, upgraded = false }
  return {
    ['process.run'] = function(call)
      local program, database = call.argv[1], call.argv[5]
      if program == 'pg_dump' and locked[database] then
        return { code = 1 }
      elseif program == 'pg_dump' then
        host.dumps[database] = call.argv[4]
      elseif program == 'apt-get' then
        host.upgraded = true
      end
    end,
    state = function() return host end,
  }
end

test('both databases are backed up before the upgrade', function()
  local host = postgres {}
  local run = test.run('29_parent.lua', { calls = { host } })
  test.equal(run.outputs, { backups = { 'shop.dump', 'blog.dump' } })
  test.equal(host.state(), { dumps = { shop = 'shop.dump', blog = 'blog.dump' }, upgraded = true })
end)

test('a failure in the child stops the parent, and a resume continues in the child', function()
  local locked = { blog = true }
  local host = postgres(locked)
  local run = test.run('29_parent.lua', { calls = { host } })
  test.equal({ run.error.path, host.state().upgraded }, { 'back up the blog/dump', false })

  locked.blog = nil
  test.equal(run:resume().status, 'ok')
  test.equal(run.steps['back up the shop/dump'].attempts, 1)
end)
