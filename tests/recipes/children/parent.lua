-- Calls shipped recipes of two projects, each of which has its own lib/parameters.lua, and one of them with two keys.

local p = recipe {
  summary = 'Deploy the CRIB contracts from two accounts, and compile the CoopHive contracts in between',
  params = { first_key = param.secret { env = 'FIRST_KEY' }, second_key = param.secret { env = 'SECOND_KEY' } },
}

local function deploy(name, key)
  return run_recipe('crib/01_deploy_contracts', {
    namespace = 'crib-' .. name, key = key, artefacts = name, chain_id = 31337, node_list = 'nodes.txt',
    ocr3_bytecode_file = 'tests/support/contracts/artifacts/OCR3Capability.bin',
    forwarder_bytecode_file = 'tests/support/contracts/artifacts/KeystoneForwarder.bin',
  }, { name = name })
end

local first = deploy('first', p.first_key)
local hive = run_recipe('coophive/contracts', { coophive = 'coophive' })
local second = deploy('second', p.second_key)
output { first = first.ocr3_contract, second = second.ocr3_contract, compiled = hive.compiled }
