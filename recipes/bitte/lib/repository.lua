-- The cluster's git repository: creating it from a skeleton, or inspecting it. Call these functions in a step.

local flakes = require 'flakes'
local fs = require 'fs'
local git = require 'git'
local git_ignore = require 'git_ignore'
local json = require 'json'
local names = require 'names'
local nix = require 'nix'
local process = require 'process'
local skeleton = require 'skeleton'
local state = require 'state'

local repository = {}

--- @class bitte.Repository
--- @field name string name of the cluster
--- @field folder string

--- @class bitte.Flake
--- @field name string name of the cluster that the flake defines
--- @field backend string type of its terraform backend
--- @field has table<string, boolean> its terraform workspaces
--- @field folder? string directory of a skeleton

--- @class bitte.Copy: bitte.Flake
--- @field tree string git tree of the unedited copy
--- @field old table<string, string> settings of the skeleton's cluster

-- The result of `locate` if no repository has to be created.
repository.EXISTS = 'there'

local CLONE = '.runbook/bitte-skeleton'

-- What git must not track: secrets, and what each command writes anew.
local IGNORED = {
  '.direnv', '/.terraform', '/.terraform.lock.hcl', '/backend_override.tf.json', '/cert.config', '/config.tf.json',
  '/runbook.tf.json', '/runbook_override.tf.json', '*.plan', 'result', 'secrets/',
}

-- Of a skeleton: what its cluster alone has, and what others have left in it.
local NOT_TAKEN = {
  '.git', '.direnv', '.runbook', '.terraform', 'config.tf.json', 'encrypted', 'jobs', 'result', 'secrets',
}

-- Workspaces and the kind of state tell the generations apart: the newest has no workspace `network`.
local KINDS = [[builtins.mapAttrs (name: cluster: {
  workspaces = builtins.attrNames cluster.tf;
  backends = builtins.attrNames (cluster.tf.core.configuration.terraform.backend or { });
})]]

--- Reads the workspaces and the backend of a cluster. Rejects versions of bitte after generation C.
--- @param options table folder or flake, as nix.eval takes them
--- @param name? string name of the cluster; default: the only one
--- @return bitte.Flake
local function inspect_flake(options, name)
  local clusters = nix.eval('clusters', { folder = options.folder, flake = options.flake, apply = KINDS })
  local all = names.of(clusters)
  local found = clusters[name or #all == 1 and all[1]]
  if not found then
    fail {
      ('the flake has the clusters %s; expected %s'):format(table.concat(all, ', '), name or 'exactly one'),
      hint = 'correct the flake', exit = 12,
    }
  end
  local has = {}
  for _, workspace in ipairs(found.workspaces) do
    has[workspace] = true
  end
  if not has.network then
    fail {
      ('%s uses a newer version of bitte, with the workspaces %s'):format(name or all[1],
        table.concat(found.workspaces, ', ')),
      hint = 'this recipe supports bitte up to October 2021. In flake.nix, pin inputs.bitte.url to a revision from '
        .. 'that month or earlier',
      exit = 12, final = true,
    }
  end
  return { name = name or all[1], backend = found.backends[1], has = has }
end

--- The generation of bitte that a flake uses. B (until March 2021) stores terraform's state in Terraform Cloud, and C
--- (until October 2021) in an HTTP backend. Does no I/O.
--- @param flake bitte.Flake
--- @return 'B'|'C'
function repository.generation(flake)
  return flake.backend == 'http' and 'C' or 'B'
end

--- The nix files of a folder, and others that name the cluster.
--- @param folder string
--- @return table<string, string> texts by path
local function texts_of(folder)
  local texts = {}
  for _, pattern in ipairs { '**/*.nix', '**/*.cue' } do
    for _, path in ipairs(fs.glob(pattern, { root = folder })) do
      texts[path] = fs.text(('%s/%s'):format(folder, path))
    end
  end
  return texts
end

--- The file in which a cluster is declared.
--- @param folder string
--- @param name string
--- @return string path
local function file_of(folder, name)
  for _, path in ipairs(fs.glob('clusters/**/default.nix', { root = folder })) do
    if skeleton.facts(fs.text(('%s/%s'):format(folder, path))).name == name then
      return path
    end
  end
  fail {
    ('no default.nix file under clusters/ contains name = "%s"'):format(name),
    hint = ('set the name as a string literal in cluster = { … } in %s'):format(folder), exit = 12,
  }
end

--- Where the file of a cluster belongs: "infra-production" lies in clusters/infra/production.
local function place_of(name)
  return 'clusters/' .. name:gsub('%-', '/', 1)
end

--- The path of the cluster's default.nix, for messages. Does no I/O.
--- @param c bitte.Repository
--- @return string
function repository.cluster_file(c)
  return ('%s/%s/default.nix'):format(c.folder, place_of(c.name))
end

--- The state key of the skeleton from which the repository was created.
local function skeleton_key(c)
  return ('bitte/%s/skeleton'):format(c.name)
end

--- A skeleton's directory or URL, without credentials or a final slash.
local function describe_skeleton(from)
  return (from:gsub('//[^/]*@', '//'):gsub('/$', ''))
end

--- Where a copy says what it was made from, until a person has approved it and nothing of others is left in it.
local function mark_of(folder)
  return folder .. '/.git/runbook-skeleton.json'
end

--- Copies a skeleton without its secrets and jobs, or returns the record of an earlier copy that is not approved yet.
--- @param c bitte.Repository
--- @param source table the skeleton's bitte.Flake
--- @param from? string the skeleton's directory or git URL
--- @return bitte.Copy
function repository.copy_skeleton(c, source, from)
  if fs.exists(mark_of(c.folder)) then
    return json.decode(fs.read(mark_of(c.folder)))
  end
  local part = c.folder .. '.runbook-part' -- renamed at the end, so that no partial repository is left
  local original = step('copy the files', { on_replay = 'reuse' }, function() -- the skeleton may change afterwards
    local file = file_of(source.folder, source.name)
    fs.remove(part, { recursive = true })
    fs.copy(source.folder, part, { parents = true })
    return { file = file, facts = skeleton.facts(fs.text(source.folder .. '/' .. file)) }
  end)
  local there, wanted = original.file:match '^(.*)/', place_of(c.name)
  for _, name in ipairs(NOT_TAKEN) do
    fs.remove(('%s/%s'):format(part, name), { recursive = true })
  end
  fs.write(part .. '/jobs/.gitkeep', '', { parents = true }) -- the flake reads this folder, also if nothing is in it
  if there ~= wanted and fs.exists(part .. '/' .. original.file) then
    fs.make_directory(('%s/%s'):format(part, wanted:match '^(.*)/'))
    process.run { 'mv', '-T', there, wanted, cwd = part, idempotent = true }
  end
  git_ignore.add(part, IGNORED)
  git.run { 'init', '--quiet', folder = part, idempotent = true }
  flakes.stage(part)
  source.tree = git.run({ 'write-tree', folder = part, idempotent = true }).text
  source.old = original.facts
  fs.write(mark_of(part), json.encode(source), { parents = true })
  state.put(skeleton_key(c), describe_skeleton(assert(from)))
  process.run { 'mv', '-T', part, c.folder, idempotent = true }
  return source
end

--- Clones a skeleton. What is secret in its URL, a password or a token alone, goes to git in another way than by its
--- arguments, which everybody can read.
local function clone(url)
  local user, password = url:match '^https?://([^/@:]*):?([^/@]*)@'
  local part = 'password'
  if password == '' and user:find 'rbsecret%-%x' then
    user, password, part = 'git', user, 'user'
  end
  if password and password ~= '' then -- what a URL has as %2F git wants as it is meant: the engine knows both
    local has_signs, meant = pcall(secret, ('skeleton_url.%s.decoded'):format(part))
    url, password = url:gsub('//[^/@]*@', ('//%s@'):format(user), 1), has_signs and meant or password
  end
  git.clone(url, CLONE, { password = password ~= '' and password or nil })
end

--- Fails if the repository was created from another skeleton.
local function check_skeleton(c, from)
  local previous = state.get(skeleton_key(c))
  if from and previous and previous ~= describe_skeleton(from) then
    fail {
      ('%s was created from the skeleton %s, and cannot be changed to %s')
        :format(c.folder, previous, describe_skeleton(from)),
      hint = 'omit the skeleton, which only a new repository needs', exit = 12, final = true,
    }
  end
end

--- Fails if the cluster has machines, whose CA and gossip keys a new repository would replace.
local function check_no_machines(c)
  local key = ('bitte/%s/machines'):format(c.name)
  if state.get(key) then
    fail {
      ('%s already has machines, but its repository is not in %s'):format(c.name, c.folder),
      hint = ('set -p folder=… to the repository, or clone it there. If you have deleted the cluster, run: runbook '
        .. 'state remove %s'):format(key),
      exit = 12, final = true,
    }
  end
end

--- Finds the skeleton for a new repository, and clones it if it is a URL.
--- @param c bitte.Repository
--- @param from? string directory or git URL of the skeleton
--- @param wanted table settings from the parameters
--- @return string place the skeleton's directory, c.folder for a copy that is not approved yet, or repository.EXISTS
function repository.locate(c, from, wanted)
  local is_begun = fs.exists(mark_of(c.folder))
  if fs.exists(c.folder .. '/flake.nix') then
    check_skeleton(c, from)
    if not is_begun then
      return repository.EXISTS
    end
  end
  check_no_machines(c)
  local missing = {}
  for option, value in pairs {
    skeleton = is_begun or from or false, kms = wanted.kms or false, bucket = wanted.s3Bucket or false,
    core_image = wanted.core_image or false, client_image = wanted.client_image or false,
  } do
    if not value then
      table.insert(missing, '-p ' .. option .. '=…')
    end
  end
  if missing[1] then
    table.sort(missing)
    fail {
      ('the repository %s does not exist, and creating it requires %s'):format(c.folder, table.concat(missing, ' ')),
      hint = 'set the missing parameters in a new run. To create the KMS key, bucket and images first, run: runbook '
        .. 'run recipes/bitte/prepare',
      exit = 12, final = true,
    }
  end
  if is_begun then
    return c.folder
  elseif fs.exists(from .. '/flake.nix') then
    return from
  end
  fs.remove(CLONE, { recursive = true }) -- it may hold another skeleton
  clone(from)
  return CLONE
end

--- Inspects the flake of the skeleton.
--- @param c bitte.Repository
--- @param place string the result of `locate`
--- @return bitte.Flake
function repository.inspect_skeleton(c, place)
  if place == c.folder then
    return json.decode(fs.read(mark_of(place)))
  end
  local path = process.run({ 'realpath', '--', place, reads = true }).text
  local found = inspect_flake { flake = 'path:' .. path }
  found.folder = place
  return found
end

--- Makes git ignore the secrets and generated files of an existing repository. Fails if git tracks files in secrets/.
--- @param c bitte.Repository
function repository.ignore_secrets(c)
  local tracked = git.run({ 'ls-files', 'secrets', folder = c.folder, reads = true }).text
  if tracked ~= '' then
    fail {
      'git tracks secret files that must stay on this machine: ' .. tracked:gsub('\n', ', '),
      hint = ('every clone of the repository also contains these files. To untrack them, run: git -C %s rm -r '
        .. '--cached secrets')
        :format(c.folder), exit = 12,
    }
  end
  git_ignore.add(c.folder, IGNORED)
end

--- Inspects the flake of an existing repository.
--- @param c bitte.Repository
--- @return bitte.Flake
function repository.inspect(c)
  flakes.stage(c.folder)
  return inspect_flake({ folder = c.folder }, c.name)
end

--- Writes the new cluster's settings into the copy. Does so only once, to preserve the operator's later edits.
--- @param c bitte.Repository
--- @param copied bitte.Copy
--- @param wanted table as for skeleton.edited, without public_key and the corrections
--- @param corrections { client_has_boot_disk: boolean, consul_acl?: string }
--- @return string[] diff lines of the diff from the skeleton
function repository.write_cluster(c, copied, wanted, corrections)
  local mark = fs.exists(mark_of(c.folder)) and json.decode(fs.read(mark_of(c.folder))) or copied
  if not mark.is_edited then
    local settings = {
      public_key = fs.read(c.folder .. '/encrypted/nix-public-key-file'),
      client_has_boot_disk = corrections.client_has_boot_disk, consul_acl = corrections.consul_acl,
    }
    for name, value in pairs(wanted) do
      settings[name] = value
    end
    local file = place_of(c.name) .. '/default.nix'
    for path, text in pairs(skeleton.edited(texts_of(c.folder), file, copied.old, settings)) do
      fs.write(('%s/%s'):format(c.folder, path), text)
    end
    mark.is_edited = true
    fs.write(mark_of(c.folder), json.encode(mark))
  end
  flakes.stage(c.folder)
  return git.run({
    'diff', '--cached', '--no-color', '--unified=1', copied.tree, '--', ':!encrypted',
    folder = c.folder, reads = true, decode = 'lines',
  }).value
end

--- The options of the gate that shows the diff. Does no I/O.
--- @param c bitte.Repository
--- @param diff string[]
--- @return { text: string, show: table }
function repository.review(c, diff)
  local text = ('Review the changes to the skeleton. Before you approve, you can edit the files '
    .. 'in `%s`, for example to resize the auto scaling groups. To use other parameters, cancel this run, '
    .. 'remove `%s`, and start a new run.'):format(c.folder, c.folder)
  return { text = text, show = { changes = table.concat(diff, '\n') } }
end

--- Fails if the repository still names accounts, images or keys of the skeleton's owners. Otherwise marks it complete.
--- @param c bitte.Repository
--- @param copied bitte.Copy
--- @param wanted table settings from the parameters
function repository.check_leftovers(c, copied, wanted)
  local found = skeleton.leftovers(texts_of(c.folder), copied.old, wanted)
  if found[1] then
    fail {
      "the repository still refers to resources that belong to the template repository's owners:\n"
        .. table.concat(found, '\n'),
      hint = ('change these lines in %s'):format(c.folder), exit = 12,
    }
  end
  fs.remove(mark_of(c.folder))
end

return repository
