-- The nodes of a CRIB cluster, found in Kubernetes: workloads labelled app=app, the hosts of their ingresses, and the
-- ConfigMap that holds their login.

local kubernetes_nodes = {
  --- Selects the pods of nodes.
  PODS = 'app=app',
}

--- Natural order: node10 comes after node9.
local function sort_key(name)
  return (name:gsub('%d+', function(digits)
    return ('0'):rep(20 - #digits) .. digits
  end))
end

--- The Deployments or StatefulSets that make the nodes' pods. Some charts label the pods only.
--- @return table list of { object = "deployment/NAME", name, instance, generation, restarted_at;
---   labels, spec = of its pods }
function kubernetes_nodes.workloads(cluster)
  local found = {}
  for _, kind in ipairs { 'deployment', 'statefulset' } do
    for _, made in ipairs(cluster:list { kind .. 's' }) do
      local labels = made.spec.template.metadata.labels or {}
      if labels.app == 'app' or (made.metadata.labels or {}).app == 'app' then
        found[#found + 1] = {
          object = kind .. '/' .. made.metadata.name,
          name = made.metadata.name,
          instance = labels.instance or made.metadata.name,
          generation = made.metadata.generation,
          restarted_at = (made.spec.template.metadata.annotations or {})['kubectl.kubernetes.io/restartedAt'],
          labels = labels,
          spec = made.spec.template.spec,
        }
      end
    end
  end
  return found
end

--- One for each node: of pods that nothing makes again, several may be a node's.
local function instances(cluster)
  local found = kubernetes_nodes.workloads(cluster)
  if #found > 0 then
    return found
  end
  local seen = {}
  for _, pod in ipairs(cluster:list { 'pods', selector = kubernetes_nodes.PODS }) do
    local instance = (pod.metadata.labels or {}).instance or pod.metadata.name
    if not seen[instance] then
      seen[instance] = true
      found[#found + 1] = {
        name = pod.metadata.name, instance = instance, labels = pod.metadata.labels, spec = pod.spec,
      }
    end
  end
  return found
end

--- Returns the instance with the longest whole name that the service's name ends with. "app-node-10" does not belong to
--- node-1, and "app-0-ks-wf-node2" belongs to 0-ks-wf-node2 rather than to node2.
local function instance_of(service, workloads)
  local longest = ''
  for _, workload in ipairs(workloads) do
    local instance = workload.instance
    if #instance > #longest and ('-' .. service):sub(-#instance - 1) == '-' .. instance then
      longest = instance
    end
  end
  return longest
end

--- The first host that leads to the instance's service.
local function host_of(ingresses, instance, workloads)
  for _, ingress in ipairs(ingresses) do
    for _, rule in ipairs(ingress.spec.rules or {}) do
      for _, path in ipairs(rule.http and rule.http.paths or {}) do
        local service = path.backend.service and path.backend.service.name or ''
        if instance_of(service, workloads) == instance then
          return rule.host, service
        end
      end
    end
  end
end

--- The ConfigMaps that a workload's pods read.
function kubernetes_nodes.config_maps(workload)
  local names = {}
  for _, volume in ipairs(workload.spec.volumes or {}) do
    if volume.configMap then
      names[#names + 1] = volume.configMap.name
    end
  end
  return names
end

--- The names of the ConfigMaps that hold a login.
local function login_maps(cluster)
  local names = {}
  for _, map in ipairs(cluster:list { 'configmaps' }) do
    names[map.metadata.name] = map.data and map.data.apicredentials and true
  end
  return names
end

--- The login of the node: two lines of whichever of its ConfigMaps has it.
local function credentials_of(cluster, workload, with_login)
  for _, name in ipairs(kubernetes_nodes.config_maps(workload)) do
    if with_login[name] then
      local keep = { ['API credentials of ' .. workload.instance] = '/data/apicredentials' }
      return cluster:get({ 'configmap/' .. name, keep = keep }).data.apicredentials
    end
  end
  fail { ('no ConfigMap of %s has apicredentials'):format(workload.instance) }
end

--- Finds the nodes in natural order of their hosts. For setup or the body of a step.
--- @param cluster kubectl.Cluster
--- @param namespace string its namespace, for messages
--- @return table list of { name, url, host, workload }
function kubernetes_nodes.find(cluster, namespace)
  local found = instances(cluster)
  if #found == 0 then
    fail {
      ('no chainlink node crib pods found in %s, is your crib cluster deployed?'):format(namespace),
      hint = 'if it is deployed, check the parameters namespace and context',
    }
  end
  local ingresses = cluster:list { 'ingresses' }
  if #ingresses == 0 then
    fail { ('no ingress found in %s, is your crib cluster deployed?'):format(namespace) }
  end
  local nodes, by_host = {}, {}
  for index, workload in ipairs(found) do
    local host, service = host_of(ingresses, workload.instance, found)
    if not host then
      fail { ('could not find host for %s: no ingress routes to its service'):format(workload.name) }
    elseif by_host[host] then
      fail { ('%s and %s have the same URL, https://%s'):format(by_host[host], workload.name, host) }
    end
    by_host[host] = workload.name
    nodes[index] = { name = workload.instance, url = 'https://' .. host, host = service, workload = workload }
  end
  table.sort(nodes, function(a, b)
    return sort_key(a.url) < sort_key(b.url)
  end)
  return nodes
end

--- The same with their logins.
--- @return table list of { name, url, host, credentials, restarted_at }
function kubernetes_nodes.read(cluster, namespace)
  local nodes = kubernetes_nodes.find(cluster, namespace)
  local with_login = login_maps(cluster)
  for _, node in ipairs(nodes) do
    node.credentials = credentials_of(cluster, node.workload, with_login)
    node.restarted_at = node.workload.restarted_at
    node.workload = nil
  end
  return nodes
end

return kubernetes_nodes
