-- Deploys CoopHive publicly: keys, contracts, and its programs as systemd units on hosts. A second run installs the
-- changed programs and restarts only those, after waiting for running jobs. It never replaces a deployed contract.
--
--   runbook run recipes/coophive/production -p host=vm1 -p url=https://solver.example \
--     -p rpc_url=http://chain.example:8545 -p ws_url=ws://chain.example:8546

local accounts = require 'accounts'
local deployment = require 'deployment'
local eth = require 'eth'
local faucets = require 'faucets'
local fs = require 'fs'
local hardhat = require 'hardhat'
local health = require 'health'
local hosts = require 'hosts'
local http = require 'http'
local jsonrpc = require 'jsonrpc'
local money = require 'money'
local offers = require 'offers'
local parameters = require 'parameters'
local process = require 'process'
local programs = require 'programs'
local proxy = require 'proxy'
local public = require 'public'
local sources = require 'sources'

local p = recipe {
  name = 'coophive/production',
  summary = 'Deploy the contracts on a public chain, and run the CoopHive programs on remote hosts',
  params = parameters.of({ 'coophive', 'chain_id' }, {
    rpc_url = param.url { may_change = true, help = 'JSON-RPC endpoint of the chain' },
    ws_url = param.url { help = 'WebSocket endpoint of the chain, as reachable from the hosts' },
    host = param.string { help = 'ssh host that runs the programs' },
    provider_host = param.string {
      required = false, help = 'separate ssh host for bacalhau and the resource provider',
    },
    url = param.url { help = 'public https:// URL of the solver' },
    certificate = param.string {
      required = false, help = 'path of the TLS certificate on the host; if set, the recipe also writes the nginx site '
        .. 'configuration',
    },
    certificate_key = param.string { required = false, help = "path of the certificate's private key on the host" },
    solver_port = param.integer { default = 8080, help = 'port that the solver listens on, behind its proxy' },
    bacalhau = param.string {
      default = 'bacalhau', may_change = true, help = 'local bacalhau binary: a path, or a name on PATH',
    },
    offer_gpu = param.boolean { default = false, help = 'make the resource provider offer a GPU' },
    keep_contracts = param.boolean {
      default = false, help = 'install only the programs, even if the contracts have changed in the checkout',
    },
    keys = param.path {
      default = 'keys/coophive', help = 'directory for the account keys, which are created once and never overwritten',
    },
    service_funds = param.bigint { default = '0.1 ether', help = 'minimum balance of each account, for gas' },
    app_folder = param.string { default = '/app/coophive', help = 'directory for settings and data on the hosts' },
    bin_folder = param.string { default = '/usr/bin', help = 'directory for the binaries on the hosts' },
    saas_host = param.string {
      required = false, help = 'ssh host for the web application and the faucet (default: not deployed)',
    },
    saas_url = param.url { required = false, help = 'public URL of the web application' },
    faucet_ether = param.integer {
      default = 1, help = 'amount of ether that the public faucet gives each requester, at most once a day',
    },
    eth_faucet = param.path { default = '../eth-faucet', help = 'directory of the eth-faucet checkout; used only if '
      .. 'saas_host is set' },
  }),
  needs = { curl = '*', go = '*', node = '>=16', ssh = { version = '>=8.4', with = { host = 'host' } }, yarn = '*' },
  lock = 'coophive/production',
}

-- Of the 20 transactions of the deployment, and half as much again: prices rise.
local GAS = 33000000
local LOOPBACK = '127.0.0.1'

local function refuse(is_wrong, message, hint)
  if is_wrong then
    fail { message, hint = hint, final = true }
  end
end
refuse(not p.url:find '^https://', p.url .. ' is not https: jobs would be sent unencrypted',
  'pass an https URL: -p url=https://…')
for _, url in ipairs { p.url, p.saas_url } do
  refuse(not url:find '^%a+://[^/]+$', url .. ' must not have a path, because API paths are appended to this URL',
    'remove everything after the host and port')
end
refuse(not p.ws_url:find '^wss?://', p.ws_url .. ' is not a WebSocket URL', 'pass a ws or wss URL: -p ws_url=ws://…')
refuse(p.certificate and not p.certificate_key or p.saas_host and not p.saas_url,
  'the certificate parameter requires certificate_key, and saas_host requires '
    .. 'saas_url', 'to list the parameters, run: runbook show '
    .. 'recipes/coophive/production')

-- What can fail without money comes first.
step('find bacalhau', function()
  if not programs.has_bacalhau(p.bacalhau) then
    fail {
      'cannot find the program ' .. p.bacalhau,
      hint = 'download bacalhau with the recipe recipes/coophive/install. If it is already installed, run: runbook '
        .. 'resume -p bacalhau=PATH', exit = 40,
    }
  end
end)
step('install hardhat packages', { timeout = '30m' }, function()
  process.run { 'yarn', 'install', '--frozen-lockfile', cwd = p.coophive .. '/hardhat', idempotent = true }
end)
step('build coophive', { timeout = '30m' }, function()
  programs.build(p.coophive)
end)
local versions = step('read binary checksums', function()
  return { coophive = programs.version(p.coophive .. '/bin/coophive'), bacalhau = programs.version(p.bacalhau) }
end)
local main = hosts.of(p.host)
local provider = p.provider_host and hosts.of(p.provider_host) or main
local saas = p.saas_host and hosts.of(p.saas_host)

--- Whether the solver already listens only on loopback. Omitting the certificate must not expose it without TLS.
local function is_solver_on_loopback()
  local file = p.app_folder .. '/solver.env'
  if main:run({ 'sed', '-n', 's/^SERVER_HOST=//p', file, reads = true, check = false }).text ~= LOOPBACK then
    return false
  end
  log(('certificate is not set, so the solver keeps listening only on loopback. For a proxy on another machine, delete '
    .. 'the line SERVER_HOST from %s on %s, and start a new run'):format(file, p.host))
  return true
end

local keeps_loopback = step('check that Docker is running', function()
  health.check_docker(provider)
  return not p.certificate and is_solver_on_loopback()
end)
if p.certificate then
  step('find the certificate', function()
    for _, file in ipairs { p.certificate, p.certificate_key } do
      local is_plain_path = file:find '^/[^$]*$' -- nginx also accepts relative paths and variables
      if is_plain_path and main:run({ 'test', '-r', file, reads = true, check = false }).code ~= 0 then
        fail {
          ('cannot read %s on %s'):format(file, p.host),
          hint = 'copy the file there, then runbook resume, or run "runbook cancel @last" and pass another path',
        }
      end
    end
  end)
end
if saas then
  step('find the faucet checkout', function()
    if not fs.exists(p.eth_faucet) then
      fail {
        'there is no checkout of eth-faucet in ' .. p.eth_faucet,
        hint = 'to clone it, run recipes/coophive/install; then resume this run',
      }
    end
  end)
end
faucets.check_previous(saas, p)

local has_contracts = step('check for deployed contracts', function()
  return deployment.stand('production', p.rpc_url, p.chain_id)
end)
local people = accounts.of_folder(p.keys, has_contracts)
local chain = eth.chain { url = p.rpc_url, key = people.admin.key, chain_id = p.chain_id }
local at = deployment.at(p, 'production', people)
deployment.refuse_other(chain, at, has_contracts)
local needed = step('calculate required funds', function()
  local enough = p.service_funds
  local amounts = {
    admin = enough, faucet = enough, solver = enough, mediator = enough, resource_provider = enough,
    job_creator = saas and enough or nil, -- it pays for those who use the web application
  }
  if not has_contracts then
    amounts.admin = bigint(jsonrpc.call(p.rpc_url, 'eth_gasPrice')) * GAS
    amounts.faucet = saas and enough + eth.ether(p.faucet_ether) or enough
    return amounts
  end
  local gift, has = eth.ether(p.faucet_ether), chain:balance(people.faucet.address)
  if saas and has <= gift then -- its gas comes on top
    log(("the faucet's balance is too low to pay out %s ether: send %s ether to %s"):format(gift:format 'ether',
      (gift + enough - has):format 'ether', people.faucet.address))
  end
  for name in pairs(amounts) do -- they have paid for gas since: who has a tenth left can go on
    amounts[name] = chain:balance(people[name].address) * 10 < enough and enough or nil
  end
  return amounts
end)
money.wait(chain, people, needed)

local keeps_contracts = p.keep_contracts and has_contracts
local changes_hint = 'restore the deployed version of these files in the checkout, then run this recipe again'
if has_contracts then
  changes_hint = changes_hint .. '. To install only the programs, add -p keep_contracts=true'
end
local contracts
if keeps_contracts then
  contracts = step('find the deployed contracts', function()
    return hardhat.deployments({ network = at.network, cwd = at.cwd }).contracts
  end)
else
  step('compile the contracts', function()
    sources.compile(at)
  end)
  step('compare the contracts with the checkout', function()
    sources.reject_changes(at, changes_hint) -- before hardhat deploy, which may replace a changed contract
  end)
  step('configure the hardhat network', { on_replay = 'repeat' }, function()
    deployment.configure(at)
  end)
  contracts = step('deploy the contracts', deployment.step_options(chain, at), function()
    return deployment.deploy(chain, at, changes_hint)
  end)
end
local known = step('check and record the contracts', function()
  local remembered = deployment.remember(chain, at, contracts) -- first: they stand, also if somebody has changed them
  if not keeps_contracts then
    sources.reject_changes(at, changes_hint) -- a contract may have been edited while the run was interrupted
  end
  deployment.check(chain, at, contracts, 'revert the change with the admin account, then run this recipe again')
  return remembered
end)
-- Without these no job runs: providers leave a deposit, and the solver pays for jobs from the chain.
local paid = { 'faucet', 'resource_provider', 'solver', saas and 'job_creator' or nil }
each('transfer tokens', accounts.addresses(people, paid), { jobs = 6, on_replay = 'repeat' }, function(address)
  money.top_up_tokens(chain, known.contracts.CoopHiveToken, address, eth.ether(100000))
end)

local all = programs.of {
  people = people, controller = known.contracts.CoopHiveController, genesis = known.genesis, ws_url = p.ws_url,
  chain_id = p.chain_id, solver_url = p.url, port = p.solver_port, gpu = p.offer_gpu, folder = p.app_folder,
}
all.solver.env.SERVER_HOST = (p.certificate or keeps_loopback) and LOOPBACK or nil -- only the proxy has to reach it
local places = { bacalhau = provider, ['resource-provider'] = provider }
local units, silent = {}, {} -- silent: those that do not say that they work
for index, name in ipairs(programs.NAMES) do
  local version = versions[name] or versions.coophive
  units[index] = hosts.unit(places[name] or main, name, all[name], version, all[name].port, p)
  silent[#silent + 1] = not all[name].port and units[index] or nil
end
hosts.remember(units)

local HINTS = { solver = 'the solver hangs without an error message if it has no funds for gas or cannot register '
  .. 'itself', bacalhau = 'bacalhau needs the ports 1234 and 1235' }
for _, unit in ipairs(units) do
  hosts.start(unit, main, HINTS[unit.name], unit.name == 'solver' and units[#units] or nil)
  if unit.name == 'solver' then
    if p.certificate then
      proxy.write(main, p)
    end
    proxy.check(p)
  end
end
hosts.wait_until_steady(silent)
wait_until('wait for a resource offer', {
  timeout = '1m',
  every = '2s',
  why = function()
    return 'the resource provider is running, but the solver has no offer from it. To see the logs, run: runbook run '
      .. 'recipes/coophive/units -p action=logs'
  end,
}, function()
  return offers.exist {
    solver = p.url, provider = people.resource_provider.address, gpu = p.offer_gpu,
    hint = 'runbook run recipes/coophive/units -p action=restart -p unit=solver; then runbook resume ' .. run_id(),
  }
end)
wait_until('wait for the job price', {
  timeout = '2m',
  every = '5s',
  why = 'the job creator has not set the job price on the chain. To see its log, run: runbook run '
    .. 'recipes/coophive/units -p action=logs -p unit=job-creator',
}, function()
  return chain:call { 'getRequiredDeposit() returns (uint256)', to = known.contracts.CoopHiveOnChainJobCreator } > 0
end)
if saas then
  public.up(saas, p, people, known)
end
-- The offer and the price may date from before an outage, and a resume does not repeat the starts.
step('check service health', { on_replay = 'repeat' }, function()
  health.check_docker(provider)
  for _, unit in ipairs(units) do
    health.check_unit(unit.host, unit.name)
  end
  local responds, failure = pcall(http.get, p.url .. '/api/v1/resource_offers?active=true', { decode = 'json' })
  if not responds then
    fail {
      'the solver no longer responds at its public URL: ' .. failure.message,
      hint = ('make the proxy forward to port %d on %s; then runbook resume'):format(p.solver_port, p.host),
    }
  end
end)
output { solver = p.url, controller = known.contracts.CoopHiveController }
