-- A secret is a reference: the recipe can pass it on and concatenate it with strings, but its value
-- never appears in the journal, logs, errors or on the screen.
--
--   EXAMPLE_TOKEN=correct-horse runbook run examples/07_secrets.lua

local process = require 'process'

local p = recipe {
  name = 'examples/secrets',
  params = { token = param.secret { env = 'EXAMPLE_TOKEN', help = 'any string of at least 6 characters' } },
}

-- The child process receives the value as an environment variable; the value is redacted from its output.
local said = step('use the token', function()
  local result = process.run {
    'sh', '-c', 'echo "length ${#TOKEN}, token $TOKEN"',
    env = { TOKEN = p.token },
    idempotent = true,
  }
  return result.text
end)

print('the child said: ' .. said)
output { header = 'Bearer ' .. p.token }
