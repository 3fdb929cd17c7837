local fs, test = require 'fs', require 'test'

--- A fake PostgreSQL server that checks passwords. Mocks see secrets by name, not by value.
local function database(rejected_user)
  local passwords = { postgres = '[secret admin_password]', app = 'old' }
  return {
    ['process.run'] = function(call)
      local user = call.env.PGUSER
      if passwords[user] ~= call.env.PGPASSWORD or user == rejected_user then
        return { code = 2, stderr = 'password authentication failed' }
      end
      passwords.app = call.stdin:match "PASSWORD '(.*)'" or passwords.app
    end,
    state = function() return passwords end,
  }
end

local function rotate(db)
  return test.run('26_rotate_password.lua', {
    params = { host = 'db1' },
    env = { PGPASSWORD = 'admin-secret' },
    files = { ['app.password'] = 'old' },
    calls = { db },
  })
end

test('the new password is set, accepted and stored', function()
  local db = database()
  local run = rotate(db)
  test.equal({ run.status, db.state().app }, { 'ok', '[secret new password]' })
  test.equal(#fs.read(run.folder .. '/app.password'), 48)
end)

test('a password that the server rejects is not stored', function()
  local run = rotate(database 'app')
  test.equal({ run.error.path, fs.read(run.folder .. '/app.password') }, { 'log in', 'old' })
end)
