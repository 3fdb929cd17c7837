-- Terraform's workspaces of a cluster. Each has a configuration that nix makes, and all run in the repository's own
-- folder, one after another.

local flakes = require 'flakes'
local fs = require 'fs'
local json = require 'json'
local overrides = require 'overrides'
local repository = require 'repository'
local state = require 'state'
local terraform = require 'terraform'
local cloud = require 'terraform_cloud'

local workspaces = {}

-- The file that nix has made, and that stays the same while a person looks at the plan.
local function link_of(c, name)
  return flakes.link(c, name .. '.tf.json')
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

--- Fails if a parameter belongs to another backend, and so would have no effect.
--- @param p table
--- @param kind string
local function check_parameters(p, kind)
  local unused = p.state_url and p.backend and 'backend'
    or kind ~= 'remote' and (p.email and 'email' or p.invite[1] and 'invite')
  if unused then
    fail {
      ("the %s parameter has no effect, because terraform's state is in the %s backend"):format(unused, kind),
      hint = 'omit that parameter', exit = 2, final = true,
    }
  end
end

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
  check_parameters(p, kind)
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

--- The location of the state in the last run, or in this one if there was none. Call it in a step.
--- @param c bitte.Repository
--- @param backend bitte.Backend
--- @return string
function workspaces.read_backend(c, backend)
  return state.get(place_key(c)) or backend.place
end

--- The options of the gate for a changed backend.
--- @param c bitte.Repository
--- @param previous string the result of `read_backend`
--- @param backend bitte.Backend
--- @return { text: string }
function workspaces.backend_question(c, previous, backend)
  local text = 'The terraform state of %s is in `%s`, but this run would use `%s`. Approve only if you have moved the '
    .. 'state there; otherwise terraform creates a second cluster. To keep the backend, cancel this run, and start a '
    .. 'new one with the `backend`, `state_url` and `organization` parameters of the previous run.'
  return { text = text:format(c.name, previous, backend.place) }
end

--- Records the backend for `read_backend` in later runs. Call it in a step.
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

--- Builds the configuration of a workspace, and finds the corrections that it needs. Call it in a step.
--- @param c bitte.Cluster
--- @param name string
--- @return { name: string, needed: table } configured
function workspaces.configure(c, name)
  flakes.stage(c.folder)
  flakes.build(c, ('clusters.%s.tf.%s.output'):format(c.name, name), name .. '.tf.json')
  if c.backend.kind == 'remote' then
    cloud.workspace(c.organization, ('%s_%s'):format(c.name, name), c.cloud)
  end
  local needed = overrides.needed(c.account, json.decode(fs.read(link_of(c, name))))
  place(c, name, needed)
  return { name = name, needed = needed }
end

--- @class bitte.Workspace
--- @field cluster bitte.Cluster
--- @field name string
--- @field needed table the result of overrides.needed
--- @field terraform terraform.Workspace

--- Declares a configured workspace as a target of the run. Call it outside steps.
--- @param c bitte.Cluster
--- @param configured table the result of `configure`
--- @param more? table additional environment variables for terraform
--- @return bitte.Workspace
function workspaces.open(c, configured, more)
  local name = configured.name
  return {
    cluster = c, name = name, needed = configured.needed,
    terraform = terraform.workspace {
      infrastructure = name, cwd = c.folder, create = true, backend = c.backend.options(name), env = c.env(more),
      workspace = c.backend.kind == 'remote' and name or nil,
    },
  }
end

--- Makes a workspace the one that terraform finds in the repository's directory.
--- @param workspace bitte.Workspace
local function select_workspace(workspace)
  local c, name = workspace.cluster, workspace.name
  flakes.depend_on_sources(c.folder)
  keep(workspace.terraform, place(c, name, workspace.needed), (c.backend.options(name) or {}).path)
end

--- Plans a workspace. Fails if new subnets would leave the servers in too few availability zones. Call it in a step.
--- @param workspace bitte.Workspace
--- @return table plan
function workspaces.plan(workspace)
  select_workspace(workspace)
  local planned, shortage = workspace.terraform:plan(), workspace.needed.zone_shortage
  for _, change in ipairs(planned.changes) do
    if shortage and change.action == 'create' and change.address:find '^aws_subnet%.' then
      fail {
        shortage .. ', so the servers would not survive the failure of a zone',
        hint = 'choose another instanceType in ' .. repository.cluster_file(workspace.cluster), exit = 12,
      }
    end
  end
  return planned
end

--- Applies an approved plan. Call it in a step.
--- @param workspace bitte.Workspace
--- @param approved table
--- @return table? cluster the terraform output `cluster`
function workspaces.apply(workspace, approved)
  select_workspace(workspace)
  workspace.terraform:apply(approved)
  return workspace.terraform:output().cluster
end

return workspaces
