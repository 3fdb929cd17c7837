-- Three nodes in containers, which know each other and no stranger.
local fs = require 'fs'
local test = require 'test'
local teranode = require 'for_tests'

local function settings_of(run, name)
  local found, text = {}, fs.read(('%s/teranode/three/%s/settings.env'):format(run.folder, name))
  for key, value in text:gmatch "([%w_]+)='([^']*)'" do
    found[key] = value
  end
  return found
end

test('thirty services come up, and all have the block of the first, through crashes', function()
  local docker = teranode.docker()
  local run = test.run('../three_nodes.lua', teranode.options(docker))
  test.equal({ run.status, docker.state().height, #docker.state().up['teranode-three'] }, { 'ok', 1, 30 })
end)

test('one of three is removed, and the others run on, through crashes', function()
  local docker = teranode.docker()
  local run = test.run('../three_nodes.lua', teranode.options(docker))
  local removed = test.run('../clean.lua', {
    after = run, params = { node = 'node2' }, answers = { ['remove the nodes'] = true },
  })
  test.equal({ removed.status, #docker.state().up['teranode-three'] }, { 'ok', 20 })
  test.equal({ fs.exists(run.folder .. '/teranode/three/node2'), fs.exists(run.folder .. '/teranode/three/node3') },
    { false, true })
  test.equal(test.run('../clean.lua', { after = removed, answers = { ['remove the nodes'] = true } }).status, 'ok')
  test.equal({ docker.state().up, fs.exists(run.folder .. '/teranode/three') }, { {}, false })
end)

test('each node is told where the others are, and where they fetch its blocks', function()
  local run = test.run('../three_nodes.lua', teranode.options(teranode.docker()))
  local first, second = settings_of(run, 'node1'), settings_of(run, 'node2')
  assert(second.p2p_static_peers:find('/dns4/node1-peer/tcp/9905/p2p/' .. first.p2p_peer_id, 1, true))
  assert(not second.p2p_static_peers:find(second.p2p_peer_id, 1, true))
  test.equal(first.asset_httpPublicAddress, 'http://node1-asset:8090/api/v1')
  test.equal({ #first.p2p_private_key, first.p2p_bootstrap_peers }, { 128, first.p2p_static_peers })
  test.equal(first.p2p_advertise_addresses, '/dns4/node1-peer/tcp/9905')
end)
