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
local git = require 'git'
local health = require 'health'
local intentions = require 'intentions'
local machines = require 'machines'
local parameters = require 'parameters'
local repository = require 'repository'
local services = require 'services'
local settings = require 'settings'
local cloud = require 'terraform_cloud'
local vault_registration = require 'vault_registration'
local waits = require 'waits'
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
    kms = param.string { required = false, help = 'ARN of the KMS key (default: from prepare)' },
    bucket = param.string { required = false, help = 'S3 bucket of the cluster (default: from prepare)' },
    core_image = param.string {
      required = false, help = 'AMI of new servers (default: from the existing repository, or from prepare)',
    },
    client_image = param.string {
      required = false, help = 'AMI of new clients (default: from the existing repository, or from prepare)',
    },
    client_images = param.json {
      default = {}, help = 'client AMIs for additional regions, such as {"us-east-2": "ami-…"}',
    },
    ssh_keys = param.list {
      required = false, help = 'all ssh public keys that are authorized for root, besides the generated key',
    },
    settings = param.json {
      default = {}, help = 'attributes of the cluster block in default.nix, such as {"extraAcmeSANs": ["example.com"]}',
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
      required = false, help = "Terraform Cloud organization (default: the cluster's name)",
    },
    email = param.string { required = false, help = 'contact e-mail address of the Terraform Cloud organization' },
    invite = param.list { default = {}, help = 'e-mail addresses to invite to the organization' },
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
local REPEAT = { on_replay = 'repeat' } -- the step does what is missing, so each attempt must read the present state
local EDITABLE = { on_replay = 'reuse' } -- a later edit of the repository does not outdate the step
local repo = { name = p.cluster, folder = p.folder }
local account = aws.account { profile = p.profile, region = p.region }

-- 1. Check the inputs before anything is created.
step('check the admins', function() administrators.check(account, p) end)
local prepared = step('read the outputs of prepare', function() return settings.read_prepared(account, p) end)
local wanted = settings.of(p, prepared)
local place = step('locate the repository', EDITABLE, function()
  return repository.locate(repo, p.skeleton or p.skeleton_url, wanted)
end)
local is_new_repository = place ~= repository.EXISTS
local flake, client_image
if is_new_repository then
  flake = step('inspect the skeleton', EDITABLE, function() return repository.inspect_skeleton(repo, place) end)
  client_image = step('inspect the images', function() return settings.inspect_images(account, wanted) end)
else
  step('update .gitignore', REPEAT, function() repository.ignore_secrets(repo) end)
  flake = step('inspect the repository', EDITABLE, function() return repository.inspect(repo) end)
end
-- Generation C is the bitte of March to October 2021, which has Consul ACLs and keeps its state in an HTTP backend.
local is_generation_c = repository.generation(flake) == 'C'

local backend = workspaces.choose_backend(repo, p, flake.backend)
local previous_backend = step('read the previous backend', function() return workspaces.read_backend(repo, backend) end)
if previous_backend ~= backend.place then
  gate('approve the backend change', workspaces.backend_question(repo, previous_backend, backend))
end
local cloud_login = backend.kind == 'remote' and { token = cloud.token(p.terraform_token) } or nil

-- 2. Copy the skeleton, `make secrets/nix-public-key-file`, and edit default.nix.
local copied
if is_new_repository then
  copied = step('copy the skeleton', REPEAT, function()
    return repository.copy_skeleton(repo, flake, p.skeleton or p.skeleton_url)
  end)
end
step('generate the nix cache key', REPEAT, function() encrypted.make_cache_key(repo, account) end)
if is_new_repository then
  local diff = step('write the cluster configuration', EDITABLE, function()
    return repository.write_cluster(repo, copied, wanted, {
      client_has_boot_disk = client_image.has_boot_disk, consul_acl = is_generation_c and consul_acl.SETTING or nil,
    })
  end)
  gate('approve the repository', repository.review(repo, diff))
  step('check for skeleton leftovers', EDITABLE, function() repository.check_leftovers(repo, copied, wanted) end)
end
local evaluated = step('evaluate the flake', function() -- fails unless the repository agrees with the parameters
  return settings.evaluate(repo, account, is_new_repository and wanted or settings.without_defaults(wanted, p))
end)

local env = clusters.environment(account.env, backend.env, {
  BITTE_CLUSTER = p.cluster, BITTE_DOMAIN = wanted.domain, BITTE_PROVIDER = 'AWS',
  PATH = setup(function() return clusters.read_path(repo) end),
})
--- @type bitte.Cluster
local cluster = {
  name = p.cluster, folder = p.folder, domain = wanted.domain, account = account, admins = p.admins,
  kms = evaluated.kms, env = env, backend = backend, organization = wanted.terraformOrganization, cloud = cloud_login,
}

-- 3. Create the accounts that the cluster needs outside AWS.
if cloud_login then
  step('create the Terraform Cloud organization', REPEAT, function()
    cloud.organization(cluster.organization, p.email, cloud_login)
  end)
  each('invite', p.invite, REPEAT, function(email) cloud.invite(cluster.organization, email, cloud_login) end)
end
if step('check for an OAuth client', function() return encrypted.needs_oauth_client(cluster) end) then
  local oauth_client = manual('create a Google OAuth client', encrypted.oauth_question(cluster))
  step('encrypt the OAuth credentials', function() encrypted.save_oauth_client(cluster, oauth_client) end)
end

-- 4. Generate the root CA and the other secrets.
step('restore saved secrets', REPEAT, function() encrypted.restore(cluster) end)
each('generate secrets', evaluated.machines, function(name) encrypted.generate(cluster, name) end)
step('verify the secrets', REPEAT, function() encrypted.verify(cluster) end)
step('commit the repository', function()
  return git.commit(('Make the cluster %s'):format(p.cluster), { folder = p.folder })
end)

-- 5. Build the systems while no machine costs money.
step('prebuild the server systems', function() machines.build(cluster, evaluated.machines) end)
step('prebuild and upload the client systems', { timeout = '12h' }, function() clients.cache_systems(cluster) end)

-- 6. `bitte terraform network`, and `bitte terraform core`.
local PLAN, APPLY = { timeout = '30m' }, { timeout = '2h', on_replay = 'repeat' }

local network = workspaces.open(cluster, step('configure network', REPEAT, function()
  return workspaces.configure(cluster, 'network')
end))
local network_plan = step('plan network', PLAN, function() return workspaces.plan(network) end)
local network_approval = network.terraform:approve(network_plan, { name = 'approve network' })
step('apply network', APPLY, function() workspaces.apply(network, network_approval) end)
step('record the backend', function() workspaces.save_backend(cluster) end)

local core = workspaces.open(cluster, step('configure core', REPEAT, function()
  return workspaces.configure(cluster, 'core')
end))
local core_plan = step('plan core', PLAN, function() return workspaces.plan(core) end)
if is_generation_c then
  step('check the Consul ACL setting', function() consul_acl.check_plan(cluster, core_plan, wanted.core_nodes) end)
end
local core_approval = core.terraform:approve(core_plan, {
  name = 'approve core',
  text = 'These machines cost money, and keep running if a later step fails. This recipe has never run on real AWS.',
})
local core_output = step('apply core', APPLY, function() return workspaces.apply(core, core_approval) end)
local addresses = step('record the machine addresses', function() return machines.record(cluster, core_output) end)
local all = machines.at(cluster, addresses)
local servers = machines.servers(all)

-- 7. Connect to the machines.
step('write the ssh configuration', function() machines.write_ssh_config(cluster) end)
local host_keys = wait_until('wait for ssh', waits.poll('15m', function() return machines.scan_keys(cluster, all) end))
step('record the host keys', REPEAT, function() machines.record_keys(cluster, host_keys) end)
wait_until('wait for the first boot', waits.poll('15m', function() return machines.have_booted(cluster, all) end))

-- 8. Start the new machines. Consul's initial tokens expire after an hour, so there is no gate before section 11.
local new = machines.select(all, step('list new machines', function()
  return machines.find_new(all, is_generation_c and consul_acl.find_disabled(cluster, servers) or {})
end))
local first, later = new, {}
step('restore the tokens of core-1', REPEAT, function() bootstrap_tokens.restore(cluster, servers, new) end)
if is_generation_c then -- the other machines need a running Vault
  first, later = machines.servers(new), machines.others(new)
  step('disable the token wait', function() services.disable_token_wait(first) end)
end
local SWITCH = { key = 'name', jobs = #all, timeout = '1h', on_replay = 'repeat' }
local systems = step('build the new machines', function() return machines.build(cluster, machines.names(new)) end)
each('switch the configuration', first, SWITCH, function(machine) machines.switch(cluster, machine, systems) end)
wait_until('wait for healthy servers', waits.poll('30m', services.watch(servers)))
if is_generation_c then
  step('restore the token wait', function() services.restore_token_wait(servers) end)
end

step('save the vault root token', function() encrypted.save_root_token(cluster, servers[1]) end)
step('save the Nomad token', REPEAT, function() bootstrap_tokens.save_nomad_token(cluster, servers[1]) end)
step('commit the tokens', function()
  return git.commit(('Save the tokens of %s'):format(p.cluster), { folder = p.folder, files = { 'encrypted' } })
end)
local consul_token = step('read the consul token', function() return encrypted.read_consul_token(cluster) end)

local unregistered = wait_until('check the Vault registrations', waits.poll('10m', function()
  return vault_registration.find_missing(servers, consul_token)
end))
each('register Vault in Consul', machines.select(servers, unregistered), { key = 'name' }, function(server)
  step('restart Vault', function() vault_registration.restart(server, servers) end)
  wait_until('wait for Vault', waits.poll('10m', function()
    return vault_registration.are_healthy({ server }, consul_token)
  end))
end)
each('start the other machines', later, SWITCH, function(machine) machines.switch(cluster, machine, systems) end)

-- 9. `bitte certs`: sign Vault's intermediate CA.
finally(function() machines.close_tunnels(cluster) end)
local tunnels = step('open tunnels to core-1', function() return machines.open_tunnels(cluster, servers[1]) end)
step('sign the vault intermediate CA', { timeout = '10m', idempotent = true, on_replay = 'repeat' }, function()
  certificates.sign_intermediate(cluster, tunnels.vault)
end)
step('commit the certificates', function()
  return git.commit(('Sign the certificates of %s'):format(p.cluster), { folder = p.folder })
end)

-- 10. `bitte rebuild`: install the certificate chain and any edit, on one machine at a time to preserve the quorum.
local current = step('build all machines', function() return machines.build(cluster, machines.names(all)) end)
each('rebuild', all, { key = 'name' }, function(machine)
  step('switch the configuration', { timeout = '1h', on_replay = 'repeat' }, function()
    machines.switch(cluster, machine, current)
  end)
  step('check the installed certificates', function() certificates.check_installed(cluster, machine) end)
  wait_until('wait for healthy servers', waits.poll('30m', services.watch(servers)))
end)
if is_generation_c then
  step('check the public certificate', function() certificates.check_public(cluster, tunnels.vault) end)
end

-- 11. `bitte terraform consul`, if the cluster has its own intentions.
if flake.has.consul and step('check the Consul intentions', function() return intentions.are_managed(cluster) end) then
  local consul = workspaces.open(cluster, step('configure consul', REPEAT, function()
    return workspaces.configure(cluster, 'consul')
  end), { CONSUL_HTTP_TOKEN = consul_token })
  local consul_plan = step('plan consul', PLAN, function() return workspaces.plan(consul) end)
  local consul_approval = consul.terraform:approve(consul_plan, { name = 'approve consul' })
  step('apply consul', APPLY, function() workspaces.apply(consul, consul_approval) end)
end

-- 12. `bitte terraform clients`. Clients install themselves from the copy of the repository that core-1 uploads to S3.
step('start the upload of the repository', REPEAT, function() services.start_upload(servers[1]) end)
wait_until('wait for the upload', waits.poll('15m', function() return services.has_uploaded(servers[1]) end))
step('cache the client systems', { timeout = '12h' }, function() clients.cache_systems(cluster) end)
local groups = workspaces.open(cluster, step('configure clients', REPEAT, function()
  return workspaces.configure(cluster, 'clients')
end))
local groups_plan = step('plan clients', PLAN, function() return workspaces.plan(groups) end)
local groups_approval = groups.terraform:approve(groups_plan, { name = 'approve clients' })
step('apply clients', APPLY, function() workspaces.apply(groups, groups_approval) end)

-- 13. Wait until the cluster is healthy.
local client_count = step('count the clients', function() return clients.count(cluster) end)
local nomad_token = step('read the nomad token', function() return bootstrap_tokens.read_nomad_token(servers[1]) end)
wait_until('wait for a healthy cluster', waits.poll('20m', function()
  return health.check(cluster, servers, tunnels, client_count, { consul = consul_token, nomad = nomad_token })
end))

local domain = cluster.domain
output { consul = 'https://consul.' .. domain, nomad = 'https://nomad.' .. domain, vault = 'https://vault.' .. domain }
