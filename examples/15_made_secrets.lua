-- Use `keep` for a command that generates a secret. Its output is not logged, the value is stored in
-- the run's secrets file, and the recipe receives a reference. Answers can be secret too.
--
--   runbook run examples/15_made_secrets.lua
--   echo correct-horse > password.txt; runbook answer @last 'choose a password' password=@password.txt
--   runbook resume      (if the run has exited)

local process = require 'process'

local made = step('make a token', function()
  return process.run {
    'sh', '-c', [[printf '{"id": 7, "token": "t-%s"}' "$(date +%s%N)"]],
    decode = 'json',
    keep = { token = '/token' },
    idempotent = true,
  }.value
end)

local chosen = ask('choose a password', { password = param.secret { help = 'at least 6 characters' } })

step('log in', function()
  process.run {
    'sh', '-c', 'test ${#TOKEN} -gt 10 && test ${#PASSWORD} -ge 6',
    env = { TOKEN = made.token, PASSWORD = chosen.password },
    idempotent = true,
  }
end)

output { id = made.id, token = made.token }
