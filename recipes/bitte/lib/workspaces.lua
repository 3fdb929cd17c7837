-- Terraform's workspaces of a cluster. Each has a configuration that nix makes, and all run in the repository's own
-- folder, one after another.

local fs = require 'fs'
local json = require 'json'
local late_edits = require 'late_edits'
local nix = require 'nix'
local overrides = require 'overrides'
local repository = require 'repository'
local state = require 'state'
local terraform = require 'terraform'
local cloud = require 'terraform_cloud'

local workspaces = {}

-- The file that nix has made, and that stays the same while a person looks at the plan.
local function link_of(c, name)
  return ('%s/.terraform/runbook/%s.tf.json'):format(c.folder, name)
end

--- Puts the configuration of a workspace where terraform reads it, with what overrides.needed has found.
--- @return string[] names of its machines
local function place(c, name, needed)
  local text, machines = fs.read(link_of(c, name)), {}
  local over, beside = overrides.of(json.decode(text), c.backend.block, needed)
  fs.write(c.folder .. '/config.tf.json', text)
  fs.write(c.folder .. '/runbook_override.tf.json', json.encode(over), { mode = '0600' })
  fs.write(c.folder .. '/runbook.tf.json', json.encode(beside))
  for machine in pairs((over.resource or {}).aws_instance or {}) do
    machines[#machines + 1] = machine
  end
  return machines
end

--- @class bitte.Backend
--- @field kind string remote, http or local
--- @field place string describes the location; it is stored, and compared in later runs
--- @field block table terraform's `backend` block
--- @field options fun(workspace: string): table? values for -backend-config
--- @field env table<string, string> environment variables for terraform

--- Chooses the backend for terraform's state: that of the parameters, or else that of the repository. Does no I/O.
--- @param c bitte.Repository
--- @param p table parameters backend, organization, state_url, state_user, state_password, terraform_token
--- @param default string type of the repository's backend
--- @return bitte.Backend
function workspaces.choose_backend(c, p, default)
  local kind = p.state_url and 'http' or p.backend or default
  if kind == 'http' and not p.state_url then
    fail {
      "this version of bitte stores its terraform state on a private server that belongs to bitte's developers",
      hint = 'start a new run with -p backend=remote to use Terraform Cloud, or with -p state_url=URL to use an HTTP '
        .. 'backend',
      exit = 12,
      final = true,
    }
  end
  -- Credentials go into the block, because terraform 0.12 does not read them from the environment. Without
  -- -reconfigure, terraform would treat a changed password as another backend.
  local backend = {
    kind = kind, place = kind, block = { [kind] = {} }, options = function() return nil end,
    env = { TF_CLI_ARGS_init = '-reconfigure' },
  }
  if kind == 'remote' then
    local organization = p.organization or c.name
    backend.place = 'Terraform Cloud, organisation ' .. organization
    backend.block.remote = {
      organization = organization, workspaces = { { prefix = c.name .. '_' } }, token = p.terraform_token,
    }
  elseif kind == 'http' then
    backend.place = p.state_url:gsub('//[^/]*@', '//'):gsub('/$', '')
    backend.block.http = { username = p.state_user, password = p.state_password }
    function backend.options(workspace)
      local url = ('%s/%s/%s'):format(p.state_url:gsub('/$', ''), c.name, workspace)
      return { address = url, lock_address = url, unlock_address = url }
    end
  elseif kind == 'local' then
    backend.place, backend.env = c.folder .. '/secrets', {}
    function backend.options(workspace)
      return { path = ('secrets/%s.tfstate'):format(workspace) }
    end
  end
  return backend
end

local function place_key(c)
  return ('bitte/%s/terraform'):format(c.name)
end

--- Asks for approval if the last run used another backend: without its state, terraform would create a second cluster.
--- @param c bitte.Repository
--- @param backend bitte.Backend
function workspaces.confirm_backend(c, backend)
  local before = step('read the previous backend', function()
    return state.get(place_key(c)) or backend.place
  end)
  if before == backend.place then
    return
  end
  local text = 'The terraform state of %s is in `%s`, but this run would use `%s`. Approve only if you have moved the '
    .. 'state there; otherwise terraform creates a second cluster. To keep the backend, run `runbook cancel @last`, '
    .. 'and start a new run with the `backend`, `state_url` and `organization` parameters of the previous run.'
  gate('approve the backend change', { text = text:format(c.name, before, backend.place) })
end

--- Records the backend for `confirm_backend` in later runs. Call it in a step.
--- @param c bitte.Cluster
function workspaces.save_backend(c)
  state.put(place_key(c), c.backend.place)
end

--- Untaints the machines whose creation failed halfway, which terraform would replace. Later steps set them up.
--- @param infra terraform.Workspace
--- @param machines string[]
--- @param state_file? string of the local backend, whose path the untaint of terraform 0.13 and earlier ignores
local function keep(infra, machines, state_file)
  for _, name in ipairs(machines) do
    local command = { 'untaint', '-allow-missing', idempotent = true, check = false }
    if state_file then
      table.insert(command, '-state=' .. state_file)
    end
    table.insert(command, 'aws_instance.' .. name)
    local answer = infra:run(command)
    if answer.code ~= 0 and not answer.stderr:find 'is not tainted' then
      command.check = nil -- the module explains the error, such as a locked state
      answer = infra:run(command)
    end
    if answer.stdout:find 'successfully untainted' then
      log(name .. ' was tainted; it has been untainted so that terraform does not replace it')
    end
  end
end

--- Plans a workspace. A resume would use the configuration that is already built, so the hint says how to rebuild it.
local function plan(infra, name)
  local is_planned, result = pcall(infra.plan, infra)
  if is_planned then
    return result
  end
  local after_edit = ('config.tf.json is generated, so after an edit of the repository, run: runbook resume --rerun '
    .. "'configure %s'"):format(name)
  result.hint = result.hint and ('%s; %s'):format(result.hint, after_edit) or after_edit
  error(result, 0)
end

--- `bitte terraform NAME`: the steps "configure NAME", "plan NAME", "approve NAME" and "apply NAME".
--- @param c bitte.Cluster
--- @param name string workspace
--- @param more? table additional environment variables for terraform
--- @param check_plan? fun(planned: table) called outside steps, before the approval
--- @return table? cluster the terraform output `cluster`
function workspaces.bitte_terraform(c, name, more, check_plan)
  local needed = step('configure ' .. name, { on_replay = 'repeat' }, function()
    repository.stage(c.folder)
    fs.make_directory(link_of(c, name):match '^(.*)/')
    nix.build(('clusters.%s.tf.%s.output'):format(c.name, name), { folder = c.folder, link = link_of(c, name) })
    if c.backend.kind == 'remote' then
      cloud.workspace(c.organization, ('%s_%s'):format(c.name, name), c.cloud)
    end
    local found = overrides.needed(c.account, json.decode(fs.read(link_of(c, name))))
    place(c, name, found)
    return found
  end)
  local infra = terraform.workspace {
    infrastructure = name, cwd = c.folder, create = true, backend = c.backend.options(name), env = c.env(more),
    workspace = c.backend.kind == 'remote' and name or nil,
  }
  local state_file = (c.backend.options(name) or {}).path
  local planned = step('plan ' .. name, { timeout = '30m' }, function()
    keep(infra, place(c, name, needed), state_file)
    return plan(infra, name)
  end)
  if check_plan then
    check_plan(planned)
  end
  local approved = infra:approve(planned)
  return step('apply ' .. name, { timeout = '2h', on_replay = 'repeat' }, function()
    late_edits.check_plan(c, name, link_of(c, name), not planned.empty)
    keep(infra, place(c, name, needed), state_file)
    infra:apply(approved)
    return infra:output().cluster
  end)
end

return workspaces
