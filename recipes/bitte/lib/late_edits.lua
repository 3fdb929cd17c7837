-- Edits of the repository during a run. runbook does not see which files nix reads, so these functions evaluate the
-- flake again. Call them in a step.

local fs = require 'fs'
local nix = require 'nix'
local repository = require 'repository'

local late_edits = {}

--- Reads a Terraform configuration without the hashes of store paths, which change with any edit of the repository.
--- @param file string
--- @return string
local function read_settings(file)
  return (fs.read(file):gsub('/store/%w+%-', '/store/'))
end

--- Fails if an edit has changed a workspace's configuration since it was planned.
--- @param c bitte.Cluster
--- @param workspace string
--- @param planned_file string the configuration of the plan
--- @param has_gate boolean whether the plan needed an approval
function late_edits.check_plan(c, workspace, planned_file, has_gate)
  local current_file = planned_file .. '.current'
  repository.stage(c.folder)
  nix.build(('clusters.%s.tf.%s.output'):format(c.name, workspace), { folder = c.folder, link = current_file })
  if read_settings(current_file) ~= read_settings(planned_file) then
    local command = 'runbook resume'
    for _, verb in ipairs { 'configure', 'plan', has_gate and 'approve' or nil } do
      command = ("%s --rerun '%s%s %s'"):format(command, step_path():match '^.*/' or '', verb, workspace)
    end
    fail {
      ('the plan of the workspace %s lacks a later edit of the repository'):format(workspace),
      hint = 'to include the edit, run: ' .. command, exit = 12,
    }
  end
end

local COUNT_CLIENTS = [[cluster: {
  clients = builtins.foldl' (sum: group: sum + group.desiredCapacity) 0 (builtins.attrValues cluster.autoscalingGroups);
}]]

--- The number of clients to wait for.
--- @param c bitte.Cluster
--- @return integer
function late_edits.count_clients(c)
  return repository.eval(c, 'proto.config.cluster', COUNT_CLIENTS).clients
end

return late_edits
