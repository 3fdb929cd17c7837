-- What the files of one cluster become for another. Only texts: nothing here looks or acts.

local skeleton = {}

--- A value as nix writes it: texts, numbers, booleans, lists, and tables with names.
--- @param value any
--- @return string
function skeleton.to_nix(value)
  if type(value) == 'string' then
    return '"' .. value:gsub('[\\"]', '\\%0'):gsub('%${', '\\${'):gsub('\n', '\\n') .. '"'
  elseif type(value) ~= 'table' then
    return tostring(value)
  end
  local words = {}
  if value[1] ~= nil or next(value) == nil then
    for index, item in ipairs(value) do
      words[index] = skeleton.to_nix(item)
    end
    return '[ ' .. table.concat(words, ' ') .. (words[1] and ' ' or '') .. ']'
  end
  for name, item in pairs(value) do
    words[#words + 1] = ('%s = %s;'):format(skeleton.attribute(name), skeleton.to_nix(item))
  end
  table.sort(words)
  return '{ ' .. table.concat(words, ' ') .. ' }'
end

--- The name of an attribute as nix writes it.
--- @param name string
--- @return string
function skeleton.attribute(name)
  return name:find '^[%a_][%w_-]*$' and name or skeleton.to_nix(name)
end

-- What belongs together in nix: the end of each beginning.
local ENDS = { ['{'] = '%b{}', ['['] = '%b[]', ['('] = '%b()', ['"'] = '"[^"]*"' }

--- Where the value of an assignment begins and ends: of `kms = "…";` what stands between = and ;. nil if there is none.
local function value_of(text, name, from)
  local first, at = text:find('%f[%w_-]' .. name:gsub('%p', '%%%0') .. '%s*=%s*%f[^%s=]', from)
  if not first then
    return nil
  end
  local start = at + 1
  at = start
  while at <= #text and text:sub(at, at) ~= ';' do
    local pattern = ENDS[text:sub(at, at)]
    local _, last = text:find('^' .. (pattern or '.'), at)
    at = (last or at) + 1
  end
  return start, at - 1
end

--- Gives a name of a nix file another value, each time or the first time that it stands there.
--- @param text string
--- @param name string
--- @param value string as nix writes it
--- @param only_first? boolean
--- @return string
--- @return boolean whether the name was there
function skeleton.assign(text, name, value, only_first)
  local from, found = 1, false
  repeat
    local first, last = value_of(text, name, from)
    if first then
      text = text:sub(1, first - 1) .. value .. text:sub(last + 1)
      from, found = first + #value, true
    end
  until not first or only_first
  return text, found
end

--- The text that a name has; nil if it has none, or something else.
--- @param text string
--- @param name string
--- @return string?
function skeleton.text_of(text, name)
  local first, last = value_of(text, name)
  return first and text:sub(first, last):match '^"([^"$]*)"%s*$' or nil
end

--- Puts another text in the place of one.
local function replace(text, old, new)
  return (text:gsub(old:gsub('%p', '%%%0'), function()
    return new
  end))
end

--- A cluster of three or five servers: core-4 and core-5 are made like core-2 and core-3, with the next addresses.
--- @param text string
--- @param count integer
--- @return string
function skeleton.with_core_nodes(text, count)
  for number = 5, 4, -1 do
    local name = 'core-' .. number
    local first, last = value_of(text, name)
    if first and number > count then
      local line = text:sub(1, first):match '^.*()\n'
      text = text:sub(1, line - 1) .. text:sub(last + 2)
    end
  end
  for number = 4, count do
    local first, last = value_of(text, 'core-' .. number - 2)
    local _, behind = value_of(text, 'core-' .. number - 1)
    if first and behind and not value_of(text, 'core-' .. number) then
      local value = text:sub(first, last):gsub('(%d+%.%d+%.%d+%.)(%d+)', function(network, host)
        return ('%s%d'):format(network, host + 1)
      end, 1)
      text = ('%s;\n\n      core-%d = %s%s'):format(text:sub(1, behind), number, value, text:sub(behind + 1))
    end
  end
  return text
end

-- With the skeleton's own values its people would get in, and its domains would be asked for. Empty unless wanted.
local OF_PEOPLE = {
  'adminGithubTeamNames', 'developerGithubTeamNames', 'developerGithubNames', 'extraAcmeSANs',
}

--- The facts of a cluster that its file tells as plain texts.
--- @param text string
--- @return table<string, string>
function skeleton.facts(text)
  local facts, _, cluster = {}, text:find '%f[%w]cluster%s*=%s*{'
  for _, name in ipairs(cluster and { 'name', 'domain', 'kms', 's3Bucket', 'terraformOrganization' } or {}) do
    facts[name] = skeleton.text_of(text:sub(cluster), name)
  end
  facts.region = (facts.kms or ''):match '^arn:[%w-]+:kms:([%w-]+):'
  return facts
end

-- How files name the facts of a cluster. Names of buckets and clusters are common words, so they count only in these
-- forms, and none in files of cue, where jobs and packages have such names.
local FORMS = {
  domain = { '%s' }, kms = { '%s' }, name = { '"%s"', '/ssh-%s"' }, region = { '"%s"', 'region=%s' },
  s3Bucket = { '"%s"', 's3://%s/' }, terraformOrganization = { '"%s"' },
}
local ALSO_IN_CUE = { domain = true, region = true }

--- Each form in which a file may name a fact.
--- @param path string
--- @param facts table<string, string>
--- @param visit fun(form: string, name: string)
local function each_form(path, facts, visit)
  for name in pairs(facts) do
    for _, form in ipairs((ALSO_IN_CUE[name] or path:find '%.nix$') and FORMS[name] or {}) do
      visit(form, name)
    end
  end
end

--- A file with the facts of the new cluster in the place of the old ones.
local function renamed(path, text, old, wanted)
  local names_shell = old.name and text:find(('cluster = "%s"'):format(old.name), 1, true)
  each_form(path, old, function(form, name)
    local before, after = form:format(old[name]), form:format(wanted[name])
    text = name ~= 'region' and replace(text, before, after) or text:gsub('[^\n]+', function(line)
      local _, regions = line:gsub('%l%l%-%l+%-%d', '') -- a line with several is a list of all that there are
      return regions == 1 and replace(line, before, after) or nil
    end)
  end)
  -- The key by which machines trust what was built: "infra-production-0:" and its base64.
  text = text:gsub(('"%s%%-%%d+:[%%w+/]+=*"'):format((old.name or ''):gsub('%p', '%%%0')), function()
    return skeleton.to_nix(wanted.public_key)
  end)
  return names_shell and skeleton.assign(text, 'profile', skeleton.to_nix(wanted.profile), true) or text
end

--- Makes `keys` the only ssh keys that NixOS authorises for root. Without mkForce they would be added to those in
--- bitte's profiles/ssh.nix, which belong to bitte's developers. The generated key is installed by EC2 instead.
local function with_root_keys(text, keys)
  local value = 'lib.mkForce ' .. skeleton.to_nix(keys)
  local changed, is_there = skeleton.assign(text, 'openssh.authorizedKeys.keys', value)
  if is_there then
    return changed
  end
  local at = text:find '%f[%w]cluster%s*=%s*{'
  return ('%susers.extraUsers.root.openssh.authorizedKeys.keys = %s;\n\n  %s')
    :format(text:sub(1, at - 1), value, text:sub(at))
end

-- A NixOS module with the file systems of nixpkgs' two-disk ZFS image. bitte's zfs-runtime.nix forces those of an older
-- image.
local IMAGE_FILE_SYSTEMS = [[

            {
              # The file systems of the client image.
              fileSystems = lib.mkOverride 10 {
                "/" = { device = "tank/system/root"; fsType = "zfs"; };
                "/boot" = { device = "/dev/disk/by-label/ESP"; fsType = "vfat"; };
                "/home" = { device = "tank/user/home"; fsType = "zfs"; };
                "/nix" = { device = "tank/local/nix"; fsType = "zfs"; };
                "/var" = { device = "tank/system/var"; fsType = "zfs"; };
              };
            }]]

--- Adds IMAGE_FILE_SYSTEMS after each import of zfs-runtime.nix that is not commented out.
local function with_image_file_systems(text)
  if text:find('"tank/system/root"', 1, true) then
    return text
  end
  return (text:gsub('\n[^#\n]*/profiles/zfs%-runtime%.nix"?%)?', '%0' .. IMAGE_FILE_SYSTEMS))
end

--- The file of the cluster itself.
local function declared(text, wanted)
  local _, at = text:find '%f[%w]cluster%s*=%s*{'
  local before, own = text:sub(1, at), text:sub(at + 1)
  for _, name in ipairs { 'name', 'domain', 'kms', 's3Bucket', 'terraformOrganization', 'adminNames' } do
    own = skeleton.assign(own, name, skeleton.to_nix(wanted[name]), true)
  end
  local more = {}
  for _, name in ipairs(OF_PEOPLE) do
    more[name] = {}
  end
  for name, value in pairs(wanted.more or {}) do
    more[name] = value
  end
  for name, value in pairs(more) do
    local changed, is_there = skeleton.assign(own, name, skeleton.to_nix(value), true)
    own = is_there and changed or ('\n    %s = %s;%s'):format(name, skeleton.to_nix(value), own)
  end
  local attributes = own:gsub('%b{}', ''):match '^[^}]*' -- of the cluster itself, without those of its machines
  if not value_of(attributes, 'ami') then -- otherwise, a machine without its own AMI would get bitte's default
    own = ('\n    ami = %s;%s'):format(skeleton.to_nix(wanted.core_image), own)
  end
  text = before .. skeleton.with_core_nodes(own, wanted.core_nodes)
  local images = { [wanted.region] = wanted.client_image }
  for region, image in pairs(wanted.client_images) do
    images[region] = images[region] or image
  end
  text = skeleton.assign(text, 'amis', skeleton.to_nix(images))
  text = text:gsub('(%f[%w]ami%s*=%s*)"ami%-%x+"', function(beginning)
    return beginning .. skeleton.to_nix(wanted.core_image)
  end)
  if wanted.client_has_boot_disk then
    text = with_image_file_systems(text)
  end
  if wanted.consul_acl and not text:find '\n[^#\n]*consul%.acl%f[%W]' then
    text = text:gsub('%f[%w]cluster%s*=%s*{', wanted.consul_acl .. '\n\n  %0', 1)
  end
  return with_root_keys(text, wanted.ssh_keys)
end

--- The files for a new cluster. Of files that are done already it changes nothing.
--- @param files table<string, string> texts by path
--- @param file string the path of the cluster's own
--- @param old table<string, string> facts of the skeleton
--- @param wanted table name, domain, kms, region, profile, s3Bucket, terraformOrganization, adminNames, core_nodes,
---   core_image, client_image, client_images, client_has_boot_disk, public_key, ssh_keys, more, consul_acl
--- @return table<string, string> what has changed, by path
function skeleton.edited(files, file, old, wanted)
  local changed = {}
  for path, text in pairs(files) do
    local new = renamed(path, path == file and declared(text, wanted) or text, old, wanted)
    changed[path] = new ~= text and new or nil
  end
  return changed
end

--- Lines that still speak of the skeleton's owners: their accounts, images and keys.
--- @param files table<string, string> texts by path
--- @param old table<string, string> facts of the skeleton
--- @param wanted table as for edited
--- @return string[] "flake.nix:12: what stands there"
function skeleton.leftovers(files, old, wanted)
  local strange = {}
  each_form('default.nix', old, function(form, name)
    if name ~= 'region' and old[name] ~= wanted[name] then
      table.insert(strange, form:format(old[name]))
    end
  end)
  local account = (old.kms or ''):match ':(%d+):key/'
  if account and not wanted.kms:find(account, 1, true) then
    table.insert(strange, account)
  end
  local known = { [wanted.core_image] = true, [wanted.client_image] = true }
  for _, image in pairs(wanted.client_images) do
    known[image] = true
  end
  for _, key in ipairs(wanted.ssh_keys) do
    known[key:match 'AAAA[%w+/=]+' or key] = true
  end
  local function is_strange(line)
    for _, value in ipairs(strange) do
      if line:find(value, 1, true) then
        return true
      end
    end
    local image, key = line:match '%f[%w]ami%-%x%x%x%x%x%x%x+', line:match ' (AAAA[%w+/=]+)'
    return image and not known[image] or key and not known[key] or line:find('pkgs.ssh-keys', 1, true)
  end
  local found = {}
  for path, content in pairs(files) do
    local number = 0
    for line in (path:find '%.nix$' and content .. '\n' or ''):gmatch '(.-)\n' do
      number = number + 1
      if is_strange(line) then
        found[#found + 1] = ('%s:%d: %s'):format(path, number, line:match('^%s*(.-)%s*$'):sub(1, 100))
      end
    end
  end
  table.sort(found)
  return found
end

return skeleton
