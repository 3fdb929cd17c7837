-- Mocks for the tests of recipes/bitte and its demo: a skeleton, and the repository that is made of it, with its nix,
-- sops, git and terraform.

local crypto = require 'crypto'
local fs = require 'fs'
local json = require 'json'
local skeleton = require 'skeleton'
local test = require 'test'

local M = {}

local CLUSTER = [[
{ self, lib, pkgs, config, ... }:
let
  amis = { us-east-2 = "ami-0a2b3c4d5e6f70819"; };
in {
  users.extraUsers.root.openssh.authorizedKeys.keys = pkgs.ssh-keys.devOps ++ [ "ssh-ed25519 AAAAC3Nza bob@home" ];
  cluster = {
    name = "old-playground";
    adminNames = [ "bob" ];
    adminGithubTeamNames = [ "strangers" ];
    domain = "old.example.org";
    extraAcmeSANs = [ "*.old-finance.io" ];
    kms =
      "arn:aws:kms:us-east-2:210987654321:key/0a1b2c3d";
    s3Bucket = "old-ops";
    terraformOrganization = "old-organisation";
    autoscalingGroups.client.modules = [ (self.inputs.bitte + /profiles/zfs-runtime.nix) ];
    instances = {
      core-1 = { privateIP = "172.16.0.10"; ami = "ami-0a1a1a1a1a1a1a1a1"; };
      core-2 = { privateIP = "172.16.1.10"; ami = "ami-0a1a1a1a1a1a1a1a1"; };
      core-3 = { privateIP = "172.16.2.10"; ami = "ami-0a1a1a1a1a1a1a1a1"; };
      monitoring = { privateIP = "172.16.0.20"; ami = "ami-0a1a1a1a1a1a1a1a1"; };
    };
  };
}
]]

--- The files of a skeleton, in a folder.
--- @param folder string
--- @return table<string, string>
function M.skeleton(folder)
  return {
    [folder .. '/flake.nix'] = '{ domain = "old.example.org"; deploySshKey = "./secrets/ssh-old-playground"; '
      .. 'keys = "old-playground-0:b2xk"; }\n',
    [folder .. '/clusters/old/playground/default.nix'] = CLUSTER,
    [folder .. '/encrypted/ca.json'] = '{"cert":"that of others"}',
    [folder .. '/.gitignore'] = 'result\n',
  }
end

--- A path as the run has it. `folder` is also an option of some calls, which hides that of the run.
local function at(call, path)
  return path:sub(1, 1) == '/' and path or ('%s/%s'):format(getmetatable(call).__index.folder, path)
end

--- Encrypted files are plain ones here.
local function read(path)
  return json.decode(fs.read(path))
end

local function write(path, value)
  fs.write(path, json.encode(value), { parents = true })
end

--- The certificate that the machines of a run get, with its chain.
function M.certificate(call)
  return read(at(call, 'infra-ops/encrypted/cert.json')).full
end

--- Whether the cluster's own configuration enables Consul's ACLs.
function M.enables_acls(call)
  return fs.read(at(call, 'infra-ops/clusters/infra/production/default.nix')):find 'services%.consul%.acl' ~= nil
end

-- Like bitte's default, this rebuilds the machine from a channel that its nix can no longer evaluate.
local USER_DATA = '### https://nixos.org/channels/nixpkgs-unstable nixos\n{ environment.etc.ready.text = "true"; }'

--- Whether the servers have user data that writes /etc/ready.
function M.has_working_user_data(call)
  local function user_data_in(file)
    return read(at(call, 'infra-ops/' .. file)).resource.aws_instance['core-1'].user_data
  end
  local user_data = user_data_in 'runbook_override.tf.json' or user_data_in 'config.tf.json'
  return user_data ~= USER_DATA and user_data:find 'ready' ~= nil
end

--- What generate-secrets does, with the faults of the real one: it looks for the CA only in secrets/, and makes the key
--- of consul each time.
local function generate(folder, count)
  if not fs.exists(folder .. '/encrypted/nix-cache.json') then
    write(folder .. '/encrypted/nix-cache.json', {
      private = fs.read(folder .. '/secrets/nix-secret-key-file'),
      public = fs.read(folder .. '/secrets/nix-public-key-file'),
    })
  end
  if not fs.exists(folder .. '/secrets/ca.pem') then
    local ca = { cert = 'CA ' .. count, key = 'key of CA ' .. count, csr = 'csr' }
    fs.write(folder .. '/secrets/ca.pem', ca.cert, { parents = true })
    fs.write(folder .. '/secrets/ca-key.pem', ca.key)
    write(folder .. '/encrypted/ca.json', ca)
  end
  local authority = fs.read(folder .. '/secrets/ca.pem')
  for name, value in pairs {
    cert = { cert = 'signed by ' .. authority, key = 'key', csr = 'csr', ca = authority, full = 'old chain' },
    ['consul-core'] = { encrypt = 'gossip ' .. count, acl = { tokens = { master = 'master' } } },
    ['consul-clients'] = { encrypt = 'gossip ' .. count },
    nomad = { server = { encrypt = 'gossip' } },
  } do
    local path = ('%s/encrypted/%s.json'):format(folder, name)
    if not fs.exists(path) then
      write(path, value)
      if name == 'cert' then
        fs.write(folder .. '/secrets/cert.pem', value.cert)
        fs.write(folder .. '/secrets/full.pem', value.full)
      end
    end
  end
end

--- The strings of a list that a nix file assigns to a name, or nil.
local function list_in(text, name)
  local list, items = text:match(name .. ' = [^%[;]*(%b[])'), {}
  for item in (list or ''):gmatch '"(.-)"' do
    items[#items + 1] = item
  end
  return list and items
end

local function cluster_text(folder, name)
  return fs.read(('%s/clusters/%s/default.nix'):format(folder, (name:gsub('%-', '/', 1))))
end

--- The evaluated `cluster` of a cluster's file, with what the recipes compute from it.
function M.facts(folder, name)
  local text = cluster_text(folder, name)
  local found = skeleton.facts(text)
  found.adminNames, found.extraAcmeSANs = list_in(text, 'adminNames'), list_in(text, 'extraAcmeSANs')
  found.machines, found.groups, found.clients = {}, {}, 2
  found.s3Cache = ('s3://%s/infra/binary-cache/?region=eu-central-1'):format(found.s3Bucket)
  for machine, ip, ami in text:gmatch '([%w-]+) = { privateIP = "([%d.]+)"; ami = "(.-)"' do
    found.machines[machine] = { privateIP = ip, ami = ami }
  end
  for region, ami in text:match('amis = (%b{})'):gmatch '([%w-]+) = "(.-)"' do
    found.groups[region == found.region and 'client' or 'client-' .. region] = { region = region, ami = ami }
  end
  return found
end

--- The configuration of a workspace, as much of it as recipes look at.
local function configuration_of(folder, workspace, told)
  local resources = {}
  if workspace == 'consul' then
    resources.consul_intention = { node_postgres = { action = 'allow' } }
    resources.consul_intention.web_api = not told.only_samples and { action = 'allow' } or nil
  elseif workspace == 'core' then
    resources.aws_instance, resources.aws_subnet = {}, {}
    for name in pairs(M.facts(folder, 'infra-production').machines) do
      resources.aws_instance[name] = {
        ami = 'ami-1', instance_type = 't3a.xlarge', user_data = told.user_data or USER_DATA,
        provisioner = { { ['local-exec'] = { interpreter = { 'bitte', ('${aws_eip.%s.public_ip}'):format(name) } } } },
      }
    end
    for number = 1, 3 do
      resources.aws_subnet['core-' .. number] = { cidr_block = ('172.16.%d.0/24'):format(number - 1) }
    end
  elseif workspace == 'clients' then
    resources.aws_launch_configuration = {
      client = {
        provider = 'aws.eu_central_1', name_prefix = 'client-', image_id = 'ami-2', instance_type = 't3a.medium',
        user_data = '"${here}"\n', root_block_device = { volume_size = 100 }, security_groups = { 'sg-1' },
      },
    }
    resources.aws_autoscaling_group = {
      client = { launch_configuration = '${aws_launch_configuration.client.name}', min_size = 0 },
    }
  end
  return { resource = resources, output = { type = { value = '${aws_launch_configuration.client.instance_type}' } } }
end

--- The repository's nix, sops and git. `state` counts key pairs.
--- @param told? table workspaces, backend: those of the skeleton; tracked: what git has of secrets/; pages: true if its
---   machines want a login of Google; user_data: that of the servers, instead of bitte's default; only_samples:
---   true if it has no Consul intentions of its own
function M.repository(told)
  local made, count, tracked = { pairs = 0 }, 0, nil
  told = told or {}
  local function names(folder)
    return table.concat(fs.exists(folder) and fs.glob('encrypted/*', { root = folder }) or {}, ' ')
  end
  -- A flake is what git tracks.
  local function evaluated(answer)
    return function(call)
      if rawget(call, 'folder') and names(at(call, call.folder)) ~= tracked then
        return test.failure('RB0612', "path '/nix/store/…-source/encrypted/…' does not exist")
      end
      return answer(call)
    end
  end
  return {
    ['nix.eval'] = evaluated(function(call)
      if call.apply:find 'acl%.enabled' then
        return M.enables_acls(call)
      elseif call.apply:find 'acme' then
        return told.backend == 'http'
      elseif call.attribute:find '%.nodes$' then
        return told.pages or false
      elseif call.apply:find 'authorizedKeys' then
        return list_in(cluster_text(at(call, call.folder), 'infra-production'), 'authorizedKeys%.keys')
      elseif call.attribute ~= 'clusters' then
        local facts = M.facts(at(call, call.folder), call.attribute:match '^clusters%.([%w-]+)')
        facts.groups = call.apply:find 's3Cache' and { 'client' } or facts.groups
        return facts
      end
      return {
        [call.flake and 'old-playground' or 'infra-production'] = {
          workspaces = told.workspaces or { 'clients', 'consul', 'core', 'network' },
          backends = { told.backend or 'remote' },
        },
      }
    end),
    ['nix.shell'] = { PATH = '/of/the/repository' },
    ['nix.run'] = evaluated(function(call)
      count = count + 1
      generate(at(call, call.folder), count)
      return {}
    end),
    ['nix.build'] = evaluated(function(call)
      local workspace = call.attribute:match '%.tf%.(%w+)%.output$'
      if workspace then
        write(at(call, call.link), configuration_of(at(call, call.folder), workspace, told))
      end
      local certificate = fs.read(at(call, call.folder .. '/encrypted/cert.json'))
      return '/nix/store/' .. crypto.sha256(call.attribute .. certificate):sub(1, 8)
        .. (M.enables_acls(call) and '-acl' or '')
    end),
    ['sops.decrypt'] = function(call)
      local values = read(at(call, call.file))
      return call.key and values[call.key] or values
    end,
    ['sops.encrypt'] = function(call)
      write(at(call, call.file), call.data)
      return call.file
    end,
    ['git.clone'] = function(call)
      for path, text in pairs(M.skeleton(at(call, call.folder))) do
        fs.write(path, text, { parents = true })
      end
      return { commit = 'abc' }
    end,
    ['git.run'] = function(call)
      if call.list[1] == 'add' then
        tracked = names(at(call, call.folder))
      elseif call.list[1] == 'ls-files' then
        return { text = told.tracked or '' }
      elseif call.list[1] ~= 'init' and call.list[1] ~= 'write-tree' and call.list[1] ~= 'diff' then
        error('unknown git command ' .. call.list[1])
      end
      return { text = 'what is changed' }
    end,
    ['git.commit'] = function(call)
      tracked = names(at(call, call.folder))
      return { commit = 'abc' }
    end,
    ['process.run'] = function(call)
      local words = call.argv
      local function here(path) return at(call, (call.cwd and call.cwd .. '/' or '') .. path) end
      if words[1] == 'realpath' then
        return { text = '/here/' .. words[3] }
      elseif words[1] == 'mv' then
        local from, to = here(words[#words - 1]), here(words[#words])
        if not fs.exists(from) or fs.exists(to) then
          return { code = 1 }
        end
        fs.copy(from, to, { parents = true })
        fs.remove(from, { recursive = true })
      elseif words[1] == 'nix' and words[2] == 'copy' then
        local needed_file = words[4]:match 'secret%-key=(.+)' or call.env.NIX_SSHOPTS:match '%-F (%S+)'
        return { code = fs.exists(here(needed_file)) and 0 or 1 }
      elseif words[1] == 'sh' and words[3]:find 'nix%-store' then
        made.pairs = made.pairs + 1
        for _, half in ipairs { 'public', 'secret' } do
          fs.write(here(('nix-%s-key-file'):format(half)), ('%s:%s %d'):format(words[4], half, made.pairs))
        end
      elseif words[1] == 'openssl' then
        local is_signed = fs.read(here(words[5])):find('signed by ' .. fs.read(here(words[4])), 1, true)
        return { code = is_signed and 0 or 2 }
      elseif words[1] == 'cfssl' then
        return { value = { cert = ('%s, signed by %s'):format(fs.read(here(words[#words])), fs.read(here(words[4]))) } }
      elseif words[1] == 'ssh-keyscan' then
        return { text = words[4] .. ' ssh-ed25519 AAAA' }
      elseif words[1] ~= 'chmod' then
        error('unknown command ' .. table.concat(words, ' '))
      end
      return { value = {} }
    end,
    state = function() return made end,
  }
end

--- Terraform, with what it was told to make.
function M.terraform()
  local made = {}
  return {
    ['terraform.connect'] = { backend = 'remote' },
    ['terraform.run'] = { code = 1, stdout = '', stderr = 'Error: Resource instance is not tainted' },
    ['terraform.plan'] = function(call)
      local wanted = read(at(call, call.cwd .. '/config.tf.json')).resource.aws_instance
      local changes = {}
      for name in pairs(wanted or {}) do
        changes[#changes + 1] = { action = 'create', address = 'aws_instance.' .. name }
      end
      table.sort(changes, function(a, b) return a.address < b.address end)
      return { id = ('%s %d'):format(call.workspace, #made), changes = changes, lost = {} }
    end,
    ['terraform.apply'] = function(call)
      made[#made + 1] = call.workspace
      fs.write(at(call, call.cwd .. '/secrets/ssh-infra-production'), 'key')
      return { plan = call.plan }
    end,
    ['terraform.output'] = function(call)
      local instances = {}
      for name, machine in pairs(M.facts(at(call, call.cwd), 'infra-production').machines) do
        instances[name] = { ['public-ip'] = machine.privateIP:gsub('^172%.16', '198.51') }
      end
      return { cluster = { instances = instances } }
    end,
    state = function() return made end,
  }
end

return M
