-- Creates a bitte cluster, from a skeleton repository to the first client that accepts jobs. Run prepare first. A
-- second run does only the work that is missing. Machines are repaired, never replaced.
--
--   runbook run recipes/bitte/bootstrap -p cluster=infra-production -p domain=infra.aws.example.com \
--     -p profile=infra -p admins=ada,grace -p skeleton=plutus-ops -p backend=local

local administrators = require 'administrators'
local aws = require 'aws'
local bootstrap_tokens = require 'bootstrap_tokens'
local certificates = require 'certificates'
local clients = require 'clients'
local clusters = require 'clusters'
local consul_acl = require 'consul_acl'
local encrypted = require 'encrypted'
local first_start = require 'first_start'
local git = require 'git'
local intentions = require 'intentions'
local late_edits = require 'late_edits'
local machines = require 'machines'
local parameters = require 'parameters'
local proof = require 'proof'
local repository = require 'repository'
local services = require 'services'
local state = require 'state'
local cloud = require 'terraform_cloud'
local vault_registration = require 'vault_registration'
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

parameters.check(p)
local domain = p.domain:lower():gsub('%.$', '')
local organization = p.organization or p.cluster
local repo = { name = p.cluster, folder = p.folder }

-- 1. Check the IAM users, and read the results of the prepare recipe.
local account = aws.account { profile = p.profile, region = p.region }
local user = administrators.check(account, p.admins, p)
local prepared = step('read the outputs of prepare', function()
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
  name = p.cluster, domain = domain, region = p.region, profile = p.profile, adminNames = p.admins,
  kms = p.kms or prepared.kms, s3Bucket = p.bucket or prepared.bucket, terraformOrganization = organization,
  core_image = p.core_image or prepared.core_image, client_image = p.client_image or prepared.client_image,
  client_images = next(p.client_images) and p.client_images or prepared.client_images or {},
  core_nodes = tonumber(p.core_nodes), ssh_keys = p.ssh_keys, more = p.settings,
}
clusters.check_region(wanted.kms, p.region)

-- 2. Find the repository or its skeleton, and reject an unsupported version of bitte before anything is created.
local place = step('locate the repository', function()
  return repository.locate(repo, p.skeleton or p.skeleton_url, wanted)
end)
local is_new_repository = place ~= repository.EXISTS
local flake
if is_new_repository then
  flake = step('inspect the skeleton', function() return repository.inspect_skeleton(repo, place) end)
else
  flake = step('inspect the repository', { on_replay = 'repeat' }, function()
    return repository.inspect(repo)
  end)
end
local is_generation_c = repository.generation(flake) == 'C'
wanted.consul_acl = is_generation_c and consul_acl.SETTING or nil

-- 3. Choose the backend for terraform's state, and create the Terraform Cloud organisation if it is used.
local backend = workspaces.choose_backend(repo, p, flake.backend)
workspaces.confirm_backend(repo, backend)
local cloud_credentials
if backend.kind == 'remote' then
  cloud_credentials = { token = cloud.token(p.terraform_token) }
  cloud.organization(organization, p.email, cloud_credentials)
  cloud.invite(organization, p.invite, cloud_credentials)
end

-- 4. Copy the skeleton, `make secrets/nix-public-key-file`, and edit default.nix. The operator may edit the copy at any
-- time, which does not outdate the steps with 'reuse'.
local copied
if is_new_repository then
  copied = step('copy the skeleton', { on_replay = 'repeat' }, function()
    return repository.copy_skeleton(repo, flake)
  end)
end
local env = clusters.dev_shell(repo, domain, account, backend)
step('generate the nix cache key', { on_replay = 'repeat' }, function()
  encrypted.make_cache_key(repo, env)
end)
if is_new_repository then
  local diff = step('write the cluster configuration', { on_replay = 'reuse' }, function()
    local has_boot_disk = clients.has_boot_disk(account, wanted.client_image, p.cluster)
    return repository.write_cluster(repo, copied, wanted, has_boot_disk)
  end)
  gate('approve the repository', repository.review(repo, diff))
  step('check for skeleton leftovers', { on_replay = 'reuse' }, function()
    repository.check_leftovers(repo, copied, wanted)
  end)
end
local evaluated = step('evaluate the flake', function() return repository.evaluate(repo, wanted) end)
clusters.check_region(evaluated.kms, p.region) -- in another admin's clone, only the repository names the KMS key

--- @type bitte.Cluster
local cluster = {
  name = p.cluster, folder = p.folder, domain = domain, account = account, kms = evaluated.kms, env = env,
  backend = backend, organization = organization, cloud = cloud_credentials,
}

-- 5. Create the Google OAuth client of the monitoring pages.
local needs_oauth_client = step('check for an OAuth client', function()
  return encrypted.needs_oauth_client(cluster)
end)
if needs_oauth_client then
  local oauth_client = manual('create a Google OAuth client', encrypted.oauth_question(cluster))
  step('encrypt the OAuth credentials', function() encrypted.save_oauth_client(cluster, oauth_client) end)
end

-- 6. Generate the root CA and the other secrets, and commit.
step('restore saved secrets', { on_replay = 'repeat' }, function() encrypted.restore(cluster) end)
each('generate secrets', evaluated.machines, function(name) encrypted.generate(cluster, name) end)
step('verify the secrets', { on_replay = 'repeat' }, function() encrypted.verify(cluster) end)
step('commit the repository', function()
  return git.commit(('Make the cluster %s'):format(p.cluster), { folder = p.folder })
end)

-- 7. Build and upload the systems while no machine costs money. Then `bitte terraform network`.
each('prebuild', evaluated.machines, function(name) first_start.build(cluster, name) end)
step('prebuild and upload the client systems', { timeout = '12h' }, function() clients.cache_systems(cluster) end)
workspaces.bitte_terraform(cluster, 'network')
step('record the backend', function() workspaces.save_backend(cluster) end)

-- 8. `bitte terraform core`
log('warning: this recipe has never run on real AWS or NixOS. The machines of the next plan cost money, and '
  .. 'keep running if a later step fails. See "Status" in the README of recipes/bitte')
local core = workspaces.bitte_terraform(cluster, 'core', nil, function(planned)
  if is_generation_c then
    consul_acl.check_plan(cluster, planned, wanted.core_nodes)
  end
end)
local addresses = {}
for name, machine in pairs(core.instances) do
  addresses[name] = machine['public-ip'] or machine.public_ip
end
step('record the machine addresses', function() state.put(('bitte/%s/machines'):format(p.cluster), addresses) end)
local all_machines = machines.at(cluster, addresses)
local servers = machines.servers(all_machines)

-- 9. Provision the new machines. Consul's initial tokens expire after an hour, so there is no gate before section 12.
machines.wait_for_ssh(cluster, all_machines)
local new_machines = machines.find_new(all_machines)
step('restore the tokens of core-1', { on_replay = 'repeat' }, function()
  bootstrap_tokens.restore(cluster, servers, new_machines)
end)
if is_generation_c then
  step('disable the token wait', function()
    services.disable_token_wait(machines.servers(new_machines))
  end)
end
local first_machines, later_machines = new_machines, {}
if is_generation_c then
  first_machines, later_machines = first_start.split(new_machines)
end
machines.bitte_rebuild(cluster, first_machines)
if is_generation_c then
  consul_acl.repair(cluster, servers)
end
services.wait(servers)
if is_generation_c then
  step('restore the token wait', function() services.restore_token_wait(servers) end)
end
step('save the vault root token', function() encrypted.save_root_token(cluster, servers[1]) end)
step('save the Nomad token', { on_replay = 'repeat' }, function()
  bootstrap_tokens.save_nomad_token(cluster, servers[1])
end)
step('commit the tokens', function()
  return git.commit(('Save the tokens of %s'):format(p.cluster), { folder = p.folder, files = { 'encrypted' } })
end)
local consul_token = proof.read_consul_token(cluster)
vault_registration.repair(servers, consul_token)
if later_machines[1] then
  group('start the other machines', function() machines.bitte_rebuild(cluster, later_machines) end)
end

-- 10. `bitte certs --domain DOMAIN`: sign vault's intermediate CA.
local tunnels = machines.open_tunnels(cluster, servers[1])
step('sign the vault intermediate CA', { timeout = '10m', idempotent = true, on_replay = 'repeat' }, function()
  certificates.bitte_certs(cluster, tunnels.vault, user)
end)
step('commit the certificates', function()
  return git.commit(('Sign the certificates of %s'):format(p.cluster), { folder = p.folder })
end)

-- 11. `bitte rebuild`: install the certificate chain, on one machine at a time to preserve the quorum.
for _, machine in ipairs(all_machines) do
  group('certificates on ' .. machine.name, function()
    machines.bitte_rebuild(cluster, { machine })
    step('check the installed certificates', function() certificates.check_installed(cluster, machine) end)
    services.wait(servers)
  end)
end
if is_generation_c then
  step('check the public certificate', function()
    first_start.check_public_certificate(cluster, tunnels.vault, user)
  end)
end

-- 12. `bitte terraform consul`, if the cluster has its own intentions.
if flake.has.consul and step('check the Consul intentions', function() return intentions.are_managed(cluster) end) then
  workspaces.bitte_terraform(cluster, 'consul', { CONSUL_HTTP_TOKEN = consul_token })
end

-- 13. `bitte terraform clients`. Clients install themselves from the copy of the repository that core-1 uploads to S3.
services.wait_for_upload(servers[1])
step('cache the client systems', { timeout = '12h' }, function() clients.cache_systems(cluster) end)
workspaces.bitte_terraform(cluster, 'clients')

-- 14. Wait until the cluster is healthy.
local client_count = step('count the clients', function() return late_edits.count_clients(cluster) end)
proof.wait_until_healthy(cluster, servers, tunnels, client_count, consul_token, vault_registration.problem)

output { consul = 'https://consul.' .. domain, nomad = 'https://nomad.' .. domain, vault = 'https://vault.' .. domain }
