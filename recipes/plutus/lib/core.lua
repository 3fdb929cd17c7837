-- Namespaces of nomad, and core-1, whose configuration lists them: it makes those in the list, and deletes all others.

local branches = require 'branches'
local checkout = require 'checkout'
local environments = require 'environments'
local nix = require 'nix'
local process = require 'process'
local ssh = require 'ssh'

local core = {}

local BY_HAND = [[
The Nomad token has no permission to %s. Deploy core-1, which does that:

1. Check out the merged commit, and run `bitte deploy core-1`. With an older `bitte`, run `bitte rebuild -o core-1`.
2. Rerun the *Deploy* workflow of plutus-ops. Until core-1 is deployed, it fails for all environments.
]]

--- The namespaces of a cluster, for the body of a step.
--- @param cluster nomad.Cluster
--- @return table<string, true>
local function namespaces(cluster)
  local names = {}
  for _, one in ipairs(cluster:run({ 'GET', '/v1/namespaces' }).value) do
    names[one.Name] = true
  end
  return names
end

--- Sends a request about a namespace, for the body of a step.
--- @return boolean false if the token lacks the permission
local function try_request(cluster, method, name, json)
  local is_done, problem = pcall(cluster.run, cluster, {
    method, '/v1/namespace/' .. name, json = json, idempotent = true,
  })
  if not is_done and problem.code ~= 'RB3603' then
    error(problem, 0)
  end
  return is_done
end

--- Makes a namespace, if the token may, for the body of a step. One that is there stays as it is.
--- @param cluster nomad.Cluster
--- @param name string
--- @param description string
--- @return boolean whether it is there
function core.make_namespace(cluster, name, description)
  return namespaces(cluster)[name] or try_request(cluster, 'PUT', name, { Name = name, Description = description })
end

--- Deletes a namespace without jobs, if the token may, for the body of a step.
--- @param cluster nomad.Cluster
--- @param name string
--- @return boolean whether it is gone
function core.delete_namespace(cluster, name)
  return not namespaces(cluster)[name] or try_request(cluster, 'DELETE', name)
end

--- The system that a machine runs; '' before its first one.
local function system_of(host)
  return host:run({ 'readlink', '/run/current-system', reads = true, check = false }).text
end

--- What core-1 becomes: built, brought there, and compared with what runs.
local function prepare(p, cluster, branch)
  return step('build core-1', { timeout = '3h', on_replay = 'repeat' }, function()
    branches.take(p, branch)
    local list, name = checkout.cluster(branch.folder)
    local built = nix.build(('nixosConfigurations.%s-core-1.config.system.build.toplevel'):format(name), {
      folder = branch.folder,
    })
    local host = ssh.host(p.core)
    local before = system_of(host)
    if before == built then
      return { path = built, runs = true }
    end
    process.run {
      'nix', '--extra-experimental-features', 'nix-command flakes', 'copy', '--to', 'ssh://' .. p.core, built,
      idempotent = true,
    }
    local deleted = namespaces(cluster)
    deleted.default = nil
    for _, listed in ipairs(environments.namespaces(list)) do
      deleted[listed] = nil
    end
    local names = {}
    for one in pairs(deleted) do
      names[#names + 1] = one
    end
    local said = host:run { built .. '/bin/switch-to-configuration', 'dry-activate', reads = true, check = false }
    return { path = built, before = before, units = said.stdout .. said.stderr, deletes = names[1] and names }
  end)
end

--- Deploys core-1 as the base of a branch has it, once somebody has seen what that restarts.
--- @param p table parameter core; without it a person does it, where it is needed
--- @param cluster nomad.Cluster
--- @param branch plutus.Branch
--- @param is_needed boolean
--- @param what string what core-1 alone can do: "create the namespace erin"
function core.deploy(p, cluster, branch, is_needed, what)
  if not p.core then
    if is_needed then
      manual('deploy core-1 manually', { text = BY_HAND:format(what) })
    end
    return
  end
  local next_one = prepare(p, cluster, branch)
  if next_one.runs then
    return
  end
  gate('deploy core-1', {
    text = ('Deploy core-1? This includes all changes that were merged since its last '
      .. 'deployment:\n\n%s'):format(next_one.units),
    show = { deletes_namespaces = next_one.deletes },
  })
  step('switch core-1', { timeout = '1h', on_replay = 'repeat' }, function()
    local host = ssh.host(p.core)
    local now = system_of(host)
    if now ~= next_one.before and now ~= next_one.path then
      fail {
        'another user has deployed core-1 since your deployment was approved',
        hint = "runbook resume --rerun 'build core-1' --rerun 'deploy core-1'",
      }
    end
    host:run { 'nix-env', '--profile', '/nix/var/nix/profiles/system', '--set', next_one.path, idempotent = true }
    local switched = host:run {
      next_one.path .. '/bin/switch-to-configuration', 'switch', idempotent = true, check = false,
    }
    if system_of(host) ~= next_one.path then
      fail {
        'core-1 is still running its old system: ' .. switched.stderr:sub(-1000),
        hint = 'fix the problem on core-1; then runbook resume',
      }
    elseif switched.code ~= 0 then
      fail {
        ('core-1 runs the new system, but the switch exited with status %d: %s'):format(switched.code,
          switched.stderr:sub(-1000)),
        hint = 'on core-1, check `systemctl --failed`, and fix the problem; then repeat the switch with: runbook '
          .. 'resume. A new run would not repeat it',
      }
    end
  end)
end

--- Waits until a namespace is there.
--- @param cluster nomad.Cluster
--- @param name string
function core.wait(cluster, name)
  wait_until('wait for the namespace', {
    timeout = '15m',
    why = function()
      return 'core-1 creates the namespace within a minute of being deployed. For details, run on core-1: journalctl '
        .. '-u nomad-namespaces'
    end,
  }, function()
    return namespaces(cluster)[name]
  end)
end

return core
