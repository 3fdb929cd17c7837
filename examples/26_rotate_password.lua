-- Rotates the password of a PostgreSQL role. Neither password appears in a log or a command line.
--
--   PGPASSWORD=… runbook run examples/26_rotate_password.lua -p host=db1

local crypto, fs, process = require 'crypto', require 'fs', require 'process'
local p = recipe {
  params = { host = param.string {}, admin_password = param.secret { env = 'PGPASSWORD' } },
}

local function psql(user, password, sql)
  local env = { PGHOST = p.host, PGUSER = user, PGPASSWORD = password, PGDATABASE = 'app' }
  process.run { 'psql', '-Xw', '-v', 'ON_ERROR_STOP=1', env = env, stdin = sql, idempotent = true }
end

-- In a step of its own, so that every retry and resume uses the same password.
local new = step('generate', function() return crypto.random { 24, keep = 'new password' } end)

step('set', function() psql('postgres', p.admin_password, "ALTER ROLE app PASSWORD '" .. new .. "'") end)
step('log in', { retry = 3 }, function() psql('app', new, 'SELECT 1') end)
step('store', function() fs.write('app.password', new, { mode = '0600' }) end)
