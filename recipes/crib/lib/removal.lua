-- Removing a cluster: what its transmitters have on the chain is lost with the keys in its namespace. What cannot be
-- looked at, a chain that was stopped or nodes that are gone, does not keep it from being removed.

local balances = require 'balances'
local eth = require 'eth'
local kubernetes_nodes = require 'kubernetes_nodes'
local namespaces = require 'namespaces'
local nodes = require 'nodes'
local tolerant = require 'tolerant'

local removal = {}

local function refuse(sentence, ...)
  fail { sentence:format(...), hint = 'to choose another name, run: runbook resume @last -p '
    .. 'new_namespace=ANOTHER', exit = 2 }
end

local function check_name(p, name)
  local problem = namespaces.problem(p, name)
  if name == p.namespace then
    refuse('%s cannot also be the new namespace: AWS resources left over from the old cluster would conflict with the '
      .. 'new cluster', name)
  elseif #name > 63 or not name:find '^[a-z0-9][a-z0-9-]*$' or name:find '-$' then
    refuse('%s is not a valid namespace name: use at most 63 lowercase letters, digits and hyphens', name)
  elseif problem then
    refuse('%s', problem)
  end
end

--- Looks in a step whether the old namespace can be removed and the new one made: afterwards it is too late.
--- @param p table parameters namespace, new_namespace, any_namespace
--- @param to table of deployment.at: what is removed
--- @param options? table is_free = true: refuses a namespace in which nodes run
--- @return string the new namespace, as it stays in this run
function removal.check(p, to, options)
  return step('check the new namespace', function()
    local name = p.new_namespace
    check_name(p, name)
    local there = to.cluster:get('namespace/' .. name)
    if there and there.status and there.status.phase == 'Terminating' then
      refuse('the namespace %s is being deleted', name)
    elseif there and options and options.is_free
      and #kubernetes_nodes.workloads(to.cluster:in_namespace(name)) > 0 then
      refuse('a cluster is already running in the namespace %s', name)
    end
    for _, verb in ipairs { 'delete', 'create' } do
      if not to.cluster:can_i(verb, 'namespaces') then
        fail {
          ('this user has no permission to %s namespaces in the cluster'):format(verb),
          hint = 'switch to credentials with that permission, then runbook resume',
          exit = 40,
        }
      end
    end
    return name
  end)
end

--- Reads the balances of the accounts that have sent a refund again. For the body of a step.
local function balances_after(p, shown, refunds)
  local left = {}
  for address, balance in pairs(shown) do
    left[address] = balance
  end
  for _, refund in ipairs(refunds) do
    left[refund.from] = eth.balance({ refund.from, url = p.rpc_url, chain_id = p.chain_id }):format 'ether' .. ' ether'
  end
  return left
end

--- Whether the nodes were deleted with their namespace, and so cannot send refunds. For the body of a step.
local function are_nodes_gone(p, to)
  local is_gone = not p.node_list and not to.cluster:get('namespace/' .. p.namespace)
  if is_gone then
    log(('the namespace %s does not exist, so its nodes cannot return any remaining funds'):format(p.namespace))
  end
  return is_gone
end

local function approval_text(p)
  if p.return_to then
    return ("This permanently deletes the namespace %s, with the nodes' keys. Their "
      .. 'native coins are first sent to %s.'):format(p.namespace, p.return_to)
  end
  return ("This permanently deletes the namespace %s, with the nodes' keys. The balances below will "
    .. 'be lost. To recover them first, run `runbook resume -p return_to=ADDRESS`.'):format(p.namespace)
end

--- Removes the cluster, once somebody who saw the balances says so, and makes another namespace. Steps.
--- @param p table parameters namespace, rpc_url, chain_id, node_list, return_to
--- @param to table of deployment.at: what is removed
--- @param new_namespace string of removal.check
--- @return table what was lost, by address
function removal.of(p, to, new_namespace)
  local lost = step('read remaining balances', function()
    local unknown = {}
    local list = tolerant(unknown, 'the nodes', function()
      return nodes.read(p, to.cluster)
    end)
    return { balances = balances.look(p, list or {}, unknown), unknown = unknown }
  end)
  gate('remove the cluster', { text = approval_text(p), show = lost })
  local left = lost.balances
  if p.return_to then
    local coins = step('calculate refunds', function()
      return are_nodes_gone(p, to) and {} or balances.sendable(p, nodes.read(p, to.cluster))
    end)
    step('send refunds', { on_replay = 'repeat' }, function()
      if coins[1] and not are_nodes_gone(p, to) then
        balances.send(p, nodes.read(p, to.cluster), coins)
      end
    end)
    wait_until('wait for the refunds', { timeout = '10m' }, function()
      return balances.have_left(p, coins) or are_nodes_gone(p, to)
    end)
    left = step('read the balances after the refunds', function()
      return balances_after(p, lost.balances, coins)
    end)
  end
  step('purge', { on_replay = 'repeat' }, function()
    if not to.cluster:get('namespace/' .. p.namespace) then -- CRIB's pipeline would fail
      return log(('nothing to purge: the namespace %s does not exist'):format(p.namespace))
    end
    return to.project:purge()
  end)
  step('delete the namespace', function()
    return to.cluster:delete { 'namespace/' .. p.namespace, timeout = '15m' } -- where purging does not, and waits
  end)
  step('create the new namespace', function()
    return to.cluster:create_namespace(new_namespace)
  end)
  return left
end

return removal
