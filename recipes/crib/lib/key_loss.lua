-- Asks before a deployment destroys funded keys. A node's keys are in its database, which by default has no volume.

local crypto = require 'crypto'
local data = require 'data'
local json = require 'json'
local kubernetes_nodes = require 'kubernetes_nodes'
local layers = require 'override_layers'
local nodes = require 'nodes'

local key_loss = {
  --- An annotation of the namespace: the checksum of the database values of a deployment that has not finished.
  PENDING = 'crib.runbook/pending-database-values',
}

--- The helm values that the chart puts into the pod template of a database.
local DATABASE_VALUES = { 'db', 'labels', 'podAnnotations', 'nodeSelector', 'affinity', 'tolerations' }

local function database_checksum(text)
  local values, selected = layers.values(text), {}
  for _, name in ipairs(DATABASE_VALUES) do
    selected[name] = values[name]
  end
  for name, node in pairs(layers.map_at(values, 'chainlink', 'nodes')) do
    selected['node ' .. name] = layers.map_at(node).db
  end
  return crypto.sha256(json.encode(selected))
end

--- After an unfinished deployment, the databases may have its values or the previous ones.
local function changes_databases(before, text)
  local wanted, pending = database_checksum(text), before.pending_databases
  if pending and (pending ~= wanted or not next(before.settings)) then -- without settings, it was the first one
    return pending ~= wanted
  end
  return database_checksum(before.overrides) ~= wanted
end

--- @return table<string, boolean> listed by node name; false for a node that the file sets to null
--- @return boolean replaces_defaults whether the file removes the nodes of devspace.yaml
local function listed_nodes(text)
  local listed, replaces_defaults = {}, false
  local chainlink = layers.map_at(layers.values(text), 'chainlink')
  for key, value in pairs(chainlink) do
    replaces_defaults = replaces_defaults or key == 'nodes' and data.is_null(value)
  end
  for name, node in pairs(layers.map_at(chainlink, 'nodes')) do
    listed[name] = not data.is_null(node)
    replaces_defaults = replaces_defaults or layers.is_don_node(name)
  end
  return listed, replaces_defaults
end

local function is_default_node(project, name)
  local app = layers.map_at(project:print().config, 'deployments', 'app')
  return layers.map_at(app, 'helm', 'values', 'chainlink', 'nodes')[name] ~= nil
end

--- Returns a function that tells whether the new overrides remove a running node.
local function removal_test(project, old_text, new_text)
  local was_listed, were_defaults_replaced = listed_nodes(old_text)
  local listed, replaces_defaults = listed_nodes(new_text)
  return function(name)
    if listed[name] ~= nil then
      return not listed[name]
    elseif was_listed[name] or layers.is_don_node(name) then
      return replaces_defaults or not is_default_node(project, name)
    end
    return replaces_defaults and not were_defaults_replaced
  end
end

--- @return table<string, string> reasons by the name of each node that would lose its keys
local function affected_nodes(to, before, text)
  local is_removed = removal_test(to.project, before.overrides, text)
  local replaces_databases = changes_databases(before, text)
  local reasons = {}
  for _, workload in ipairs(kubernetes_nodes.workloads(to.cluster)) do
    if before.nodes[workload.object] then -- a node that this deployment has created has no funds yet
      if is_removed(workload.instance) then
        reasons[workload.instance] = 'the node is removed'
      elseif replaces_databases then
        reasons[workload.instance] = 'its database gets other values'
      end
    end
  end
  return reasons
end

local function add_funded_keys(lines, node, label)
  for _, key in ipairs(nodes.api(node):eth_keys { timeout = '10s' }) do
    if not key.balance or key.balance > 0 then
      local balance = key.balance and key.balance:format 'ether' .. ' ether' or 'an unknown balance'
      table.insert(lines, ('%s: %s has %s'):format(label, key.address, balance))
    end
  end
end

--- Returns the result of `read`, or adds a line. The error is only logged: its text varies, which voids approvals.
local function try_read(lines, label, read)
  local is_read, result = pcall(read)
  if is_read then
    return result
  end
  log(type(result) == 'table' and result.message or tostring(result))
  table.insert(lines, label .. ': the balances cannot be read')
end

--- @return string[] lines one for each key that has funds, and for each node that cannot be inspected
local function funds_at_risk(to, reasons)
  local lines = {}
  local list = try_read(lines, 'all nodes', function()
    return kubernetes_nodes.read(to.cluster, to.namespace)
  end)
  for _, node in ipairs(list or {}) do
    if reasons[node.name] then
      local label = ('%s (%s)'):format(node.name, reasons[node.name])
      try_read(lines, label, function()
        add_funded_keys(lines, node, label)
      end)
    end
  end
  return lines
end

local function keys_at_risk(to, before, text)
  local reasons = next(before.nodes) and affected_nodes(to, before, text) or {}
  return next(reasons) and funds_at_risk(to, reasons) or {}
end

--- Waits for approval if the overrides would destroy keys that may have funds. For the body of a step.
--- @param to table the result of deployment.at
--- @param before table the result of deployment.look
--- @param text? string the overrides to deploy
function key_loss.confirm(to, before, text)
  local lines = keys_at_risk(to, before, text)
  if #lines > 0 then
    gate('discard node keys', {
      text = 'This deployment removes nodes or replaces their database pods. Unless the databases have volumes, the '
        .. 'keys and their funds are lost. To keep them, correct the overrides file and resume, or cancel the run.',
      show = { keys = lines },
    })
  end
end

--- Calls `deploy`. Until it succeeds, the namespace records new database values, which helm may have applied.
--- @param to table the result of deployment.at
--- @param before table the result of deployment.look
--- @param text? string the overrides to deploy
--- @param deploy fun(): table
--- @return table result of `deploy`
function key_loss.track(to, before, text, deploy)
  local function annotate(value)
    to.cluster:annotate { 'namespace/' .. to.namespace, { [key_loss.PENDING] = value }, overwrite = true }
  end
  if changes_databases(before, text) then
    if not before.created then
      to.cluster:create_namespace(to.namespace)
    end
    annotate(database_checksum(text))
  end
  local result = deploy()
  annotate(false)
  return result
end

return key_loss
