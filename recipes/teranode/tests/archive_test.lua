-- Which nodes run the archive services, blockpersister and utxopersister.
local fs = require 'fs'
local machine = require 'processes_for_tests'
local teranode = require 'for_tests'
local test = require 'test'

--- Returns the options of test.run for `binary`.
local function options(its, params)
  params = params or {}
  params.from = 'program'
  local files = teranode.templates()
  files['program/teranode.run'], files['program/teranode-cli'], files['program/settings.conf'] = '', '', ''
  return { params = params, calls = { its }, files = files }
end

test('a public node archives blocks only on request, and keeps that choice', function()
  local its, height = machine(), 0
  its['jsonrpc.call'] = function(call)
    height = height + 1
    return teranode.rpc(call, height)
  end
  local run = test.run('../binary.lua', options(its, { network = 'testnet' }))
  local function archive()
    local script = fs.read(run.folder .. '/teranode/testnet/start/teranode')
    local settings = fs.read(run.folder .. '/teranode/testnet/settings.env')
    return { select(2, script:gsub('persister=1', '')), settings:match "pruner_block_trigger='(%w+)'" }
  end
  test.equal(archive(), { 0, 'OnBlockMined' })
  for _, case in ipairs { { true, { 2 } }, { nil, { 2 } }, { false, { 0, 'OnBlockMined' } } } do
    local params = { from = 'program', network = 'testnet', archive = case[1] }
    test.equal({ test.run('../binary.lua', { after = run, params = params }).status, archive() }, { 'ok', case[2] })
  end
end)

test('a private node runs utxopersister only on request, with a note, and keeps it', function()
  local function runs_it(run)
    local has_note = table.concat(run.log):find 'unknown magic' ~= nil
    local script = fs.read(run.folder .. '/teranode/regtest/start/teranode')
    test.equal({ run.status, script:match 'blockpersister', script:find 'utxopersister' ~= nil },
      { 'ok', 'blockpersister', has_note })
    return has_note
  end
  local run = test.run('../binary.lua', options(machine()))
  test.equal(runs_it(run), false)
  assert(runs_it(test.run('../binary.lua', { after = run, params = { from = 'program', archive = true } })))
  assert(runs_it(test.run('../binary.lua', { after = run, params = { from = 'program' } })))
  local given = options(machine())
  given.files['teranode.yaml'] = 'services: { utxopersister: { settings: { utxoPersister_buffer_size: 8KB } } }'
  assert(runs_it(test.run('../binary.lua', given)))
end)
