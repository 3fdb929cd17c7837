-- For the tests of these recipes alone: a chain, a hardhat that deploys CoopHive's contracts on it, and hosts.

local accounts = require 'accounts'
local deploy_scripts = require 'deploy_scripts'
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local test = require 'test'

local M = {
  ADMIN = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266',
  JOB_CREATOR = '0x9965507D1a55bcC2695C58ba16FB37d819B0A4dc',
  --- That of a chain of development, which can give ether.
  RICH = '0xa0Ee7A142d267C1f36714E4a8F75612F20a79720',
  --- Transactions of the admin in the first boot: ether, contracts and their calls, tokens.
  FIRST_BOOT = 6 + 20 + 6,
}

--- Fails the test: a mock must not report success for a command that it does not know.
--- @param words string[]
function M.unknown(words)
  error('no mock for the command: ' .. table.concat(words, ' '))
end

--- Mocks the local commands that build and identify the programs.
--- @param call { argv: string[] }
--- @return table
function M.build_command(call)
  local line = table.concat(call.argv, ' ')
  if line:find '^mkdir %-p ' or line:find '^go build ' or line == 'go mod download' or line:find '^yarn install ' then
    return {}
  elseif line:find 'version %-%-client' then
    return { stdout = 'Client Version: v1.0.3\n' }
  elseif line:find '^sh %-c sha256sum ' then
    return { stdout = 'ab12  /here/program' }
  end
  return M.unknown(call.argv)
end

--- The artifact of a contract. Each contract and version has its own code.
--- @param name string
--- @param version? string
function M.artifact(name, version)
  local code = eth.keccak256(name .. (version or '')):sub(3)
  return { contractName = name, abi = {}, bytecode = '0x60' .. code, deployedBytecode = '0x' .. code }
end

--- The path of a contract's artifact in the run's directory.
--- @param name string
function M.artifact_file(name)
  return ('coophive/hardhat/artifacts/contracts/%s.sol/%s.json'):format(name, name)
end

--- The files of a checkout in which a contract was edited and compiled.
--- @param name string
function M.edited(name)
  return { [M.artifact_file(name)] = json.encode(M.artifact(name, 'edited')) }
end

--- A checkout with its accounts, whose contracts are compiled.
local function checkout()
  local files = { ['coophive/.env'] = accounts.of_development() }
  for _, script in ipairs(deploy_scripts.SCRIPTS) do
    for _, name in ipairs(script.contracts) do
      files[M.artifact_file(name)] = json.encode(M.artifact(name))
    end
  end
  return files
end

--- A contract that can be initialised once, and tells what with.
--- @param getters string[] of what it was initialised with
local function contract(getters)
  local functions = {
    initialize = function(state, call, ...)
      call.require(not state.given, 'Initializable: contract is already initialized')
      state.given = { n = select('#', ...), ... }
    end,
    setControllerAddress = function(state, _, address)
      state.controller = address
    end,
    getControllerAddress = function(state)
      return state.controller or '0x' .. ('0'):rep(40)
    end,
  }
  for index, name in ipairs(getters) do
    functions[name] = function(state)
      return state.given[index]
    end
  end
  return functions
end

local function job_creator()
  local functions = contract { 'getTokenAddress' }
  function functions.setRequiredDeposit(state, _, amount)
    state.deposit = amount
  end
  function functions.getRequiredDeposit(state)
    return state.deposit or bigint(0)
  end
  return functions
end

--- The example client. Its result is empty for the message "no image", as for a job that bacalhau cannot run.
local function client()
  local functions = contract {}
  function functions.runCowsay(state, call, message)
    state.result = message == 'no image' and '' or 'Qm' .. message
    local completed = 'JobCompleted(uint256 id, string dealId, string dataId)'
    call.log('JobCreated(uint256 id, string message)', bigint(7), message)
    call.log(completed, bigint(6), 'QmOtherDeal', 'QmOtherResult')
    call.log(completed, bigint(7), 'QmDeal', state.result)
  end
  function functions.getJobResult(state)
    return state.result
  end
  return functions
end

local function token()
  local functions = contract {}
  function functions.constructor(state, call)
    state[call.from] = bigint '1000000000 ether'
  end
  function functions.balanceOf(state, _, account)
    return state[account] or bigint(0)
  end
  function functions.approve()
    return true
  end
  function functions.transfer(state, call, to, amount)
    state[call.from], state[to] = state[call.from] - amount, (state[to] or bigint(0)) + amount
    return true
  end
  return functions
end

--- A chain on which nothing is yet.
--- @param genesis? string
function M.chain(genesis)
  return test.chain {
    chain_id = 1337, genesis = genesis, sender = M.ADMIN, accounts = { [M.RICH] = '1000000 ether' },
    contracts = {
      CoopHiveToken = token(), CoopHivePayments = contract { 'getTokenAddress' }, CoopHiveStorage = contract {},
      CoopHiveUsers = contract {}, CoopHiveMediationRandom = contract {},
      CoopHiveOnChainJobCreator = job_creator(), ExampleClient = client(),
      CoopHiveController = contract {
        'getStorageAddress', 'getUsersAddress', 'getPaymentsAddress', 'getMediationAddress', 'getJobCreatorAddress',
      },
    },
  }
end

--- Plays `hardhat deploy`: scripts that are done are skipped, contracts used again, and calls made again, which revert.
--- @param cut table after: the number of transactions until it is interrupted, or fails with `failure`;
---   is_noted: false if the last one is not recorded; skipped: a script that it wrongly records as done
local function deploy(chain, cut)
  local function play(call)
    local folder, sent, known = ('%s/deployments/%s/'):format(call.cwd, call.network), 0, {}
    local function read(name)
      return fs.exists(folder .. name) and json.decode(fs.read(folder .. name)) or nil
    end
    local function write(name, value)
      sent = sent + 1
      if sent == cut.after and cut.is_noted == false then
        error(test.failure('RB0614', 'hardhat was cut off'), 0)
      end
      if name then
        fs.write(folder .. '.chainId', '1337', { parents = true })
        fs.write(folder .. name, json.encode(value))
      end
      if sent == cut.after then
        if cut.skipped then
          fs.write(folder .. '.migrations.json', json.encode { deployToken = 1, deployPayments = 1, [cut.skipped] = 1 })
        end
        error(cut.failure or test.failure('RB0614', 'hardhat was cut off'), 0)
      end
    end
    local done, addresses = read '.migrations.json' or {}, { solver = '0x3C44CdDdB6a900fa2b585dd299e03d12FA4293BC' }
    for _, script in ipairs(deploy_scripts.SCRIPTS) do
      for _, name in ipairs(script.contracts) do
        local one = read(name .. '.json')
        if not one then
          one = json.decode(fs.read(('%s/artifacts/contracts/%s.sol/%s.json'):format(call.cwd, name, name)))
          one.address = chain['eth.deploy'] { artifact = one, account = M.ADMIN }.address
          write(name .. '.json', one)
        end
        addresses[name], known[name] = one.address, { address = one.address }
      end
      for _, line in ipairs(done[script.id] and {} or script.calls) do
        local words = deploy_scripts.in_words(line, addresses)
        local made = chain['eth.send'] { signature = words[1], args = words[2], to = words.to, account = M.ADMIN }
        if not made.hash then
          error(made, 0) -- it reverted
        end
        write()
      end
      done[script.id] = 1
      fs.write(folder .. '.migrations.json', json.encode(done))
    end
    return { network = call.network, chain_id = 1337, contracts = known, ms = 1 }
  end
  return function(call)
    local ended, result = pcall(play, call)
    if not ended and type(result) ~= 'table' then
      error(result, 0) -- a mistake of the test
    end
    return result
  end
end

--- What `boot` is tested with.
--- @param chain table of M.chain
--- @param cut? table as above
--- @return test.Options
function M.boot(chain, cut)
  return {
    params = { coophive = 'coophive', node = 'running' },
    files = checkout(),
    calls = {
      chain,
      ['process.sh'] = test.real,
      ['jsonrpc.call'] = function(call)
        local results = { eth_accounts = { M.RICH }, web3_clientVersion = 'anvil/v1' }
        return results[call.method] or M.unknown { call.method }
      end,
      ['hardhat.compile'] = { compiled = 0, ms = 1 },
      ['hardhat.deploy'] = deploy(chain, cut or {}),
    },
  }
end

--- A fake of the service supervisors. It finds a service only by its name and the run that started it.
--- `state()` has the environment of each running service, and the names in the order of their starts.
function M.supervisor()
  local environments, order, owners, positions = {}, {}, {}, {}
  -- call.run is the run option, an ID, or else the position of the calling run in the test. An ID is bound to a
  -- position when it first names a running service.
  local function is_running(call)
    if not environments[call.name] then
      return false
    elseif type(call.run) == 'number' then
      return owners[call.name] == call.run
    end
    positions[call.run] = positions[call.run] or owners[call.name]
    return owners[call.name] == positions[call.run]
  end
  return {
    ['service.start'] = function(call)
      assert(not environments[call.name], call.name .. ' was started twice')
      environments[call.name], owners[call.name] = call.env or {}, call.run
      order[#order + 1] = call.name
      return { name = call.name, pid = 7, log = call.name .. '.log' }
    end,
    ['service.status'] = function(call)
      return { running = is_running(call), supervised = is_running(call), pid = 7, since = '2026-01-01T10:00:00Z' }
    end,
    ['service.stop'] = function(call)
      local stopped = is_running(call)
      if stopped then
        environments[call.name] = nil
      end
      return { stopped = stopped }
    end,
    ['service.logs'] = {},
    ['service.wait'] = 1,
    state = function()
      return { runs = environments, order = order }
    end,
  }
end

--- Whether a command on a host is one whose output and effect the fake does not model.
local function is_silent_command(words)
  for _, pattern in ipairs {
    '^mkdir %-p ', '^chmod ', '^rm %-r?f ', '^sh %-c .* mv ', '^nginx %-t$', '^docker info', '^docker compose .* up ',
    '^bash %-c exec 3<>"/dev/tcp/%S+ %d+$', '^test %-r ',
  } do
    if table.concat(words, ' '):find(pattern) then
      return true
    end
  end
  return false
end

--- Returns an excerpt of bacalhau's response to GET /node_info.
--- @param has_docker boolean whether it found Docker when it started
--- @return string
function M.node_info(has_docker)
  return json.encode { ComputeNodeInfo = { ExecutionEngines = has_docker and { 'Docker', 'Wasm' } or { 'Wasm' } } }
end

--- Fakes hosts, with their files and units. Set `state().disconnected['HOST:NAME']` to disconnect a program.
--- @param jobs? string[] the deals of the solver, look by look
--- @param dead? table<string, string> hosts into which nobody gets, and why: 'unreachable' or 'login'
function M.hosts(jobs, dead)
  local files, units, started, stopped, disabled, disconnected = {}, {}, {}, {}, {}, {}
  local function at(call, path)
    return ('%s:%s'):format(call.host, path)
  end
  local function refused(host)
    local reason = dead and dead[host]
    return reason and test.failure('RB1404', 'nobody gets into ' .. host, { detail = { reason = reason } })
  end
  local function status(call)
    local host = type(call.host) == 'table' and call.host.name or call.host
    if refused(host) then
      return refused(host)
    end
    local unit = host .. ':' .. call.name
    local runs = units[unit] ~= nil and not stopped[unit]
    return {
      exists = units[unit] ~= nil, active = runs, state = runs and 'active' or 'inactive', pid = runs and 7 or 0,
      restarts = 0, invocation = unit, since = 'Thu 2026-01-01 10:00:00 UTC',
    }
  end
  local function start(host, name)
    started[#started + 1] = ('%s on %s'):format(name, host)
    stopped[host .. ':' .. name], disconnected[host .. ':' .. name] = nil, nil
  end
  return {
    ['ssh.run'] = function(call)
      local words = call.list
      if words[1] == 'id' then
        return refused(call.host) or { text = '0' }
      elseif words[1] == 'sha256sum' then
        return { text = files[at(call, words[2])] or '' }
      elseif words[1] == 'sed' then
        return { text = (files[at(call, words[4])] or ''):match(words[3]:match '[%u_]+=' .. '(%S+)') or '' }
      elseif words[1] == 'systemctl' and (words[2] == 'stop' or words[2] == 'disable') then
        local what, unit = words[2] == 'disable' and disabled or stopped, at(call, words[#words]:match '^[^.]+')
        what[unit] = true
        return { code = units[unit] and 0 or 5 }
      elseif words[1] == 'bash' and words[3]:find 'journalctl' then
        return { text = disconnected[words[4]] and '2026-01-01T10:05:00Z' or '' }
      elseif words[5] == '/node_info' then
        return { stdout = M.node_info(not disconnected[at(call, 'bacalhau')]) }
      elseif words[1] == 'bash' and (words[5] or ''):find '^/api/v1/' then
        local is_last = words[5]:find 'state=ResultsSubmitted' -- the last request of each poll
        return { stdout = jobs and (is_last and table.remove(jobs, 1) or jobs[1]) or '[]' }
      elseif not is_silent_command(words) then
        M.unknown(words)
      end
      return {}
    end,
    ['ssh.copy_to'] = function(call)
      files[at(call, call.to)] = 'ab12  ' .. call.to
      return call.to
    end,
    ['ssh.write'] = function(call)
      files[at(call, call.path)] = call.content
      return call.path
    end,
    ['ssh.read'] = function(call)
      return units[('%s:%s'):format(call.host, call.path:match '([^/]+)%.service$')]
    end,
    ['ssh.sh'] = function(call)
      return call.script:find '^nginx %-s reload' and {} or M.unknown { call.script }
    end,
    ['systemd.unit'] = function(call)
      local host, name = call.host.name, call.name:match '^[^.]+'
      if units[host .. ':' .. name] ~= call.text or stopped[host .. ':' .. name] then
        start(host, name)
      end
      units[host .. ':' .. name] = call.text
      return status(call)
    end,
    ['systemd.restart'] = function(call)
      start(call.host.name, call.name)
      return status(call)
    end,
    ['systemd.status'] = status,
    ['systemd.logs'] = { 'it works' },
    state = function()
      return {
        files = files, units = units, started = started, disabled = disabled, jobs = jobs, disconnected = disconnected,
      }
    end,
  }
end

--- What the job creator does when it starts.
function M.ask_deposit(chain)
  for address, one in pairs(chain.state().contracts) do
    if one.name == 'CoopHiveOnChainJobCreator' then
      chain['eth.send'] {
        signature = 'setRequiredDeposit(uint256)', args = { eth.ether(2) }, to = address, account = M.RICH,
      }
    end
  end
end

--- How many transactions somebody has sent, the admin if absent.
function M.sent(chain, account)
  return chain.state().nonces[account or M.ADMIN]
end

return M
