-- What the stand-in for Chainlink nodes answers: run by stand_ins_test.cc.
local test, crypto, json = require 'stand_ins', require 'crypto', require 'json'

local none = json.decode '[]'
local url = 'http://node1:6688'

local function nodes_with(options)
  return test.new('nodes', 'chainlink', options, {
    url = url,
    email = 'admin@chain.link',
    password = 'masked',
    at = 1790000000,
  })
end

local function spec(name, more)
  return ('type = "bootstrap"\nschemaVersion = 1\nname = "%s"\ncontractID = "0x01"\nrelay = "evm"\n%s[relayConfig]\n')
    :format(name, more or '')
end

step('a job is created once, found, replaced and deleted', function()
  local nodes = nodes_with()
  local made = nodes.create_job { toml = spec 'boot' }
  test.equal({ made.id, made.name, made.type, made.contract_id }, { '1', 'boot', 'bootstrap', '0x01' })
  test.failed(nodes.create_job { toml = spec 'boot' }, 'RB3406',
    'already has a job with this externalJobID: job 1, "boot"')
  test.failed(nodes.create_job { toml = spec('boot', '# other\n') }, 'RB3406',
    'already has a job with this name: job 1')
  test.equal(nodes.job { name = 'boot' }.schema_version, 1)
  test.equal(nodes.job { external_id = made.external_id:upper() }.id, '1')
  test.equal(nodes.replace_job { id = 1, toml = spec 'other' }.name, 'other')
  test.failed(nodes.replace_job { id = 9, toml = spec 'other' }, 'RB3405', 'has no job 9')
  test.equal(nodes.delete_job { id = '1' }.deleted, true)
  test.equal(nodes.delete_job { id = '1' }, { deleted = false })
  test.equal(nodes.jobs {}, none)
end)

step('specs are refused in the words of a node', function()
  local nodes = nodes_with()
  test.failed(nodes.create_job { toml = 'name = ' }, 'RB3404', 'the job spec is not valid TOML')
  test.failed(nodes.create_job { toml = 'type = "bootstrap"\nschemaVersion = 1' }, 'RB3404',
    url .. '/… responded to POST /v2/jobs with 400: missing required key contractID')
  local oracle = 'type = "offchainreporting2"\nschemaVersion = 1\ncontractID = "0x1"\nrelay = "evm"\n'
    .. 'pluginType = "plugin"\nocrKeyBundleID = "none"\n[relayConfig]\n[pluginConfig]\n'
  test.failed(nodes.create_job { toml = oracle }, 'RB3408', 'no such key bundle exists')
  nodes.create_job { toml = spec 'boot' }
  test.failed(nodes.replace_job { id = 1, toml = oracle }, 'RB3408', 'the node had already deleted job 1')
  test.equal(nodes.jobs {}, none)
end)

step('keys are listed by chain, and one more is made for each request', function()
  local nodes = nodes_with { [url] = { chain_ids = { 1, 5 }, balance = '2 ether' } }
  test.equal(#nodes.eth_keys {}, 2)
  test.equal(nodes.eth_keys { chain_id = 5 }[1].balance, bigint '2 ether')
  test.equal(nodes.eth_keys { chain_id = 7 }, none)
  local made = nodes.create_ocr2_key { chain_type = 'aptos' }
  test.equal(nodes.ocr2_keys { chain_type = 'aptos' }, { made })
  test.equal(#nodes.ocr2_keys {}, 2)
  test.failed(nodes.create_ocr2_key { chain_type = 'dogecoin' }, 'RB3404', 'unknown chain type: dogecoin')
  nodes.create_aptos_key {}
  test.equal(nodes.state()[url].keys, { ocr2 = 2, aptos = 1 })
  test.equal(nodes.p2p_keys {}[1].raw.peer_id, 'p2p_' .. nodes.p2p_keys {}[1].peer_id)
end)

step('keys are as long as those of real nodes, and a peer id has the public key in it', function()
  local nodes, lengths = nodes_with(), {}
  for _, chain_type in ipairs { 'evm', 'solana', 'aptos', 'starknet' } do
    lengths[#lengths + 1] = #nodes.create_ocr2_key({ chain_type = chain_type }).onchain_public_key / 2
  end
  test.equal(lengths, { 20, 20, 32, 32 })
  local made = nodes.p2p_keys {}[1]
  test.equal({ made.peer_id:sub(1, 8), #made.peer_id }, { '12D3KooW', 52 })
  test.equal(crypto.base58_decode(made.peer_id), '002408011220' .. made.public_key)
  local given = nodes_with { [url] = { keys = { p2p = made.peer_id } } }
  test.equal(given.p2p_keys {}, nodes.p2p_keys {})
end)

step('a node may be down, not ready yet, or refuse the login', function()
  local nodes = nodes_with {
    [url] = { refuses = 'Invalid password', starts = '20s' },
    ['http://node2'] = { down = '30s' },
    ['http://node3'] = { down = true },
  }
  test.failed(nodes.jobs {}, 'RB3402', 'responded to POST /sessions with 401: Invalid password')
  test.equal(nodes.health {}.ready, false)
  test.equal(nodes.health { at = 1790000020 }.ready, true)
  test.failed(nodes.health { url = 'http://node2/' }, 'RB3401', 'http://node2/… is unreachable')
  test.equal(nodes.health { url = 'http://node2/', at = 1790000030 }.ready, true)
  test.failed(nodes.jobs { url = 'http://node3', node = 'third' }, 'RB3401', 'third (http://node3/…) is unreachable')
  test.failed(nodes.jobs { url = 'http://node4' }, 'RB3401')
end)

step('bridges and replays are the same when they are said again', function()
  local nodes = nodes_with()
  local bridge = { name = 'btc', bridge_url = 'http://adapter:4001' }
  test.equal(nodes.put_bridge(bridge).changed, true)
  test.equal(nodes.put_bridge(bridge).changed, false)
  test.equal(nodes.bridges {}, { { name = 'btc', bridge_url = 'http://adapter:4001', confirmations = 0 } })
  test.equal(nodes.bridge { name = 'eth' }, nil)
  test.equal(nodes.replay { block = 7, chain_id = 5 }, { block = '7', chain_id = '5', message = 'Replay started' })
  nodes.replay { block = 7, chain_id = 5 }
  test.equal(nodes.state()[url].replays, { 'chain 5 from 7' })
end)

step('a replaced oracle job commits no rounds until the node restarts', function()
  local nodes = nodes_with()
  local oracle = 'type = "offchainreporting2"\nschemaVersion = 1\ncontractID = "0x1"\nrelay = "evm"\n'
    .. 'pluginType = "plugin"\n[relayConfig]\n[pluginConfig]\n'
  local function samples()
    return nodes.metrics { name = 'ocr3_committed_sequence_number' }.samples
  end
  nodes.create_job { toml = oracle }
  test.equal({ samples()[1].value, samples()[1].value, nodes.health {}.ready }, { 1, 2, false })
  nodes.replace_job { id = 1, toml = oracle }
  test.equal(samples(), none)
  nodes.answers.restart(url)
  test.equal({ samples()[1].value, nodes.answers.restarts(url) }, { 1, 1 })
end)

step('a job for an unknown chain does not start', function()
  local toml = spec 'boot' .. 'chainID = 5'
  local nodes = nodes_with { [url] = { chain_ids = { 1 } } }
  test.failed(nodes.create_job { toml = toml }, 'RB3407', 'relayer does not exist')
  test.equal(#nodes.jobs {}, 0)
  nodes = nodes_with { [url] = { chain_ids = { 1 }, jobs = { toml } } }
  test.equal({ #nodes.jobs {}[1].errors, #nodes.jobs { with_errors = true }[1].errors }, { 0, 1 })
end)
