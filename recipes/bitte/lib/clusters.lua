-- The cluster that a recipe works on: what its libraries need to know, and the programs of its repository.

local nix = require 'nix'

local clusters = {}

--- Fails unless the key is in the region of the run: bitte puts a cluster where its key is.
--- @param key? string ARN
--- @param region string
function clusters.check_region(key, region)
  local its = (key or ''):match '^arn:[%w-]+:kms:([%w-]+):'
  if its and its ~= region then
    fail {
      ('the cluster and its key are in %s, but this run is for %s'):format(its, region),
      hint = ('start a new run with -p region=%s'):format(its), exit = 2, final = true,
    }
  end
end

--- A cluster. `env` returns variables for its programs; until use_tools was called they are those of this machine.
--- @param p table parameters cluster, folder, domain, organization
--- @param account aws.Account
--- @return table
function clusters.of(p, account)
  local domain = p.domain:lower():gsub('%.$', '')
  local c = {
    name = p.cluster, folder = p.folder, domain = domain, organization = p.organization or p.cluster, account = account,
  }
  local own = {}

  --- @param more? table<string, string|false> false: it has none
  function c.env(more)
    local all = {}
    for _, variables in ipairs { own, more or {} } do
      for name, value in pairs(variables) do
        all[name] = value
      end
    end
    return all
  end

  --- More variables for all of them.
  --- @param variables table<string, string>
  function c.log_in(variables)
    for name, value in pairs(variables) do
      own[name] = value
    end
  end

  --- Takes terraform, sops, cfssl and all others in the versions that the repository has in its dev shell.
  function c.use_tools()
    own.PATH = setup(function()
      return nix.shell({ folder = c.folder }).PATH
    end)
  end

  c.log_in(account.env)
  c.log_in { BITTE_CLUSTER = p.cluster, BITTE_DOMAIN = domain, BITTE_PROVIDER = 'AWS' }
  return c
end

return clusters
