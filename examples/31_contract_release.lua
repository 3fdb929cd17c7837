-- Upgrades a proxy through a Safe, and then the service that uses it. See docs/contract-releases.md.
--
--   runbook test examples/31_contract_release_test.lua
local eth, helm, process, safe = require 'eth', require 'helm', require 'process', require 'safe'

local p = recipe { summary = 'Release a new implementation of the vault', lock = 'vault', params = {
  from = param.string { help = 'live contract, such as VaultV1' }, to = param.string { help = 'new contract' },
  url = param.url { help = 'JSON-RPC endpoint' }, deployer = param.string { help = 'address of the KMS key' },
  safe = param.string { help = 'address of the Safe' }, context = param.string { help = 'kube context' },
  service = param.url { help = 'Safe Transaction Service' }, api_key = param.secret { env = 'SAFE_API_KEY' },
} }
local chain = eth.chain { url = p.url, sender = p.deployer, signer = { cast = { '--aws' } } }
local owners = safe.account { chain = chain, address = p.safe, service = { url = p.service, key = p.api_key } }
local cluster = helm.cluster { context = p.context, namespace = 'vault' }

local function address_of(name) return (chain:deployed(name) or fail(name .. ' is not deployed')).address end
local proxy = step('find the proxy', function() return address_of 'Vault' end)

local function expect_live(name) -- reads the implementation slot of ERC-1967
  local live = chain:storage(proxy, '0x360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc')
  if bigint(live) ~= bigint(address_of(name)) then fail('the proxy does not point to ' .. name) end
end

step('check the storage layout', function()
  expect_live(p.from)
  process.run { 'openzeppelin-upgrades-core', 'validate', 'out/build-info', '--contract', p.to, '--reference', p.from,
    reads = true }
end)
local new = step('deploy', function()
  return chain:deploy { name = p.to, artifact = ('out/%s.sol/%s.json'):format(p.to, p.to) }
end)

-- An unattended run exits with code 10 here, until the owners have executed the call.
owners:propose('upgrade the proxy', { 'upgradeToAndCall(address,bytes)', { new.address, '0x' }, to = proxy })
step('check the proxy', function() expect_live(p.to) end)

step('upgrade the service', function()
  return cluster:upgrade { 'vault', 'charts/vault', values = { proxy = proxy, implementation = new.address } }
end)
output { implementation = new.address }
