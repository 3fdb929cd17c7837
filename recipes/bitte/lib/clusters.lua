-- The cluster that a recipe works on: what its libraries need to know, and the programs of its repository.

local nix = require 'nix'

local clusters = {}

--- Returns the environment variables for a command, with `more` added. A value of false unsets a variable.
--- @alias bitte.Environment fun(more?: table<string, string|false>): table<string, string|false>

--- @class bitte.Cluster: bitte.Repository
--- @field domain string
--- @field account aws.Account
--- @field admins string[] IAM users
--- @field kms string ARN of the KMS key
--- @field env bitte.Environment
--- @field backend bitte.Backend
--- @field organization string Terraform Cloud organization
--- @field cloud? { token: string } Terraform Cloud credentials, for the remote backend

--- The PATH of the repository's dev shell, which has terraform, sops, cfssl and the other tools. Call it in a step or
--- in `setup`.
--- @param c bitte.Repository
--- @return string
function clusters.read_path(c)
  return nix.shell({ folder = c.folder }).PATH
end

--- Combines sets of environment variables; a later one overrides an earlier one.
--- @param ... table<string, string|false>
--- @return bitte.Environment
function clusters.environment(...)
  local sets = { ... }
  return function(more)
    local all = {}
    for index = 1, #sets + 1 do
      for name, value in pairs(sets[index] or more or {}) do
        all[name] = value
      end
    end
    return all
  end
end

return clusters
