-- What a commit changes of the cluster itself. Nothing here changes it: the plan is shown, and what a person types.

local fs = require 'fs'
local git = require 'git'
local json = require 'json'
local nix = require 'nix'
local terraform = require 'terraform'

local infrastructure = {}

--- Files that affect neither NixOS nor terraform.
local IGNORED_PATHS = { ':!*.cue', ':!*.md', ':!.github' }

local SYSTEMS = 'builtins.mapAttrs (_: one: one.config.system.build.toplevel.drvPath)'
local WORKSPACES = 'builtins.mapAttrs (_: one: builtins.mapAttrs (_: its: its.output.drvPath) one.tf)'

--- The names in `now` that have another value in `before`, or none.
local function differing(now, before)
  local names = {}
  for name, value in pairs(now) do
    if value ~= before[name] then
      names[#names + 1] = name
    end
  end
  return names
end

--- What differs between two commits, for the body of a step.
--- @return table { systems: string[], workspaces: string[] }: "core-1", "cluster.tf.core"
local function compare(p)
  local known = git.run { 'cat-file', '-e', p.before .. '^{commit}', reads = true, check = false, folder = p.ops }
  if known.code ~= 0 then
    skip(('the commit %s is not in this checkout: use actions/checkout with fetch-depth: 0'):format(p.before))
  end
  local words = { 'diff', '--name-only', p.before, 'HEAD', '--', '.', reads = true, folder = p.ops }
  for _, pattern in ipairs(IGNORED_PATHS) do
    words[#words + 1] = pattern
  end
  if git.run(words).text == '' then
    return { systems = {}, workspaces = {} }
  end
  local top = git.run({ 'rev-parse', '--show-toplevel', reads = true, folder = p.ops }).text
  local function evaluate(attribute, apply, commit)
    local full = git.run({ 'rev-parse', commit, reads = true, folder = p.ops }).text
    return nix.eval(attribute, { flake = ('git+file://%s?rev=%s'):format(top, full), apply = apply })
  end
  local function flat(clusters)
    local found = {}
    for cluster, workspaces in pairs(clusters) do
      for name, value in pairs(workspaces) do
        found[cluster .. '.tf.' .. name] = value
      end
    end
    return found
  end
  return {
    systems = differing(
      evaluate('nixosConfigurations', SYSTEMS, 'HEAD'), evaluate('nixosConfigurations', SYSTEMS, p.before)),
    workspaces = differing(
      flat(evaluate('clusters', WORKSPACES, 'HEAD')), flat(evaluate('clusters', WORKSPACES, p.before))),
  }
end

--- What terraform would do in a workspace, a line each; or why it cannot say so.
local function plan(p, name)
  local made = step('build the terraform configuration', { timeout = '1h' }, function()
    local folder, built = fs.temp(), nix.build(('clusters.%s.output'):format(name), { folder = p.ops })
    fs.copy(built, folder .. '/config.tf.json')
    local has_names = json.decode(fs.read(built)).terraform.backend.remote -- elsewhere each has a state of its own
    return { folder = folder, workspace = has_names and name:match '[^.]+$' or nil }
  end)
  local is_planned, result = pcall(function()
    local workspace = terraform.workspace { cwd = made.folder, workspace = made.workspace, infrastructure = name }
    return step('plan', { timeout = '1h' }, function()
      return workspace:plan()
    end)
  end)
  if not is_planned then
    return 'terraform plan failed: ' .. result.message
  end
  local lines = { ('%d to add, %d to change, %d to destroy'):format(result.add, result.change, result.destroy) }
  for _, change in ipairs(result.changes) do
    lines[#lines + 1] = ('%s %s'):format(change.action, change.address)
  end
  return table.concat(lines, '\n')
end

--- Says which machines and workspaces a commit changes, and with which commands a person brings them there.
--- @param p table parameters ops, before
--- @return table<string, string> commands by machine and workspace
function infrastructure.report(p)
  local changed = step('find infrastructure changes', { timeout = '2h' }, function()
    return compare(p)
  end) or { systems = {}, workspaces = {} }
  local commands = {}
  for _, name in ipairs(changed.workspaces) do
    group(name, function()
      log(plan(p, name))
    end)
    commands[name] = ('nix run .#clusters.%s.plan && nix run .#clusters.%s.apply'):format(name, name)
  end
  for _, name in ipairs(changed.systems) do
    commands[name] = ('nixos-rebuild switch --target-host root@ADDRESS --flake .#%s'):format(name)
  end
  return commands
end

return infrastructure
