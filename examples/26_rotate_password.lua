-- Rotates a password. With `keep`, the random value is a secret, kept out of the journal and logs.
--
--   runbook run examples/26_rotate_password.lua

local crypto, fs, process = require 'crypto', require 'fs', require 'process'

-- Generate it in a separate step, so that every later attempt and resume uses the same password.
local password = step('generate', function()
  return crypto.random { 24, keep = 'new password' }
end)

-- Store it before it takes effect, so that it cannot be lost. With Vault, use server:put here.
step('store', function()
  fs.write('app.password', password, { mode = '0600' })
end)

-- A real command would read the password the same way, from an environment variable or stdin.
step('set', function()
  process.sh { 'printf %s "$PASSWORD" | sha256sum > app.hash', env = { PASSWORD = password }, idempotent = true }
end)

step('verify', function()
  process.sh { 'sha256sum < app.password | cmp - app.hash', reads = true }
end)

output { password = password }
