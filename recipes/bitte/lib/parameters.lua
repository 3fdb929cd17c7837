-- Parameters that several recipes take, so that they mean the same in each.

local parameters = {}

-- Those that bitte knows: modules/terraform.nix.
parameters.REGIONS = {
  'ap-northeast-1', 'ap-northeast-2', 'ap-south-1', 'ap-southeast-1', 'ap-southeast-2', 'ca-central-1', 'eu-central-1',
  'eu-north-1', 'eu-west-1', 'eu-west-2', 'eu-west-3', 'sa-east-1', 'us-east-1', 'us-east-2', 'us-west-1', 'us-west-2',
}

local known = {
  cluster = param.string { help = 'name of the cluster in the repository, such as infra-production' },
  domain = param.string { help = 'domain of the cluster, such as infra.aws.example.com' },
  profile = param.string { env = 'AWS_PROFILE', help = "profile in ~/.aws/config for the cluster's account" },
  region = param.enum {
    values = parameters.REGIONS, default = 'eu-central-1', help = 'region of the core nodes, KMS key and bucket',
  },
  admins = param.list { help = 'IAM users with full access, such as ada,grace' },
}

parameters.of = param.picker(known)

--- Ends the run where a parameter that the journal has as it is holds a password or a token. `lock` of a recipe calls
--- it: that is asked before anything is written down.
--- @param name string of the parameter
--- @param text? string its value
--- @param hint string
function parameters.refuse_login(name, text, hint)
  local user, password = (text or ''):match '://([^/?#@:]*):?([^/?#@]*)@'
  if user and (password ~= '' or #user >= 20) then -- no name is that long
    fail {
      ('the URL in the %s parameter contains a password, which would be readable in the '
        .. 'journal'):format(name), hint = hint,
      exit = 2,
      final = true,
    }
  end
end

--- Ends the run, before anything is made, where a name is one that nix, the DNS or IAM would refuse later.
--- @param p table parameters cluster, domain, admins
function parameters.check(p)
  local function check(is_right, problem, hint)
    if not is_right then
      fail { problem, hint = 'start a new run with -p ' .. hint, exit = 2, final = true }
    end
  end
  check(p.cluster:find '^[%a_][%w_-]*$', ('"%s" is not a valid cluster name'):format(p.cluster),
    'cluster=infra-production')
  check(p.domain:find '^[%w_][%w_.-]*%.%a[%w-]*%.?$', ('"%s" is not a valid domain'):format(p.domain),
    'domain=infra.aws.example.com')
  check(p.admins[1], 'at least one admin is required', 'admins=ada,grace')
  local seen = {}
  for _, name in ipairs(p.admins) do
    check(name:find '^[%w+=.@_-]+$', ('"%s" is not a valid IAM user name'):format(name), 'admins=ada,grace')
    check(not seen[name], ('the admin %s is listed twice'):format(name), 'admins=ada,grace')
    seen[name] = true
  end
end

return parameters
