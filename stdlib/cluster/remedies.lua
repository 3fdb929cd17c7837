-- The fixes that `runbook doctor --on` names for the reasons in kubernetes/diagnosis.lua and nomad/diagnosis.lua.
local M = {}

-- The first entry with a matching pattern applies. `transient`: an autoscaler or a provisioner may resolve it.
local REMEDIES = {
  {
    'cannot be pulled', 'Failed to pull',
    check = 'image',
    fix = 'push the image, or correct clusters.$name.image; for a private registry, add its credentials with patch:',
  },
  {
    'executable file not found', 'could not be found', 'exec format error', 'exited with code 127',
    check = 'image',
    fix = "install runbook for the node's architecture on the PATH of clusters.$name.image, or of the Nomad client",
  },
  {
    'waiting for the variable',
    check = 'secrets',
    fix = 'create it with nomad var put, and apply the policy from: runbook doctor --on $name --print --for jobs',
  },
  {
    'keeps the pod running',
    check = 'sidecar',
    fix = 'make it a native sidecar (initContainers, with restartPolicy: Always), or disable its injection',
  },
  {
    'cannot be created: .*service account',
    check = 'job',
    fix = 'create the service account, or correct clusters.$name.kubernetes.service_account',
  },
  {
    'cannot be created',
    check = 'job',
    fix = "make clusters.$name.resources and patch meet the namespace's quota and admission policies",
  },
  {
    'has no volume',
    check = 'volume',
    fix = 'set clusters.$name.kubernetes.storage_class to a class that provides volumes, or set workspace: ephemeral',
    transient = true,
  },
  {
    'unschedulable', '^no node',
    check = 'job',
    fix = 'lower clusters.$name.resources, correct the settings that select nodes, or add a node',
    transient = true,
  },
  { 'out of memory', check = 'job', fix = 'raise clusters.$name.resources.memory' },
  { 'container cannot start', 'could not start', check = 'job', fix = 'correct clusters.$name.patch' },
}

--- Adds `remedy` to a result of `inspect`, if its reason has one, and returns the result.
--- @param cluster table
--- @param status table
--- @return table
function M.add(cluster, status)
  for _, remedy in ipairs(REMEDIES) do
    for _, pattern in ipairs(remedy) do
      if (status.reason or ''):find(pattern) then
        local fix = remedy.fix:gsub('%$name', cluster.name)
        status.remedy = { check = remedy.check, fix = fix, transient = remedy.transient }
        return status
      end
    end
  end
  return status
end

return M
