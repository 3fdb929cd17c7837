-- Job specs are what the original tools render from the same keys, and have ids of their own.
local fs, test = require 'fs', require 'test'
local crib = require 'for_tests'
local jobspecs = require 'jobspecs'

local given = setup(function()
  return crib.read 'rendering.json'
end)
local chain_id, contract = given.chain_id, given.contract

local TEMPLATES = recipe_folder() .. '/../templates/'

--- Renders an oracle job, and checks that each value is in its field.
--- @return string
local function oracle_job(template, bootstrap_keys, keys, port)
  local text = jobspecs.oracle {
    template = template, chain_id = chain_id, contract = contract, keys = keys,
    bootstrapper = jobspecs.bootstrapper {
      peer_id = bootstrap_keys.P2PPeerID, host = given.bootstrap_host, port = port,
    },
  }
  local job = require('toml').decode(text)
  test.equal({ job.contractID, job.relayConfig.chainID }, { contract, tostring(chain_id) })
  test.equal({ job.transmitterID, job.ocrKeyBundleID }, { keys.EthAddress, keys.OCR2BundleID })
  test.equal(job.p2pv2Bootstrappers, { bootstrap_keys.P2PPeerID .. '@' .. given.bootstrap_host .. ':6690' })
  return text
end

--- Compares those of June 2024.
--- @param folder string of the templates
--- @return string the job of the bootstrap node
local function check_seed(folder)
  local templates = jobspecs.templates(folder)
  local nodes = crib.read 'PublicKeys.json'
  for index = 2, 5 do
    crib.expect_text('seed_oracle_' .. index, oracle_job(templates.oracle, nodes[1], nodes[index]))
  end
  local bootstrap = jobspecs.bootstrap {
    template = templates.bootstrap, chain_id = tostring(chain_id), contract = contract,
  }
  crib.expect_text('seed_bootstrap', bootstrap)
  local workflow = jobspecs.workflow {
    template = templates.workflow, owner = contract, feeds = { '0x01' }, write_target = 'write@1.0.0',
    address = contract,
  }
  assert(workflow:find('\nworkflowId = "' .. ('%x'):rep(64) .. '"\n'), workflow)
  assert(workflow:find('\nworkflowOwner = "' .. contract:sub(3):lower() .. '"', 1, true), workflow)
  return bootstrap
end

test('job specs of June 2024 are those of the original tools', function()
  check_seed(TEMPLATES .. 'seed')
end)

test('job specs are the same whichever program saved their templates', function()
  local text = fs.read(TEMPLATES .. 'seed/oracle.toml')
  for _, saved in ipairs { '\239\187\191' .. text:gsub('\n', '\r\n'), (text:gsub('\n$', '')) } do
    local folder = fs.temp()
    fs.copy(TEMPLATES .. 'seed', folder .. '/seed')
    fs.write(folder .. '/seed/oracle.toml', saved)
    check_seed(folder .. '/seed')
  end
end)

test('job specs of the late era are those of the original tools', function()
  local templates = jobspecs.templates(TEMPLATES .. 'late')
  local keys = crib.read 'node_sets.json'.Workflow.NodeKeys
  crib.expect_text('late_bootstrap',
    jobspecs.bootstrap { template = templates.bootstrap, chain_id = chain_id, contract = contract })
  crib.expect_text('late_oracle', oracle_job(templates.oracle, keys[1], keys[2], 6690))
end)

test('job specs of October 2024 sign on several chains', function()
  local templates = jobspecs.templates(TEMPLATES .. 'multichain')
  local keys = crib.read 'node_sets.json'.Workflow.NodeKeys
  local oracle = jobspecs.oracle {
    template = templates.oracle, chain_id = 1337, contract = contract, keys = keys[2], bootstrapper = 'peer@host:6690',
  }
  assert(oracle:find('name = "Keystone"\n', 1, true) and oracle:find('[\n  "peer@host:6690",\n]', 1, true))
  assert(oracle:match "strategyName = 'multi%-chain'\n.*" == table.concat({
    "strategyName = 'multi-chain'", '[onchainSigningStrategy.config]', ('evm = "%s"'):format(keys[2].OCR2BundleID),
    ('aptos = "%s"'):format(keys[2].AptosBundleID),
  }, '\n'))
  local bootstrap = jobspecs.bootstrap { template = templates.bootstrap, chain_id = 1337, contract = contract }
  assert(bootstrap:match 'chainID.*' == 'chainID = "1337"\nproviderType = "ocr3-capability"')
end)

test('a workflow is rendered', function()
  local text = jobspecs.workflow {
    template = jobspecs.templates(TEMPLATES .. 'late').workflow, owner = '0x1234567890abcdef1234567890abcdef12345678',
    feeds = { '0x00' .. ('1'):rep(62), '0x00' .. ('2'):rep(62) }, write_target = 'write_geth-testnet@1.0.0',
    address = contract,
  }
  local toml = require('toml').decode(text)
  assert(toml.name == 'keystone_workflow' and toml.workflowOwner == '0x1234567890abcdef1234567890abcdef12345678')
  local yaml = require('yaml').decode(toml.workflow)
  assert(yaml.triggers[1].config.feedIds[2] == '0x00' .. ('2'):rep(62))
  local consensus = yaml.consensus[1]
  assert(consensus.config.aggregation_config.feeds['0x00' .. ('1'):rep(62)].heartbeat == 1800)
  assert(consensus.inputs.observations[1] == '$(trigger.outputs)' and consensus.config.report_id == '0001')
  assert(yaml.targets[1].id == 'write_geth-testnet@1.0.0' and yaml.targets[1].config.address == contract)
end)

test('a job has the same id for the same text on the same node in the same role', function()
  local text = check_seed(TEMPLATES .. 'seed')
  local function id(changes)
    return jobspecs.external_job_id {
      peer_id = changes.peer_id or 'p1', role = changes.role or 'bootstrap', text = changes.text or text,
    }
  end
  assert(id {} == id {} and id {}:match '^%x+%-%x+%-5%x+%-[89ab]%x+%-%x+$')
  for _, changes in ipairs { { peer_id = 'p2' }, { role = 'oracle' }, { text = text .. ' ' } } do
    assert(id {} ~= id(changes))
  end
  local posted = jobspecs.posted(text, id {})
  assert(posted:gsub('externalJobID = "[^"]*"\n', '') == text)
  test.equal(jobspecs.posted('name = "a"\n[b]\nname = "c"', 'x'), 'name = "a"\nexternalJobID = "x"\n[b]\nname = "c"')
  assert(posted:find('\nname = "Keystone boot"\nexternalJobID = "' .. id {} .. '"\ncontractID', 1, true), posted)
end)

test('templates that make no job are refused', function()
  crib.refused('no line that begins with "name ="', jobspecs.posted, 'type = "x"\nsurname = "y"', 'an id')
  crib.refused('{{ nobody }}, which has no value', jobspecs.render, 'a = "{{ nobody }}"', {})
  -- Of each name the first in a line; what has other blanks is no place.
  assert(jobspecs.render('{{ a }}{{ b }}{{ a }}\n{{ a }}{{a}}\n', { a = 1, b = '%1' }) == '1%1{{ a }}\n1{{a}}')
end)
