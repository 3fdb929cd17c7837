-- A cluster from nothing to reports on the chain.
local test = require 'test'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

--- A namespace in which nothing is yet.
local function up_test(name, work)
  crib.test(name, function(at)
    local answers, pods = pods_of.new()
    at.calls = answers
    at.env.DEVSPACE_NAMESPACE = 'crib-a'
    pods_of.settings(at.env)
    work(at, pods)
  end)
end

local function up(at, era, dons)
  return at:run('up', {
    context = 'x', node_list = 'nodes.txt', at = '2130-01-31T12:00:00Z', report_timeout = '1s', era = era, dons = dons,
  }, 1)
end

up_test('a cluster is brought up in one run, which waits for a report that somebody takes', function(at)
  local run = up(at)
  crib.says(run, 'no report has reached the forwarder ' .. crib.created(1))
  test.equal(at:sent(), crib.FIRST_RUN + 2) -- the forwarder knows who signs, and there is a contract that takes reports
  local names = at:job_names(5)
  assert(names:find '^Keystone, ' and require('json').encode(at:jobs(5)):find(crib.created(2), 1, true), names)
  at:report_to(crib.OTHER)
  crib.says(at:resume(run, {}, 1), 'rejected the report')
  at:report_to(crib.created(2))
  test.equal(at:resume(run).outputs.first_report.receiver, crib.created(2))
end)

up_test('nodes that use another chain than the contracts are on are named', function(at)
  at:use_nodes(at.keys, { { balance = 0 }, { balance = 0 }, { balance = 0 }, { balance = 0 }, { balance = 0 } })
  crib.says(up(at), 'uses a different chain than rpc_url')
end)

up_test('what keeps nodes from each other is named before there are contracts', function(at, pods)
  pods.offers_p2p = false
  crib.says(up(at), 'the Service app-node-1 does not expose port 6690')
  crib.says(up(at, 'late', { crib.workflow_don(5) }), 'the Service app-node-1 does not expose port 6691')
  pods.create = 'create_deployments app'
  crib.says(at:run('up', { context = 'x', node_list = 'nodes.txt' }, 2), 'never reads $CRIB_CLUSTER_OVERRIDES')
  test.equal({ at:sent(), #pods.deploys }, { 0, 2 })
end)
