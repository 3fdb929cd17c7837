-- How nodes know each other: ids as libp2p makes them.
local peers = require 'peers'
local settings = require 'settings'
local test = require 'test'

test('an id follows from the public key', function()
  test.equal(peers.id 'd75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a',
    '12D3KooWQK1wnefoLrcVHbbnf5tLzbopUd3K3bFAoJpA7YJgL5pV')
end)

test('a node announces its own address, and dials the others', function()
  local values = peers.settings({ private = 'p', id = 'a' }, {
    { host = 'node1-peer', port = 9905, id = 'a' },
    { host = 'node2-peer', port = 9905, id = 'b' }, { host = '127.0.0.1', port = 9906, id = 'c' },
  })
  local others = '/dns4/node2-peer/tcp/9905/p2p/b | /ip4/127.0.0.1/tcp/9906/p2p/c'
  test.equal({ values.p2p_advertise_addresses, values.p2p_static_peers, values.p2p_bootstrap_peers },
    { '/dns4/node1-peer/tcp/9905', others, others })
end)

test('a single node gets no empty list of bootstrap peers, which would select public servers', function()
  local values = peers.settings({ id = 'a' }, { { host = 'peer', port = 9905, id = 'a' } })
  test.equal({ values.p2p_bootstrap_peers == nil, settings.of('regtest').p2p_bootstrap_peers }, { true, 'none' })
end)
