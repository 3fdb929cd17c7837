-- Contract tasks that need no chain: compile, run the contracts' tests, or generate the Go bindings.
--
--   runbook run recipes/coophive/contracts -p task=test

local docker = require 'docker'
local fs = require 'fs'
local hardhat = require 'hardhat'
local json = require 'json'
local parameters = require 'parameters'

local p = recipe {
  name = 'coophive/contracts',
  summary = 'Compile the contracts, run their tests, or generate their Go bindings',
  params = parameters.of({ 'coophive' }, { task = param.enum { 'compile', 'test', 'bindings', default = 'compile' } }),
}

--- The contracts that coophive's own code calls, and their packages in it.
local BINDINGS = {
  { contract = 'CoopHiveToken', package = 'token' },
  { contract = 'CoopHivePayments', package = 'payments' },
  { contract = 'CoopHiveStorage', package = 'storage' },
  { contract = 'CoopHiveUsers', package = 'users' },
  { contract = 'CoopHiveMediationRandom', package = 'mediation' },
  { contract = 'CoopHiveOnChainJobCreator', package = 'jobcreator' },
  { contract = 'CoopHiveController', package = 'controller' },
}

local cwd = p.coophive .. '/hardhat'
if p.task == 'test' then
  output { passing = step('run the tests', { timeout = '30m' }, function()
    return hardhat.test({ cwd = cwd, network = 'hardhat' }).passing
  end) }
  return
end

output { compiled = step('compile', { timeout = '10m' }, function()
  return hardhat.compile({ cwd = cwd }).compiled
end) }
if p.task == 'bindings' then
  step('build the abigen image', { timeout = '10m' }, function()
    docker.build(cwd .. '/solc', { tag = 'hive-solc' })
  end)
  each('generate Go bindings', BINDINGS, { key = 'contract' }, function(one)
    local package = one.package
    local artefact = json.decode(fs.read(('%s/artifacts/contracts/%s.sol/%s.json'):format(
      cwd, one.contract, one.contract)))
    -- In the form of solc: the name behind the colon becomes that of the type.
    local compiled = { contracts = { ['_:' .. package] = { abi = artefact.abi, bin = artefact.bytecode:sub(3) } } }
    local made = docker.run {
      'hive-solc', '--combined-json', '-', '--pkg', package, flags = { '--entrypoint', 'abigen' },
      stdin = json.encode(compiled), reads = true,
    }
    fs.write(('%s/pkg/web3/bindings/%s/%s.go'):format(p.coophive, package, package), made.stdout, { parents = true })
  end)
end
