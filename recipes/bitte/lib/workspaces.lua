-- Terraform's workspaces of a cluster. Each has a configuration that nix makes, and all run in the repository's own
-- folder, one after another.

local fs = require 'fs'
local json = require 'json'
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

--- Where terraform keeps its state: as the repository says, or a parameter instead.
--- @param c table
--- @param p table parameters backend, state_url, state_user, state_password, terraform_token
--- @param own string the kind of the repository
--- @return table { kind, place, block, options = fun(name): table? }: place is its name for people, and block what
---   terraform reads as `backend`
function workspaces.backend(c, p, own)
  local kind = p.state_url and 'http' or p.backend or own
  if kind == 'http' and not p.state_url then
    fail {
      "this version of bitte stores its terraform state on a private server that belongs to bitte's developers",
      hint = 'start a new run with -p backend=remote to use Terraform Cloud, or with -p state_url=URL to use an HTTP '
        .. 'backend',
      exit = 12,
      final = true,
    }
  end
  if kind ~= 'local' then
    c.log_in { TF_CLI_ARGS_init = '-reconfigure' } -- else another password counts as another place
  end
  return {
    kind = kind,
    place = kind == 'remote' and 'Terraform Cloud, organisation ' .. c.organization
      or kind == 'http' and p.state_url:gsub('//[^/]*@', '//'):gsub('/$', '')
      or kind == 'local' and c.folder .. '/secrets' or kind,
    -- terraform 0.12 reads neither login from variables
    block = kind == 'remote' and { remote = {
        organization = c.organization, workspaces = { { prefix = c.name .. '_' } }, token = p.terraform_token,
      } }
      or kind == 'http' and { http = { username = p.state_user, password = p.state_password } }
      or { [kind] = {} },
    options = function(name)
      if kind == 'http' then
        local url = ('%s/%s/%s'):format(p.state_url:gsub('/$', ''), c.name, name)
        return { address = url, lock_address = url, unlock_address = url }
      end
      return kind == 'local' and { path = ('secrets/%s.tfstate'):format(name) } or nil
    end,
  }
end

local function place_key(c)
  return ('bitte/%s/terraform'):format(c.name)
end

--- Asks a person before terraform looks for its state in another place than the last run: where it finds none, it makes
--- all of the cluster a second time.
--- @param c table
function workspaces.find_state(c)
  local before = step('see where terraform has kept its state', function()
    return state.get(place_key(c)) or c.backend.place
  end)
  if before ~= c.backend.place then
    gate('look for the state in another place', {
      text = ('Terraform has kept what it knows of %s in `%s`, and would now look in `%s`. If nobody has moved it '
        .. 'there, it would make the cluster a second time: then deny, `runbook cancel`, and begin a new run with the '
        .. 'parameters `backend`, `state_url` and `organization` of the last one.')
        :format(c.name, before, c.backend.place),
    })
  end
end

--- Remembers for later runs where the state is.
--- @param c table
function workspaces.remember_state(c)
  step('remember where terraform keeps its state', function()
    state.put(place_key(c), c.backend.place)
  end)
end

--- A machine whose provisioner failed is one that terraform wants to replace. It is kept, and set up by us.
local function keep(infra, machines)
  for _, name in ipairs(machines) do
    local answer = infra:run { 'untaint', '-allow-missing', 'aws_instance.' .. name, idempotent = true, check = false }
    if answer.code == 0 and answer.stdout:find 'untainted' then
      log(name .. ' was tainted; it has been untainted so that terraform does not replace it')
    end
  end
end

--- Makes what a workspace describes, once a person has seen the plan.
--- @param c table
--- @param name string
--- @param more? table variables for terraform
--- @return table? its output `cluster`
function workspaces.bring(c, name, more)
  local needed = step('configure ' .. name, function()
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
  local planned = step('plan ' .. name, { timeout = '30m' }, function()
    keep(infra, place(c, name, needed))
    return infra:plan()
  end)
  local approved = infra:approve(planned)
  return step('apply ' .. name, { timeout = '2h' }, function()
    place(c, name, needed)
    infra:apply(approved)
    return infra:output().cluster
  end)
end

return workspaces
