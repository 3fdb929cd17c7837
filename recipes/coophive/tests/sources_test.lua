-- Contracts that were edited after they were deployed.
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local sources = require 'sources'
local test = require 'test'
local coophive = require 'for_tests'

test('boot reports a changed contract, and deploys it on request, through crashes', function()
  local chain = coophive.chain()
  local options = coophive.boot(chain)
  local run = test.run('../boot.lua', options)
  local again = test.run('../boot.lua', {
    after = run, params = options.params, files = coophive.edited 'ExampleClient',
  })
  test.equal({ again.status, again.exit, coophive.sent(chain) }, { 'cancelled', 12, coophive.FIRST_BOOT })
  test.equal(again.error.message,
    'these contracts have changed in the checkout since they were deployed: ExampleClient')
  assert(again.error.hint:find '%-p node=running .* %-p redeploy=true$', again.error.hint)

  local params = { coophive = 'coophive', node = 'running', redeploy = true }
  local redeployed = test.run('../boot.lua', { after = again, params = params })
  test.equal({ redeployed.status, coophive.sent(chain) }, { 'ok', coophive.FIRST_BOOT + 20 + 6 })
  local client = eth.create_address { from = coophive.ADMIN, nonce = coophive.FIRST_BOOT + 11 }
  test.equal(chain['eth.code'] { address = client }, coophive.artifact('ExampleClient', 'edited').deployedBytecode)
end)

test('a contract that is edited while boot is interrupted is reported', function()
  local chain = coophive.chain()
  local run = test.run('../boot.lua', coophive.boot(chain, { after = 3 }))
  local file, text = next(coophive.edited 'CoopHiveToken')
  fs.write(run.folder .. '/' .. file, text)
  local resumed = run:resume { calls = coophive.boot(chain).calls }
  test.equal({ resumed.exit, resumed.error.message:match ': (.*)' }, { 12, 'CoopHiveToken' })
end)

test('source hashes, library addresses and proxies are not changes, but other code is', function()
  local cwd = fs.temp()
  local function write(path, value)
    fs.write(cwd .. '/' .. path, json.encode(value), { parents = true })
  end
  local function record(name, source, bytecode)
    local metadata = json.encode { settings = { compilationTarget = { [source] = source:match '(%w+)%.sol$' } } }
    write(('deployments/%s.json'):format(name), { bytecode = bytecode, metadata = metadata })
  end
  local function hash(digit)
    return 'a2646970667358221220' .. digit:rep(64) .. '64736f6c634300081a0033'
  end
  local link, address = '__$' .. ('a'):rep(34) .. '$__', ('Be'):rep(20)
  local at = { cwd = cwd, folder = cwd .. '/deployments' }
  write('artifacts/contracts/sub/A.sol/A.json', { bytecode = '0x73' .. link .. '01' .. hash '1' .. '73' .. link })
  record('Same_Implementation', 'contracts/sub/A.sol', '0x73' .. address .. '01' .. hash '2' .. '73' .. address)
  record('Same_Proxy', 'solc_0.8/proxy/EIP173Proxy.sol', '0x60')
  write('deployments/External.json', { address = coophive.RICH })
  test.equal(sources.changes(at), nil)

  record('Other_Implementation', 'contracts/sub/A.sol', '0x73' .. address .. '02' .. hash '1' .. '73' .. address)
  record('Removed', 'contracts/Removed.sol', '0x60')
  test.equal(sources.changes(at):match ': (.*)', 'Other_Implementation, Removed')
end)
