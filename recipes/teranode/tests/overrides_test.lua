-- The format of the overrides file: how it is merged, and what is rejected.
local definitions = require 'definitions'
local overrides = require 'overrides'
local test = require 'test'

local FILE = [[
settings: { logLevel: DEBUG, minminingtxfee: 0.00000001, blockmaxsize: 10737418240, p2p_allow_private_ips: false }
services:
  validator: { flag: validator, settings: { a: 1, b: 2 } }
  propagation: { needs: [blockchain, validator], ports: { http: 8888 } }
networks:
  testnet:
    settings: { logLevel: WARN }
    services:
      alert:
      validator: { settings: { b: 3 } }
]]

test('scalars become strings, mappings are merged by key, lists are replaced, and new services are appended', function()
  local found = overrides.parse(FILE, 'teranode.yaml', 'regtest')
  test.equal(found.settings, {
    logLevel = 'DEBUG', minminingtxfee = '0.00000001', blockmaxsize = '10737418240', p2p_allow_private_ips = 'false',
  })
  local list = definitions.choose(found.services, nil, 'regtest')
  test.equal({ #list, list[6].needs, list[6].ports, list[12].name, list[12].own_settings },
    { 12, { 'blockchain', 'validator' }, { grpc = 8084, http = 8888 }, 'validator', { a = '1', b = '2' } })
  test.equal(definitions.default('propagation').ports.http, 8833)
end)

test("a network's section takes precedence", function()
  local found = overrides.parse(FILE, 'teranode.yaml', 'testnet')
  test.equal({ found.settings.logLevel, definitions.names(found.services), found.services[3].own_settings },
    { 'WARN', { 'alert', 'propagation', 'validator' }, { a = '1', b = '3' } })
  test.equal(overrides.parse('# nothing yet', 'teranode.yaml', 'testnet'), { settings = {}, services = {} })
end)

test('mistakes are rejected with their location, also in the sections of other networks', function()
  for text, expected in pairs {
    ['setings: {}'] = 'f: unknown key "setings"; did you mean "settings"?',
    ['[a]'] = 'f: expected a mapping',
    ['a: ['] = 'f:1:',
    ['networks: { mainet: {} }'] = 'f: networks: unknown network "mainet"; did you mean "mainnet"?',
    ['networks: { mainnet: { service: {} } }'] = 'f: networks.mainnet: unknown key "service"; did you mean "services"?',
    ['services: { validater: {} }'] = 'f: services: unknown service "validater"; did you mean "validator"?',
    ['services: { rpc: { need: [] } }'] = 'f: services.rpc: unknown key "need"; did you mean "needs"?',
    ['services: { rpc: { needs: asset } }'] = 'f: services.rpc.needs: expected a list',
    ['services: { rpc: { needs: [aset] } }'] = 'f: services.rpc.needs: unknown service "aset"',
    ['services: { rpc: { ports: { htp: 1 } } }'] = 'f: services.rpc.ports: unknown port "htp"',
    ['services: { rpc: { ports: { http: x } } }'] = 'f: services.rpc.ports: http must be an integer',
    ['services: { rpc: { addresses: { a: "{grpc}" } } }'] = 'f: services.rpc.addresses.a: unknown port "grpc"',
    ['services: { validator: { published: [grpc] } }'] = 'f: services.validator.published: the list must include',
    ['services: { validator: { flag: validater } }'] = 'f: services.validator: Teranode starts validator with the flag',
    ['services: { grafana: { image: grafana } }'] = 'f: services.grafana: "image" is not supported',
    ['settings: { logLevel.docker: DEBUG }'] = 'f: settings: "logLevel.docker" has a context suffix',
    ['settings: { a b: c }'] = 'f: settings: "a b" is not a valid setting name',
    ['settings: { network: mainnet }'] = 'f: settings: network cannot be set',
    ['settings: { SETTINGS_CONTEXT: dev }'] = 'f: settings: SETTINGS_CONTEXT cannot be set',
    ['settings: { UTXOSTORE: x }'] = 'f: settings: UTXOSTORE cannot be set',
    ['settings: { a: [b] }'] = 'f: settings: a must be a string',
    ['settings: { a: }'] = 'f: settings: a must be a string',
    ['settings: { a: "it\'s" }'] = 'f: settings: a contains a single quote',
    ['settings: { rpc_pass: hunter2 }'] = 'f: settings: rpc_pass holds credentials',
    ['settings: { miner_wallet_private_keys: hunter2 }'] = 'f: settings: miner_wallet_private_keys holds credentials',
    ['services: { rpc: { settings: { a: "s3://u:hunter2@h" } } }'] = 'f: services.rpc.settings: a holds credentials',
  } do
    local is_valid, problem = pcall(overrides.parse, text, 'f', 'regtest')
    assert(not is_valid, text)
    local shown = ('%s; %s'):format(problem.message, problem.hint)
    test.equal(shown:sub(1, #expected), expected)
    assert(not shown:find 'hunter2', shown)
  end
end)
