-- Whether nodes can talk to each other in Kubernetes: a Service has to offer the port at which the others look for a
-- node, and no network policy may be in the way. Computes without looking at anything.

local reachability = {}

local function includes(labels, wanted)
  for name, value in pairs(wanted or {}) do
    if (labels or {})[name] ~= value then
      return false
    end
  end
  return true
end

local CHECKS = {
  In = function(value, values)
    return values[value or false] == true
  end,
  NotIn = function(value, values)
    return values[value or false] == nil
  end,
  Exists = function(value)
    return value ~= nil
  end,
  DoesNotExist = function(value)
    return value == nil
  end,
}

--- Whether a selector of Kubernetes takes these labels.
local function selects(selector, labels)
  for _, expression in ipairs(selector.matchExpressions or {}) do
    local values = {}
    for _, value in ipairs(expression.values or {}) do
      values[value] = true
    end
    if not CHECKS[expression.operator]((labels or {})[expression.key], values) then
      return false
    end
  end
  return includes(labels, selector.matchLabels)
end

--- Whether one of a policy's peers may be a pod with these labels in the same namespace: a block of addresses may have
--- it.
local function has_peer(peers, labels, namespace_labels)
  if not peers or #peers == 0 then
    return true
  end
  for _, peer in ipairs(peers) do
    if peer.ipBlock then
      return true
    elseif (not peer.namespaceSelector or selects(peer.namespaceSelector, namespace_labels))
      and selects(peer.podSelector or {}, labels) then
      return true
    end
  end
  return false
end

local function has_port(ports, port)
  if not ports or #ports == 0 then
    return true
  end
  for _, allowed in ipairs(ports) do
    local first = tonumber(tostring(allowed.port))
    local last = tonumber(tostring(allowed.endPort or allowed.port))
    if (allowed.protocol or 'TCP') == 'TCP' and (not first or (first <= port and port <= last)) then
      return true
    end
  end
  return false
end

local DIRECTIONS = {
  Ingress = { rules = 'ingress', peers = 'from' },
  Egress = { rules = 'egress', peers = 'to' },
}

local function applies(policy, direction)
  for _, type in ipairs(policy.spec.policyTypes or { 'Ingress', policy.spec.egress and 'Egress' or nil }) do
    if type == direction then
      return true
    end
  end
  return false
end

--- The policies that keep a pod from another: those that are about it, if none of them lets the traffic through.
local function in_the_way(policies, direction, pod, other, port, namespace_labels)
  local names, way = {}, DIRECTIONS[direction]
  for _, policy in ipairs(policies) do
    if applies(policy, direction) and selects(policy.spec.podSelector or {}, pod) then
      names[#names + 1] = policy.metadata.name
      for _, rule in ipairs(policy.spec[way.rules] or {}) do
        if has_peer(rule[way.peers], other, namespace_labels) and has_port(rule.ports, port) then
          return {}
        end
      end
    end
  end
  return names
end

local function service_problem(services, name, port)
  for _, service in ipairs(services) do
    if service.metadata.name == name then
      for _, offered in ipairs(service.spec.ports or {}) do
        if tonumber(tostring(offered.port)) == port then
          return nil
        end
      end
      return ('the Service %s does not expose port %d, which the other nodes connect to'):format(name, port)
    end
  end
  return ('the Service %s does not exist, but the other nodes connect to it on port %d'):format(name, port)
end

--- What keeps nodes from the one that they find each other through.
--- @param options table boot = { name, host = its Service, labels = of its pods }; others = list of the same; port;
---   services, policies = as kubectl lists them; namespace_labels
--- @return string[] a sentence for each
function reachability.problems(options)
  local boot, port = options.boot, options.port
  local found, seen = { service_problem(options.services, boot.host, port) }, {}
  local function add(names, sentence, node)
    for _, name in ipairs(names) do
      if not seen[name] then
        seen[name] = true
        found[#found + 1] = sentence:format(name, node.name, port)
      end
    end
  end
  for _, node in ipairs(options.others) do
    local labels = options.namespace_labels
    add(in_the_way(options.policies, 'Ingress', boot.labels, node.labels, port, labels),
      'the network policy %s blocks ingress from other nodes to %s on port %d', boot)
    add(in_the_way(options.policies, 'Egress', node.labels, boot.labels, port, labels),
      'the network policy %s blocks egress from %s to port %d', node)
  end
  return found
end

return reachability
