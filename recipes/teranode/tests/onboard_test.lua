-- The training: through all of it, as somebody who answers its question.
local fs = require 'fs'
local test = require 'test'
local teranode = require 'for_tests'

--- @param answer string what the next block shall say
local function options(docker, answer)
  local all = teranode.options(docker)
  all.answers = { ['approve insufficient resources'] = true, ['choose the coinbase text'] = { text = answer } }
  return all
end

test('the second block says what somebody has chosen, through crashes', function()
  local docker = teranode.docker()
  local run = test.run('../onboard.lua', options(docker, 'ada was here'))
  test.equal({ run.status, docker.state().height, docker.state().says[3] }, { 'ok', 3, '/ada was here/' })
  local told = table.concat(run.log, '\n')
  for _, words in ipairs {
    'blockassembly puts transactions into subtrees', 'http://127.0.0.1:8090/viewer/block/?hash=of 2',
    'Block 3 contains "/ada was here/"',
  } do
    assert(told:find(words, 1, true), told)
  end
end)

test('other settings of yours stay', function()
  local docker = teranode.docker()
  local run = test.run('../single_node.lua', teranode.options(docker))
  local path = run.folder .. '/teranode/single-regtest/local.env'
  fs.write(path, "logLevel='DEBUG'\ncoinbase_arbitrary_text='/old/'\n")
  local answers = options(docker, '/new/').answers
  test.equal(test.run('../onboard.lua', { after = run, answers = answers }).status, 'ok')
  test.equal(fs.read(path), "logLevel='DEBUG'\ncoinbase_arbitrary_text='/new/'\n")
end)

test('a text that no file of settings can hold is refused', function()
  local run = test.run('../onboard.lua', options(teranode.docker(), "ada's"))
  test.equal(run.error.message, "the text must be one line of at most 40 characters, without single quotes")
end)
