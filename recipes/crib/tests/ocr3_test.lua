-- The configuration of OCR3: the bytes that others computed, what nodes would refuse, and what differs from the chain.
local crypto, data, eth, fs, test = require 'crypto', require 'data', require 'eth', require 'fs', require 'test'
local crib = require 'for_tests'
local ocr3 = require 'ocr3'
local verifier = require 'verifier'

local given = setup(function()
  return { nodes = crib.read 'PublicKeys.json', config = crib.read('ocr_config.json').OracleConfig }
end)
local nodes, config = given.nodes, given.config

--- The secrets that the test data uses unless it names others.
local SECRETS = {
  shared_secret = crypto.keccak256('shared'):sub(3, 34),
  ephemeral_key = crypto.keccak256('ephemeral'):sub(3),
}

local function with(original, changes)
  local copy = {}
  for name, value in pairs(original) do
    copy[name] = value
  end
  for name, value in pairs(changes or {}) do
    copy[name] = value
  end
  return copy
end

local function refused(...)
  test.equal(crib.refused(...).detail.exit_code, 2)
end

local function check(changes, options)
  return ocr3.check(with({ nodes = nodes, config = with(config, changes) }, options))
end

local function set_config(options)
  return ocr3.set_config(with(with(SECRETS, { nodes = nodes, config = config }), options))
end

test('calls are those that others computed', function()
  for _, v in ipairs(crib.read 'ocr3_setconfig_vectors.json') do
    local ours = ocr3.set_config {
      nodes = v.nodes, config = v.oracleConfig, shared_secret = v.sharedSecret, ephemeral_key = v.ephemeralSk,
      reporting_plugin_config = v.reportingPluginConfig, max_duration_initialization = data.null,
      multichain = v.multichainSigners,
    }
    test.equal({ [v.name] = ours }, { [v.name] = {
      signers = v.signers, transmitters = v.transmitters, f = v.f, onchain_config = v.onchainConfig,
      offchain_config_version = v.offchainConfigVersion, offchain_config = v.offchainConfig,
      calldata = v.setConfigCalldata,
    } })
  end
end)

test('prices of feeds are believed from 0 to the most that 64 bits with a sign can say', function()
  local onchain_config = verifier.configuration(nodes, { f = 1, secrets = SECRETS }).onchain_config
  test.equal(onchain_config, '0x' .. ('0'):rep(63) .. '1' .. ('0'):rep(112) .. '7' .. ('f'):rep(15))
end)

test('so they are for 29 further scenarios', function()
  local made = crib.read 'scenarios.json'
  local function nodes_of(scenario)
    local part = {}
    for position = 1, scenario.count do
      local node = {}
      for name, value in pairs(made.nodes[scenario.first + position]) do
        node[name] = value
      end
      node.AptosOnchainPublicKey = scenario.aptos[position] and node.AptosOnchainPublicKey or nil
      part[position] = node
    end
    return part
  end

  for _, scenario in ipairs(made.scenarios) do
    local expected = scenario.expected
    local ours = ocr3.set_config {
      nodes = nodes_of(scenario), config = scenario.config, multichain = scenario.multichain,
      shared_secret = scenario.shared_secret or SECRETS.shared_secret,
      ephemeral_key = scenario.ephemeral_key or SECRETS.ephemeral_key,
      reporting_plugin_config = scenario.reporting_plugin_config,
      max_duration_initialization = scenario.max_duration_initialization,
    }
    for _, name in ipairs { 'offchain_config', 'signers', 'transmitters', 'f' } do
      test.equal({ [scenario.name] = ours[name] }, { [scenario.name] = expected[name] })
    end
    test.equal(crypto.keccak256 { ours.calldata, hex = true }, expected.calldata_keccak256)
  end
end)

test('what nodes would refuse is refused before it is on chain, by name', function()
  -- Notes, and what passes.
  local notes = check()
  assert(#notes == 1 and notes[1]:find 'TransmissionSchedule covers 4 nodes, but there are 5')
  for _, schedule in ipairs { 'auto', data.array { 5 }, data.array { 2, 3 } } do
    assert(#check { TransmissionSchedule = schedule } == 0)
  end
  assert(#check({ TransmissionSchedule = 'auto' }, { era = 'late' }) == 0)

  -- Times: nodes of the seed want more room in a round than later ones.
  refused('DeltaRoundMillis = 7000 must be less than DeltaProgressMillis = 7000', check, { DeltaRoundMillis = 7000 })
  local tight = { MaxDurationQueryMillis = 5350 }
  refused('MaxDurationQueryMillis + MaxDurationObservationMillis + DeltaGraceMillis = 7000 must be less than '
    .. 'DeltaProgressMillis = 7000', check, tight)
  check(tight, { era = 'multichain' })
  check(tight, { multichain = true })
  refused('DeltaGraceMillis = 7000 must be less than DeltaProgressMillis = 7000', check, { DeltaGraceMillis = 7000 },
    { era = 'late' })
  for _, name in ipairs { 'DeltaResendMillis', 'DeltaInitialMillis', 'DeltaCertifiedCommitRequestMillis' } do
    refused(name .. ' = 99 must be at least 100', check, { [name] = 99 })
    check { [name] = 100 }
  end
  refused('DeltaProgressMillis = 99 must be at least 100', check, { DeltaProgressMillis = 99 })
  for _, millis in ipairs { -1, 1.5, 1e15, 'soon' } do
    refused(('DeltaStageMillis = %s is not a valid integer number of milliseconds'):format(tostring(millis)), check,
      { DeltaStageMillis = millis })
  end
  refused('MaxRoundsPerEpoch = 0 must be greater than 0', check, { MaxRoundsPerEpoch = 0 })

  -- Faults and schedules.
  refused('MaxFaultyOracles = 2 requires at least 7 nodes, but there are 5', check, { MaxFaultyOracles = 2 })
  refused('MaxFaultyOracles = -1', check, { MaxFaultyOracles = -1 })
  refused('MaxFaultyOracles = 0.5', check, { MaxFaultyOracles = 0.5 })
  refused('TransmissionSchedule = all: expected a list', check, { TransmissionSchedule = 'all' })
  refused('TransmissionSchedule = 4: expected a list', check, { TransmissionSchedule = 4 })
  refused('TransmissionSchedule[2] = 32: expected 0 to 31', check, { TransmissionSchedule = data.array { 1, 32 } })
  refused('TransmissionSchedule[1] = -1: expected 0 to 31', check, { TransmissionSchedule = data.array { -1 } })
  local stages = data.array {}
  for index = 1, 1000 do
    stages[index] = 0
  end
  refused('TransmissionSchedule has 1000 stages', check, { TransmissionSchedule = stages })

  -- Nodes: too many, the same key twice, keys that are none.
  local many = {}
  for index = 1, 32 do
    many[index] = with(nodes[index % 5 + 1])
  end
  refused('there are 32 nodes', check, {}, { nodes = many })
  local fields = { 'EthAddress', 'P2PPeerID', 'OCR2OnchainPublicKey', 'OCR2OffchainPublicKey' }
  for _, field in ipairs(fields) do
    local twice = { nodes[1], nodes[2], nodes[3], with(nodes[4], { [field] = nodes[2][field] }) }
    refused(field .. ' of node 4 is the same as for node 2', check, {}, { nodes = twice })
    local without = { nodes[1], nodes[2], with(nodes[3], { [field] = '' }), nodes[4] }
    refused(field .. ' of node 3', check, {}, { nodes = without })
  end
  refused('DeltaRoundMillis = 9000 must be less than DeltaProgressMillis = 7000; MaxRoundsPerEpoch = 0', check,
    { DeltaRoundMillis = 9000, MaxRoundsPerEpoch = 0 })

  local function with_second(changes)
    return { nodes = { nodes[1], with(nodes[2], changes), nodes[3], nodes[4] } }
  end
  refused('OCR2ConfigPublicKey of node 2', set_config, with_second { OCR2ConfigPublicKey = ('0'):rep(64) })
  refused('low-order point', set_config, with_second { OCR2ConfigPublicKey = '0x01' .. ('0'):rep(62) })
  refused('expected 32 bytes as hex', set_config, with_second { OCR2OffchainPublicKey = 'abc' })
  local aptos = with_second { AptosOnchainPublicKey = ('ab'):rep(32) }
  aptos.nodes[4] = with(nodes[4], { AptosOnchainPublicKey = '0x' .. ('AB'):rep(32) })
  aptos.multichain = true
  refused('AptosOnchainPublicKey of node 4', set_config, aptos)
  refused('duplicate onchain public key', set_config, aptos)
  refused('unknown field maxReportsCount', set_config, { reporting_plugin_config = { maxReportsCount = 1 } })
  refused('maxReportCount = 4294967296: expected an integer from 0 to 4294967295', set_config,
    { reporting_plugin_config = { maxReportCount = 4294967296 } })
  refused('expected an integer', set_config, { reporting_plugin_config = { outcomePruningThreshold = 2 ^ 53 } })
  local endless = with(config, { DeltaStageMillis = 9223372036855 })
  refused('exceeds the maximum duration', set_config, { config = endless })
  refused('nodes accept at most 2000000', set_config, { reporting_plugin_config = ('0'):rep(4000000) })
  refused('shared_secret cannot be used', set_config, { shared_secret = 'ab' })
  refused('ephemeral_key cannot be used', set_config, { ephemeral_key = 'zz' })
end)

local event = 'ConfigSet(uint32 previousConfigBlockNumber, bytes32 configDigest, uint64 configCount, '
  .. 'address[] signers, address[] transmitters, uint8 f, bytes onchainConfig, uint64 offchainConfigVersion, '
  .. 'bytes offchainConfig)'
local topic = '0x1591690b8638f5fb2dbec82ac741805ac5da8b45dc5263f4875b0496fdce4e05'
local function on_chain(c)
  return eth.decode_event {
    event, topics = { topic },
    data = eth.encode_arguments {
      types = { 'uint32', 'bytes32', 'uint64', 'address[]', 'address[]', 'uint8', 'bytes', 'uint64', 'bytes' },
      values = { 0, topic, 1, c.signers, c.transmitters, c.f, c.onchain_config, c.offchain_config_version,
        c.offchain_config },
    },
  }
end
local function differs(ours, theirs)
  return table.concat(ocr3.difference(ours, on_chain(theirs)), ' ')
end

test('what is on chain otherwise is named', function()
  local ours = set_config()
  assert(differs(ours, ours) == '')
  local other_secret = set_config { shared_secret = crypto.sha256('x'):sub(1, 32) }
  assert(differs(ours, other_secret) == 'SharedSecretEncryptions')
  assert(differs(ours, set_config { config = with(config, { DeltaRoundMillis = 1999, TransmissionSchedule = 'auto' }) })
    == 'DeltaRoundMillis TransmissionSchedule')
  local patient = { max_duration_initialization = '3s', config = with(config, { MaxFaultyOracles = 0 }) }
  assert(differs(ours, set_config(patient))
    == 'f MaxDurationInitialization')
  assert(differs(ours, set_config { nodes = { nodes[1], nodes[2], nodes[3], nodes[4] } })
    == 'signers transmitters OCR2OffchainPublicKey P2PPeerID SharedSecretEncryptions')
  for _, cut_off in ipairs { '0x9803', '0xca0102ff' } do
    assert(differs(ours, with(ours, { offchain_config = cut_off })) == 'offchainConfig')
  end
  assert(differs(ours, with(ours, { offchain_config = ours.offchain_config .. '980301' })) == 'field 51')
end)

test('a seed makes the same secrets again for the same contract, and they stay secrets', function()
  local list = fs.temp() .. '/seed'
  fs.write(list, 'correct-horse-battery\nanother-horse-battery')
  local seeds = fs.rows { list, keep = { ['seed *'] = '/*/-' } }
  local contract = '0x71101637b08264dB5102fCe89d9090b2233bb57C'
  local function calldata(seed, chain_id, address)
    local secrets = ocr3.secrets { seed = seed, chain_id = chain_id, contract = address }
    return set_config(secrets).calldata, secrets
  end
  local first, secrets = calldata(seeds[1][1], 1337, contract)
  test.equal(calldata(seeds[1][1], '1337', contract:lower()), first)
  for _, other in ipairs {
    calldata(seeds[2][1], 1337, contract), calldata(seeds[1][1], 1338, contract),
    calldata(seeds[1][1], 1337, '0x' .. ('0'):rep(40)), set_config().calldata,
  } do
    assert(other ~= first)
  end
  assert(secrets.ephemeral_key:find '^rbsecret%-' and secrets.shared_secret:find '^rbsecret%-')
end)
