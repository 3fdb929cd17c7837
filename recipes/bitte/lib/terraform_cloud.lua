-- Terraform Cloud: the organisation that keeps a cluster's state, its members and its workspaces.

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
      ('Terraform Cloud requires an e-mail address to create the organisation %s'):format(name),
      hint = 'runbook cancel @last; then start a new run with -p email=ADDRESS', exit = 12,
    }
  elseif status == 422 then
    fail {
      ('Terraform Cloud rejected the name %s: it is taken or invalid'):format(name),
      hint = 'runbook cancel @last; then start a new run with a different -p organization=NAME', exit = 12,
    }
  elseif status == 404 then
    fail {
      'this Terraform Cloud token has no permission to create resources here: a user token is required',
      hint = 'log in as a user with: terraform login; then runbook resume', exit = 12,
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
      hint = 'terraform login; then runbook resume', exit = 12,
    }
  end)
end

--- The organisation of a cluster; made unless it is there.
--- @param name string
--- @param email? string of who gets its mail
--- @param options table token
function cloud.organization(name, email, options)
  step('make the organisation ' .. name, { on_replay = 'repeat' }, function()
    return make('/organizations', name, options, {
      type = 'organizations', attributes = { name = name, email = email },
    }).id
  end)
end

--- Invites people; who is invited already stays so.
--- @param name string of the organisation
--- @param people string[] e-mail addresses
--- @param options table token
function cloud.invite(name, people, options)
  --- Of a list, which comes in pages, the one whose attribute has this value.
  local function find(list, attribute, value)
    local path = ('/organizations/%s/%s'):format(name, list)
    for _, one in ipairs(ask('get', path, { token = options.token, query = { q = value } }) or {}) do
      if one.attributes[attribute] == value then
        return one
      end
    end
  end
  each('invite', people, { on_replay = 'repeat' }, function(email)
    if find('organization-memberships', 'email', email) then
      return 'invited already'
    end
    ask('post', ('/organizations/%s/organization-memberships'):format(name), options, {
      data = {
        type = 'organization-memberships', attributes = { email = email },
        relationships = { teams = { data = { { type = 'teams', id = find('teams', 'name', 'owners').id } } } },
      },
    })
    return 'invited'
  end)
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
