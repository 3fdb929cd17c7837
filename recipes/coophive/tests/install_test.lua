-- What is installed, and the accounts that are written or kept.
local accounts = require 'accounts'
local coophive = require 'for_tests'
local process = require 'process'
local test = require 'test'

--- A machine without a GPU.
local function machine()
  return {
    docker = {}, git = {}, hardhat = {},
    ['process.run'] = function(call)
      local words = table.concat(call.argv, ' ')
      if words:find 'nvidia' then
        return { code = 127 }
      elseif words:find '^sh %-c command %-v' or words:find 'curl' then
        return {}
      end
      return coophive.build_command(call)
    end,
  }
end

--- Installs into a checkout with this .env.
local function install(env)
  local files = { ['coophive/go.mod'] = 'module coophive\n', ['coophive/.env'] = env }
  return test.run('../install.lua', { files = files, calls = machine(), params = { coophive = 'coophive' } })
end

test('accounts of development are written, and those that are there stay, through crashes', function()
  local run = install()
  test.equal({ run.status, run.steps['write the accounts'].state }, { 'ok', 'ok' })
  test.equal(run.steps['check the nvidia runtime'].state, 'skipped')
  local built = {}
  for _, call in ipairs(run.calls) do
    built[#built + 1] = call.step == 'build coophive' and table.concat(call.options.argv, ' ') or nil
  end
  test.equal(built[3], 'go build -buildvcs=false -o bin/coophive .') -- a commit makes no other program
  local again = test.run('../install.lua', { after = run, params = { coophive = 'coophive' } })
  test.equal({ again.status, again.steps['write the accounts'].state }, { 'ok', 'skipped' })
end)

test('a key that is not that of its address is refused', function()
  local run = install((accounts.of_development():gsub('SOLVER_ADDRESS=0x3C', 'SOLVER_ADDRESS=0x3D')))
  test.equal(run.status, 'failed')
  assert(run.error.message:find('SOLVER_PRIVATE_KEY belongs to 0x3C', 1, true), run.error.message)
end)

test('a key that is missing is named, and so is what is no key', function()
  local text = accounts.of_development():gsub('export ADMIN_PRIVATE_KEY=%S+\n', '')
  local run = install((text:gsub('MEDIATOR_PRIVATE_KEY=%S+', 'MEDIATOR_PRIVATE_KEY=changeme')))
  test.equal(run.error.message:match 'these keys.*',
    'these keys are missing or are not 64 hex digits: ADMIN_PRIVATE_KEY, MEDIATOR_PRIVATE_KEY')
end)

test('another bacalhau is refused, and once it is gone the right one is fetched', function()
  local calls, fetch = machine(), nil
  local ordinary = calls['process.run']
  calls['process.run'] = function(call)
    local is_asked = table.concat(call.argv, ' '):find 'version'
    return is_asked and { code = 126, stderr = 'Exec format error' } or ordinary(call)
  end
  local run = test.run('../install.lua', {
    files = { ['coophive/go.mod'] = 'module coophive\n' }, calls = calls, params = { coophive = 'coophive' },
  })
  test.equal({ run.exit, run.error.message },
    { 40, 'CoopHive needs bacalhau 1.0.3, but the installed one reports: Exec format error' })
  calls['process.run'] = function(call)
    local words = table.concat(call.argv, ' ')
    fetch = fetch or words:find 'curl' and call.argv[3]
    return words:find 'version' and not fetch and { code = 127 } or ordinary(call)
  end
  test.equal(run:resume({ calls = calls }).status, 'ok')

  local there = process.sh { -- a partial archive, a whole one, and a plain binary
    [[cd "$FOLDER"; head -c 9000 /dev/urandom >bacalhau; tar -cz bacalhau >whole; head -c 5000 whole >half
    for file in half whole; do
      HOME=$PWD sh -c "$FETCH" "file://$PWD/$file" 2>/dev/null || :
      ls .local/bin | grep -x bacalhau || echo nothing
    done
    cmp bacalhau .local/bin/bacalhau
    HOME=$PWD sh -c "$FETCH" file:///bin/true
    cmp /bin/true .local/bin/bacalhau]],
    env = { FETCH = fetch, FOLDER = run.folder }, idempotent = true,
  }
  test.equal(there.text, 'nothing\nbacalhau')
end)

test('a machine without docker gets all but the image of the faucet', function()
  local calls = machine()
  local ordinary = calls['process.run']
  calls['process.run'] = function(call)
    return call.argv[4] == 'docker' and { code = 127 } or ordinary(call)
  end
  local run = test.run('../install.lua', {
    files = { ['coophive/go.mod'] = 'module coophive\n' }, calls = calls, params = { coophive = 'coophive' },
  })
  test.equal({ run.status, run.steps['build the faucet image'].state }, { 'ok', 'skipped' })
end)

test('a stopped Docker daemon only skips the steps that need it', function()
  local calls = machine()
  local ordinary = calls['process.run']
  calls['docker.command'] = test.failure('RB0612', 'cannot connect to the Docker daemon')
  calls['process.run'] = function(call)
    return table.concat(call.argv, ' '):find 'nvidia' and {} or ordinary(call)
  end
  local run = test.run('../install.lua', {
    files = { ['coophive/go.mod'] = 'module coophive\n' }, calls = calls, params = { coophive = 'coophive' },
  })
  test.equal({ run.status, run.steps['build the faucet image'].state, run.steps['check the nvidia runtime'].state },
    { 'ok', 'skipped', 'skipped' })
end)

test('what boot needs is installed before the faucet can fail', function()
  local calls = machine()
  calls['git.clone'] = test.failure('RB0612', 'the repository cannot be reached')
  local run = test.run('../install.lua', {
    files = { ['coophive/go.mod'] = 'module coophive\n' }, calls = calls, params = { coophive = 'coophive' },
  })
  test.equal({ run.error.path, run.steps['write the accounts'].state, run.steps['compile the contracts'].state },
    { 'clone the faucet', 'ok', 'ok' })
end)
