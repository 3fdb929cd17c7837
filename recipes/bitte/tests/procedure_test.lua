-- The token wait of bootstrap, and the hints of its failures.
local bitte = require 'for_tests'
local test = require 'test'

local function run_generation_c()
  local options = bitte.bootstrap { repository = bitte.repository { backend = 'http', pages = true } }
  options.params.state_url, options.params.email = 'https://state.example.org', nil
  options.answers['create a Google OAuth client'] = { client_id = '1-a', client_secret = 'correct-horse' }
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.status, 'ok')
  return run
end

test('in generation C the token wait is disabled for the first start, and then restored', function()
  local run = run_generation_c()
  local written, removed = 0, 0
  for _, call in ipairs(run.calls) do
    if call.name == 'ssh.write' and call.step == 'disable the token wait' then
      written = written + 1
    elseif call.step == 'restore the token wait' and call.options.list[1] == 'rm' then
      removed = removed + 1
    end
  end
  test.equal({ written, removed }, { 6, 6 }) -- consul and vault on three servers
end)

test('an organization without an e-mail address is explained, and the hint leads to a new run', function()
  local options = bitte.bootstrap()
  options.answers, options.params.email = { ['approve the repository'] = true }, nil
  local cloud = options.calls[2]
  local post = cloud['http.post']
  cloud['http.post'] = function(call)
    local lacks_email = call.json.data.type == 'organizations' and not call.json.data.attributes.email
    return lacks_email and { status = 422, value = {} } or post(call)
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.hint, 'start a new run with -p email=ADDRESS')
  options.params.email = 'ada@example.org'
  run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = {} })
  test.equal(run.error.path, 'approve network')
end)

test('the hint for a nix without S3 support names that prerequisite', function()
  local options = bitte.bootstrap()
  local run_command = options.calls[3]['process.run']
  options.calls[3]['process.run'] = function(call)
    local failure = { code = 1, stderr = "error: don't know how to open Nix store 's3://infra-bucket'\n" }
    return call.argv[1] == 'nix' and failure or run_command(call)
  end
  assert(test.run('../bootstrap.lua', options).error.hint:find 'without S3 support')
end)
