-- The nodes of a cluster: from a file or from Kubernetes, the bootstrap node first.

local at_every_start = require 'at_every_start'
local chainlink = require 'chainlink'
local kubectl = require 'kubectl'
local time = require 'time'

local nodes = {}

local LONGEST_RESTART = 600 -- seconds

--- Refuses parameters that do not say where the nodes are.
--- @param p table parameters node_list, context
function nodes.check_place(p)
  if not p.node_list and not p.context then
    fail {
      'either node_list or context is required to find the nodes',
      hint = 'to read the nodes from a file (one per line), pass -p node_list=FILE. To find them in Kubernetes, pass '
        .. '-p context=NAME',
      exit = 2,
    }
  end
end

--- The nodes as they are now, for the body of a step.
--- @param p table parameters node_list, namespace
--- @param cluster? kubectl.Cluster where no file lists them
--- @return table list as of nodes.of, without bootstrap
function nodes.read(p, cluster)
  if p.node_list then
    return require('node_list').read(p.node_list)
  end
  return require('kubernetes_nodes').read(cluster, p.namespace)
end

local function cluster_of(p)
  local ok, found = pcall(kubectl.cluster, { context = p.context, namespace = p.namespace, kubeconfig = p.kubeconfig })
  if ok then
    return found
  elseif found.code == 'RB3108' then
    found.hint = 'check the parameters context and kubeconfig. To list the contexts: kubectl config get-contexts'
  end
  error(found, 0)
end

--- The nodes, looked up anew in each session: a resume sees the passwords and addresses of now, and the journal
--- none of them.
--- @param p table parameters node_list; or context, namespace and kubeconfig
--- @return table list of { name, url, host, bootstrap, email, password } or with credentials instead of the last two;
---   the host is where other nodes find it
function nodes.of(p)
  nodes.check_place(p)
  local cluster = not p.node_list and cluster_of(p)
  local found = at_every_start(function()
    return nodes.read(p, cluster)
  end)
  local is_node = {}
  for index, node in ipairs(found) do
    node.bootstrap, is_node[node.name] = index == 1, true
  end
  for name in pairs(p.ocr2_bundles or {}) do
    if not is_node[name] then
      fail {
        ('ocr2_bundles names %s, which is not a node of this cluster'):format(name),
        hint = ('use a name such as %s'):format(found[#found].name), exit = 2,
      }
    end
  end
  return found
end

--- A node's API.
function nodes.api(node)
  return chainlink.node {
    name = node.name,
    url = node.url,
    email = node.email,
    password = node.password,
    credentials = node.credentials,
  }
end

--- What a look at a node returns; nil if the node does not answer now.
function nodes.if_it_answers(look)
  local ok, found = pcall(look)
  if not ok and found.code ~= 'RB3401' then
    error(found, 0)
  end
  return ok and found or nil
end

--- A resume may find a node in a restart that the run has requested. Its unfinished step then continues to wait.
local function may_be_restarting(node)
  local is_time, restarted = pcall(time.parse, node.restarted_at or '') -- other tools may write any text there
  return is_time and now() - restarted < LONGEST_RESTART
end

local function problem_of(node)
  if may_be_restarting(node) then
    return nil
  end
  local ok, problem = pcall(chainlink.health, { url = node.url, node = node.name, timeout = '5s' })
  if not ok and problem.code ~= 'RB3401' then
    error(problem, 0)
  end
  return not ok and problem.message or nil
end

--- Which nodes answer in this session. The others are left out of what follows, and named at the end: so a resume
--- finishes what is missing.
--- @return table answering, list of nodes
--- @return table silent, list of sentences
function nodes.answering(list)
  local problems = at_every_start(function()
    local found = {}
    for _, node in ipairs(list) do
      found[node.name] = problem_of(node)
    end
    return found
  end)
  local answering, silent = {}, {}
  for _, node in ipairs(list) do
    if problems[node.name] then
      silent[#silent + 1] = problems[node.name]
    else
      answering[#answering + 1] = node
    end
  end
  return answering, silent
end

--- Ends the session where nodes were left out, once everything that could be done without them is done.
function nodes.require_all(silent, left)
  if #silent > 0 then
    fail {
      ('%s; %s'):format(table.concat(silent, '; '), left),
      hint = 'start the node again, then resume: finished steps are not repeated',
    }
  end
end

--- The node that the others find each other through.
function nodes.boot(list)
  for _, node in ipairs(list) do
    if node.bootstrap then
      return node
    end
  end
end

--- Without the bootstrap node, which takes no part in consensus, unless it is asked for.
function nodes.taking_part(list, include_bootstrap)
  local part = {}
  for _, node in ipairs(list) do
    if include_bootstrap or not node.bootstrap then
      part[#part + 1] = node
    end
  end
  return part
end

return nodes
