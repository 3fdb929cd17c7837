-- The commands of README.md, as they are written there.
local fs = require 'fs'
local test = require 'test'
local yaml = require 'yaml'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

--- The commands of a block: { recipe, params }.
local function commands_of(block)
  local found = {}
  for line in (block:gsub('\\\n%s*', '')):gmatch '[^\n]+' do
    local recipe, options = line:match '^runbook run recipes/crib/(%S+)([^#]*)'
    local params = {}
    for file in (options or ''):gmatch '%-P (%S+)' do
      if file ~= '../crib/.env' then -- CRIB's own file
        params = yaml.decode(fs.read(file))
      end
    end
    for name, value in (options or ''):gmatch '%-p ([%w_]+)=(%S+)' do
      params[name] = value
    end
    found[#found + 1] = recipe and { recipe = recipe, params = params } or nil
  end
  return found
end

--- What this machine has instead of a cluster.
local function more_for(recipe)
  local takes_nodes = fs.read(('recipes/crib/%s.lua'):format(recipe)):find("'node_list'", 1, true)
  return { node_list = takes_nodes and 'nodes.txt' or nil, outpath = recipe == '03_gen_crib' and 'out' or nil }
end

--- A cluster on which nothing is yet, and the files that a block names.
local function begin(at, block)
  local is_late = block:find('crib/provision', 1, true)
  at:rpc 'anvil_reset'
  at:move()
  at.files = { ['ocr_config.json'] = at.files['ocr_config.json'], ['out/devspace.yaml'] = '' }
  for name, of_late in pairs {
    OCR3Capability = 'MultichainOCR3Capability', KeystoneForwarder = 'VersionedKeystoneForwarder',
    CapabilitiesRegistry = 'CapabilitiesRegistry', VerifierProxy = 'VerifierProxy', Verifier = 'Verifier',
  } do
    at.files[name .. '.bin'] = fs.read(('%s/%s.bin'):format(crib.BYTECODE, is_late and of_late or name))
  end
  at:use_nodes(is_late and crib.two_dons() or crib.read 'PublicKeys.json')
  at.calls = pods_of.new { namespaces = { 'crib-a' } }
end

crib.test('the commands of the README can be typed one after the other', function(at)
  at.env.DEVSPACE_NAMESPACE = 'crib-a'
  pods_of.settings(at.env)
  local typed = 0
  for block in fs.read('recipes/crib/README.md'):gmatch '```sh\n(.-)```' do
    local commands = commands_of(block)
    if #commands > 0 then
      begin(at, block)
    end
    for _, command in ipairs(commands) do
      local is_asked = command.recipe == 'purge' or command.recipe == 'fresh'
      for name, value in pairs(more_for(command.recipe)) do
        command.params[name] = value
      end
      at:run(command.recipe, command.params, is_asked and 10 or 0)
      typed = typed + 1
    end
  end
  test.equal(typed, 17)
end)
