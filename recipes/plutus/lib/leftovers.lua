-- Lists jobs and secrets that plutus-ops no longer defines. It removes nothing, and a failed read does not fail the
-- run. Call these functions outside steps.

local process = require 'process'
local secrets = require 'secrets'
local vault = require 'vault'

local leftovers = {}

--- Logs the notes that `find` returns, or `fallback` with its error.
local function report(fallback, find)
  local notes = setup(function()
    local is_read, result = pcall(find)
    return is_read and result or { ('%s (%s)'):format(fallback, result.message or result) }
  end)
  for _, note in ipairs(notes) do
    log('note: ' .. note)
  end
end

local function quoted(word)
  return word:find '^[%w_./-]+$' and word or process.quote(word)
end

local function is_defined(job, rendered)
  for _, one in pairs(rendered) do
    if one.Job.Namespace == job.Namespace and (one.Job.ID or one.Job.Name) == job.ID then
      return true
    end
  end
  return false
end

--- The namespace `default` belongs to no environment, and a periodic or dispatched job belongs to its parent.
local function is_environment_job(job)
  return job.Namespace ~= 'default' and (job.ParentID or '') == ''
end

--- Lists running jobs that the checkout does not define.
--- @param cluster nomad.Cluster
--- @param namespace string or '*' for all, including those of removed environments
--- @param rendered table<string, table> all jobs of that namespace
function leftovers.report_jobs(cluster, namespace, rendered)
  report('cannot check for jobs that were removed from plutus-ops', function()
    local notes = {}
    local listed = cluster:run { method = 'GET', path = '/v1/jobs', query = { namespace = namespace } }
    for _, job in ipairs(listed.value) do
      if is_environment_job(job) and job.Status ~= 'dead' and not job.Stop and not is_defined(job, rendered) then
        table.insert(notes, ('the job %s of %s is not in this checkout, but keeps running. To stop it, run: nomad '
          .. 'job stop -namespace=%s %s'):format(job.ID, job.Namespace, job.Namespace, quoted(job.ID)))
      end
    end
    return notes
  end)
end

local function add_secret_notes(notes, directory, p)
  local login = { address = p.vault, token = p.vault_token }
  for _, name in ipairs(vault.list(directory, login)) do
    local path = directory .. name
    if name:find '/$' then
      add_secret_notes(notes, path, p)
    elseif vault.get(path, login) then -- Vault also lists deleted secrets
      table.insert(notes, ('the secret %s stays in Vault. If no other environment reads it, run: vault kv delete %s')
        :format(path, quoted(path)))
    end
  end
  return notes
end

--- Lists the secrets of an environment that deploy.cue no longer has, so that its jobs are unknown.
--- @param p table parameters environment, vault, vault_token
function leftovers.report_unknown_secrets(p)
  local directory = ('kv/nomad-cluster/%s/'):format(p.environment)
  local advice = ('secrets of %s may remain in Vault. To list them, run: vault kv list %s')
    :format(p.environment, directory)
  if not p.vault then
    return log('note: VAULT_ADDR is not set, so ' .. advice)
  end
  report(advice, function()
    return add_secret_notes({}, directory, p)
  end)
end

--- Lists the secrets that a run without Vault's address cannot offer to delete.
--- @param rendered table<string, table> the removed jobs
--- @param others table<string, any> the paths that other jobs read
function leftovers.report_unreachable_secrets(rendered, others)
  for path in pairs(secrets.of(rendered)) do
    if not others[path] then
      log(('note: VAULT_ADDR is not set, so the secret %s stays in Vault. To delete it, set that variable and run: '
        .. 'vault kv delete %s'):format(path, quoted(path)))
    end
  end
end

return leftovers
