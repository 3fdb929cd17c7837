-- Fixtures for the tests of `production` and `units`.

local accounts = require 'accounts'
local coophive = require 'for_tests'
local eth = require 'eth'

local text = accounts.of_development()

--- Returns the ADDRESS or PRIVATE_KEY of a development account.
--- @param name string
--- @param what string
local function known(name, what)
  return text:match(('%s_%s=(%%S+)'):format(name:upper(), what))
end

--- Returns the key files by path.
local function keys()
  local files = {}
  for _, name in ipairs(accounts.NAMES) do
    files[('keys/coophive/%s.key'):format(name)] = known(name, 'PRIVATE_KEY') .. '\n'
  end
  return files
end

--- Returns the options for running `production` with a checkout and existing keys.
--- @param chain table of for_tests.chain
--- @param machines table of hosts
local function options(chain, machines)
  local all = coophive.boot(chain)
  all.params = {
    coophive = 'coophive', host = 'vm1', url = 'https://solver.test', rpc_url = 'http://chain.test:8545',
    ws_url = 'ws://chain.test:8546', provider_host = 'vm2',
  }
  for file, content in pairs(keys()) do
    all.files[file] = content
  end
  all.calls[2] = machines
  all.calls['systemd.unit'] = function(call)
    if call.name:find '^job%-creator' and machines.state().units[call.host.name .. ':job-creator'] ~= call.text then
      coophive.ask_deposit(chain)
    end
    return machines['systemd.unit'](call)
  end
  all.calls['jsonrpc.call'] = function(call)
    return call.method == 'eth_gasPrice' and '0x3b9aca00' or coophive.unknown { call.method } -- 1 gwei
  end
  all.calls['process.sh'] = function(call)
    return call.script:find '^git .* ls%-files' and {} or coophive.unknown { call.script }
  end
  all.calls['process.run'] = function(call)
    return call.argv[1] == 'curl' and { stdout = '101' } or coophive.build_command(call)
  end
  all.calls['http.get'] = function(call)
    local offer = { job_offer = { spec = { gpu = all.params.offer_gpu and 1 or 0 } } }
    local lists = { deals = {}, resource_offers = { offer }, modules = { 'cowsay:v0.0.1' } }
    return { status = 200, value = lists[call.url:match '/api/v1/([%w_]+)'] or coophive.unknown { 'GET', call.url } }
  end
  return all
end

--- Sends one ether to each account.
--- @param chain table
local function fund(chain)
  for _, name in ipairs(accounts.NAMES) do
    chain['eth.transfer'] { to = known(name, 'ADDRESS'), value = eth.ether(1), account = coophive.RICH }
  end
end

return { known = known, options = options, fund = fund }
