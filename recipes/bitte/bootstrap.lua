-- Creates a bitte cluster, from a skeleton repository to the first client that accepts jobs. Run prepare first. A
-- second run does only the work that is missing. Machines are repaired, never replaced.
--
--   runbook run recipes/bitte/bootstrap -p cluster=infra-production -p domain=infra.aws.example.com \
--     -p profile=infra -p admins=ada,grace -p skeleton=https://github.com/example/other-ops

local administrators = require 'administrators'
local aws = require 'aws'
local certificates = require 'certificates'
local clusters = require 'clusters'
local encrypted = require 'encrypted'
local git = require 'git'
local machines = require 'machines'
local parameters = require 'parameters'
local proof = require 'proof'
local repository = require 'repository'
local services = require 'services'
local state = require 'state'
local cloud = require 'terraform_cloud'
local workspaces = require 'workspaces'

local p = recipe {
  name = 'bitte/bootstrap',
  summary = 'Create a bitte cluster: repository, network, servers, certificates and clients',
  params = parameters.of({ 'cluster', 'domain', 'profile', 'region', 'admins' }, {
    folder = param.path {
      default = 'infra-ops', help = "directory of the cluster's repository; if it does not exist, it is created from "
        .. 'the template given by the skeleton parameter',
    },
    skeleton = param.string {
      required = false, help = 'directory or git URL of another bitte repository to use as a template',
    },
    skeleton_url = param.url {
      env = 'SKELETON_URL', required = false, may_change = true, help = 'git URL of the template repository; use it '
        .. 'instead of the skeleton parameter if the URL contains credentials',
    },
    core_nodes = param.enum { '3', '5', default = '3', help = 'number of core nodes' },
    kms = param.string { required = false, help = 'ARN of the KMS key (default: the key from the prepare recipe)' },
    bucket = param.string { required = false, help = 'S3 bucket of the cluster (default: the bucket from the prepare '
      .. 'recipe)' },
    core_image = param.string { required = false, help = 'AMI of the servers (default: the AMI from the prepare '
      .. 'recipe)' },
    client_image = param.string { required = false, help = 'AMI of the clients (default: the AMI from the prepare '
      .. 'recipe)' },
    client_images = param.json {
      default = {}, help = 'client AMIs for additional regions, such as {"us-east-2": "ami-…"} (default: the AMIs from '
        .. 'the prepare recipe)',
    },
    ssh_keys = param.list {
      default = {}, help = 'ssh public keys that are authorised for root, in addition to the generated key',
    },
    settings = param.json {
      default = {}, help = 'extra attributes for the cluster block in default.nix, such as {"extraAcmeSANs": '
        .. '["example.com"]}',
    },
    backend = param.enum {
      'remote', 'local', required = false,
      help = 'where terraform stores its state: remote (Terraform Cloud) or local (the secrets/ directory); overrides '
        .. "the repository's backend",
    },
    state_url = param.url {
      required = false, help = 'URL of a terraform HTTP backend; /CLUSTER/WORKSPACE is appended',
    },
    state_user = param.string { required = false, env = 'TF_HTTP_USERNAME', help = 'user name for the terraform HTTP '
      .. 'backend' },
    state_password = param.secret { required = false, env = 'TF_HTTP_PASSWORD', help = 'password for the terraform '
      .. 'HTTP backend' },
    organization = param.string {
      required = false, help = "Terraform Cloud organisation (default: the cluster's name)",
    },
    email = param.string { required = false, help = 'contact e-mail address of the Terraform Cloud organisation' },
    invite = param.list { default = {}, help = 'e-mail addresses to invite to the organisation' },
    terraform_token = param.secret {
      required = false, env = 'TFE_TOKEN', help = 'Terraform Cloud token (default: the token saved by `terraform '
        .. 'login`)',
    },
  }),
  needs = { git = '>=2.31', nix = '>=2.4', ssh = '>=8.4' },
  lock = function(p)
    parameters.refuse_login('skeleton', p.skeleton, 'omit the skeleton parameter, and pass the URL in the environment: '
      .. 'export SKELETON_URL=https://…')
    return 'bitte/' .. p.cluster
  end,
}

-- Who, and with what: nothing is made before both are known.
parameters.check(p)
local account = aws.account { profile = p.profile, region = p.region }
local user = administrators.check(account, p.admins)
local c = clusters.of(p, account)
local prepared = step('see what prepare has made', function()
  local found = state.get('bitte/' .. p.cluster) or {}
  if not p.kms and found.account and found.account ~= account.id then
    fail {
      ('%s was prepared in the AWS account %s, but the profile %s belongs to the account %s')
        :format(p.cluster, found.account, p.profile, account.id),
      hint = 'start a new run, and set -p profile=… to the profile that was used for the prepare '
        .. 'recipe', exit = 12, final = true,
    }
  end
  return found
end)
local wanted = {
  name = p.cluster, domain = c.domain, region = p.region, profile = p.profile, adminNames = p.admins,
  kms = p.kms or prepared.kms, s3Bucket = p.bucket or prepared.bucket, terraformOrganization = c.organization,
  core_image = p.core_image or prepared.core_image, client_image = p.client_image or prepared.client_image,
  client_images = next(p.client_images) and p.client_images or prepared.client_images or {},
  core_nodes = tonumber(p.core_nodes), ssh_keys = p.ssh_keys, more = p.settings,
}
clusters.check_region(wanted.kms, p.region)
local source = repository.find(c, p.skeleton or p.skeleton_url, wanted) -- nil: the repository is there
local bitte = source or repository.generation_of(c)
c.backend = workspaces.backend(c, p, bitte.backend)
workspaces.find_state(c)

if c.backend.kind == 'remote' then
  c.cloud = { token = cloud.token(p.terraform_token) }
  cloud.organization(c.organization, p.email, c.cloud)
  cloud.invite(c.organization, p.invite, c.cloud)
end

-- The repository, which git and nix have to know in full before each look at it.
local copied = source and repository.copy(c, source)
c.use_tools()
encrypted.cache_key(c)
if copied then
  repository.edit(c, copied, wanted)
end
local seen = repository.check(c, wanted)
c.kms = seen.kms
clusters.check_region(c.kms, p.region) -- another admin's clone is the first to say which key it is
encrypted.pages_login(c)
encrypted.make(c, seen.machines)
step('commit the repository', function()
  return git.commit(('Make the cluster %s'):format(c.name), { folder = c.folder })
end)

workspaces.bring(c, 'network')
workspaces.remember_state(c)
local made = workspaces.bring(c, 'core')
local addresses = {}
for name, machine in pairs(made.instances) do
  addresses[name] = machine['public-ip'] or machine.public_ip
end
step('remember the machines', function()
  state.put(('bitte/%s/machines'):format(c.name), addresses)
end)
local all = machines.at(c, addresses)
local servers = machines.servers(all)

-- Once the servers run, their first tokens live for an hour: from here to the certificates nobody is asked anything.
machines.meet(c, all)
local new = machines.new(all)
services.first_start(machines.servers(new), servers, bitte.backend, function()
  machines.set_up(c, new)
  services.wait(servers)
end)
encrypted.keep_root(c, servers[1])
local at = machines.tunnels(c, servers[1])
certificates.sign(c, at.vault, user)
step('commit the certificates', function()
  return git.commit(('Sign the certificates of %s'):format(c.name), { folder = c.folder })
end)
for _, machine in ipairs(all) do -- one after another: of three servers two must always be there
  group('certificates on ' .. machine.name, function()
    machines.set_up(c, { machine })
    certificates.check(c, machine)
    services.wait(servers)
  end)
end

local management = proof.consul_token(c)
if bitte.has.consul then
  workspaces.bring(c, 'consul', { CONSUL_HTTP_TOKEN = management })
end
services.wait_for_upload(servers[1]) -- clients begin with the repository as this server has it
workspaces.bring(c, 'clients')
proof.wait(c, servers, at, seen.clients, management)

output {
  consul = 'https://consul.' .. c.domain, nomad = 'https://nomad.' .. c.domain, vault = 'https://vault.' .. c.domain,
}
