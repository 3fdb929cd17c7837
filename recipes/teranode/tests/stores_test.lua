-- A later run without the addresses of a local node's stores.
local fs = require 'fs'
local machine = require 'processes_for_tests'
local teranode = require 'for_tests'
local test = require 'test'

local STORE = 'postgres://teranode:correct-horse@db.test:5432/teranode'

local function expect_kept_store(recipe, options, directory)
  for path in pairs(options.files) do
    if path:find 'check_dependency' then
      options.files[path] = 'true'
    end
  end
  options.params.utxostore = STORE
  local run = test.run(recipe, options)
  options.params.utxostore = nil
  local file = ('%s/teranode/%s/settings.env'):format(run.folder, directory)
  local function again()
    run = test.run(recipe, { after = run, params = options.params })
    assert(run.status == 'ok', run.error and run.error.message)
    return fs.read(file)
  end
  local before = fs.read(file)
  assert(before:find(STORE, 1, true))
  test.equal(again(), before)
  local logged = table.concat(run.log)
  assert(logged:find 'UTXOSTORE is not set' and not logged:find 'BLOCKCHAIN_STORE', logged)

  fs.write(file, (before:gsub('\nutxostore=[^\n]*', '')))
  assert(not again():find(STORE, 1, true))
end

test('a process keeps its store until the line is deleted', function()
  local files = teranode.templates()
  files['program/teranode.run'], files['program/teranode-cli'], files['program/settings.conf'] = '', '', ''
  expect_kept_store('../binary.lua', { params = { from = 'program' }, calls = { machine() }, files = files }, 'regtest')
end)

test('containers keep their store until the line is deleted', function()
  expect_kept_store('../single_node.lua', teranode.options(teranode.docker(), {}), 'single-regtest')
end)
