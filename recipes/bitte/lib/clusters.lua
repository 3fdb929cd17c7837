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

--- The environment for terraform, sops, cfssl and the other tools, in the versions of the repository's dev shell. The
--- dev shell is loaded again in each session.
--- @param c bitte.Repository
--- @param domain string
--- @param account aws.Account
--- @param backend bitte.Backend
--- @return bitte.Environment
function clusters.dev_shell(c, domain, account, backend)
  local path = setup(function()
    return nix.shell({ folder = c.folder }).PATH
  end)
  local shell = { BITTE_CLUSTER = c.name, BITTE_DOMAIN = domain, BITTE_PROVIDER = 'AWS', PATH = path }
  return function(more)
    local all = {}
    for _, variables in ipairs { account.env, shell, backend.env, more or {} } do
      for name, value in pairs(variables) do
        all[name] = value
      end
    end
    return all
  end
end

return clusters
