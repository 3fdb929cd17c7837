-- Terraform Cloud: the organization that keeps a cluster's state, its members and its workspaces.

local http = require 'http'
local process = require 'process'

local cloud = {}

local HOST = 'app.terraform.io'

--- Asks Terraform Cloud. What is not there is nil.
--- @param method string 'get', 'post', 'patch'
--- @param path string below /api/v2
--- @param options table token, query
--- @param document? table
--- @return table? what stands under `data`
local function ask(method, path, options, document)
  local answer = http[method](('https://%s/api/v2%s'):format(HOST, path), {
    bearer = options.token, query = options.query, decode = 'json',
    expect = method == 'get' and { 200, 404 } or { 200, 201 },
    headers = document and { ['Content-Type'] = 'application/vnd.api+json' }, json = document,
    idempotent = method ~= 'get' or nil, -- names are unique: who sends it again is refused, and looks
  })
  return answer.status ~= 404 and answer.value.data or nil
end

--- Makes something that has a name, unless it is there.
local function make(path, name, options, document)
  local there = ask('get', ('%s/%s'):format(path, name), options)
  if there then
    return there
  end
  local is_made, made = pcall(ask, 'post', path, options, { data = document })
  if is_made then
    return made
  end
  there = ask('get', ('%s/%s'):format(path, name), options) -- an attempt that was cut off has made it
  if there then
    return there
  end
  local status = type(made) == 'table' and made.detail and made.detail.status
  if status == 422 and document.type == 'organizations' and not document.attributes.email then
    fail {
      ('Terraform Cloud requires an e-mail address to create the organization %s'):format(name),
      hint = 'start a new run with -p email=ADDRESS', exit = 12, final = true,
    }
  elseif status == 422 then
    fail {
      ('Terraform Cloud rejected the name %s: it is taken or invalid'):format(name),
      hint = "start a new run with another -p organization=NAME, and set terraformOrganization in the cluster's "
        .. 'default.nix to it',
      exit = 12, final = true,
    }
  elseif status == 404 then
    fail {
      'this Terraform Cloud token has no permission to create resources here: a user token is required',
      hint = 'log in as a user with: terraform login', exit = 12,
    }
  end
  error(made, 0)
end

--- The token with which terraform itself logs in, as it is now.
--- @param given? string secret
--- @return string secret
function cloud.token(given)
  return given or setup(function()
    local found = process.run {
      'sh', '-c', 'cat ~/.terraform.d/credentials.tfrc.json', decode = 'json', check = false, quiet = true,
      reads = true, keep = { '' },
    }
    local login = found.code == 0 and found.value.credentials[HOST]
    return login and login.token or fail {
      'terraform has no credentials for Terraform Cloud, which stores the state',
      hint = 'terraform login', exit = 12,
    }
  end)
end

--- Creates an organization unless it exists. Call it in a step.
--- @param name string
--- @param email? string its contact address
--- @param options table token
function cloud.organization(name, email, options)
  local actual = make('/organizations', name, options, {
    type = 'organizations', attributes = { name = name, email = email },
  }).attributes.email
  if email and actual and actual:lower() ~= email:lower() then
    fail {
      ('the organization %s exists with the e-mail address %s, not %s'):format(name, actual, email),
      hint = "change the address in the organization's settings, or cancel this run and omit the email parameter",
      exit = 12,
    }
  end
end

--- Invites someone to the team `owners`, unless they are already invited. Call it in a step.
--- @param name string of the organization
--- @param email string
--- @param options table token
function cloud.invite(name, email, options)
  --- Searches a paginated list for the entry whose attribute has this value.
  local function find(list, attribute, value)
    local path = ('/organizations/%s/%s'):format(name, list)
    for _, one in ipairs(ask('get', path, { token = options.token, query = { q = value } }) or {}) do
      if one.attributes[attribute] == value then
        return one
      end
    end
  end
  if not find('organization-memberships', 'email', email) then
    ask('post', ('/organizations/%s/organization-memberships'):format(name), options, {
      data = {
        type = 'organization-memberships', attributes = { email = email },
        relationships = { teams = { data = { { type = 'teams', id = find('teams', 'name', 'owners').id } } } },
      },
    })
  end
end

--- A workspace that only keeps the state: where Terraform Cloud runs terraform itself, it has neither nix nor logins.
--- @param organization string
--- @param name string
--- @param options table token
function cloud.workspace(organization, name, options)
  local path = ('/organizations/%s/workspaces'):format(organization)
  local there = make(path, name, options, { type = 'workspaces', attributes = { name = name, operations = false } })
  if there.attributes.operations ~= false then
    ask('patch', ('%s/%s'):format(path, name), options, {
      data = { type = 'workspaces', attributes = { operations = false } },
    })
  end
end

return cloud
