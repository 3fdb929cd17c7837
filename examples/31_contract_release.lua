-- Upgrades a proxy through a Safe, and then the service that uses it. See docs/contract-releases.md.
--
--   runbook test examples/31_contract_release_test.lua
local eth, helm, process, safe = require 'eth', require 'helm', require 'process', require 'safe'
local fs, json = require 'fs', require 'json'

local p = recipe { summary = 'Release a new implementation of the vault', lock = 'vault', params = {
  from = param.string { help = 'live contract, in live/' }, to = param.string { help = 'new contract, in out/' },
  url = param.url { help = 'JSON-RPC endpoint' }, deployer = param.string { help = 'address of the KMS key' },
  safe = param.string { help = 'address of the Safe' }, context = param.string { help = 'kube context' },
  service = param.url { help = 'Safe Transaction Service' }, api_key = param.secret { env = 'SAFE_API_KEY' },
} }
local chain = eth.chain { url = p.url, sender = p.deployer, signer = { cast = { '--aws' } } }
local owners = safe.account { chain = chain, address = p.safe, service = { url = p.service, key = p.api_key } }
local cluster = helm.cluster { context = p.context, namespace = 'vault' }

local proxy = step('find the proxy', function()
  return (chain:deployed 'Vault' or fail 'Vault is not deployed').address
end)

local function implementation() -- reads the slot of ERC-1967
  return '0x' .. chain:storage(proxy, '0x360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc'):sub(-40)
end

-- Includes the metadata hash, because a new layout need not change the instructions.
local function is_same_code(code, compiled)
  for _, places in pairs(compiled.immutableReferences or {}) do -- the constructor has filled these
    for _, at in ipairs(places) do
      code = code:sub(1, 2 * at.start) .. ('00'):rep(at.length) .. code:sub(2 * (at.start + at.length) + 1)
    end
  end
  return code == compiled.object:gsub('^0x', '')
end

local function expect_live_build()
  local live = implementation()
  local code = chain:code(live):sub(3)
  for _, file in ipairs(fs.glob 'live/*.json') do
    local output = json.decode(fs.read(file)).output or {}
    for _, contracts in pairs(output.contracts or {}) do
      if contracts[p.from] and is_same_code(code, contracts[p.from].evm.deployedBytecode) then return end
    end
  end
  fail(('live/ has no build of %s that matches the live implementation, %s'):format(p.from, live),
    { hint = 'build the commit that was deployed, and copy the files in its out/build-info to live/' })
end

step('check the storage layout', function()
  expect_live_build()
  process.run { 'openzeppelin-upgrades-core', 'validate', 'out/build-info', '--contract', p.to,
    '--referenceBuildInfoDirs', 'live', '--reference', 'live:' .. p.from, reads = true }
end)
local new = step('deploy', function()
  local name = p.to == 'Vault' and 'Vault/implementation' or p.to -- Vault names the proxy
  return chain:deploy { name = name, artifact = ('out/%s.sol/%s.json'):format(p.to, p.to), redeploy = true }
end)

-- An unattended run exits with code 10 here, until the owners have executed the call.
owners:propose('upgrade the proxy', { 'upgradeToAndCall(address,bytes)', { new.address, '0x' }, to = proxy })
step('check the proxy', function()
  if bigint(implementation()) ~= bigint(new.address) then fail('the proxy does not point to ' .. new.address) end
end)

step('upgrade the service', function()
  return cluster:upgrade { 'vault', 'charts/vault', values = { proxy = proxy, implementation = new.address } }
end)
output { implementation = new.address }
