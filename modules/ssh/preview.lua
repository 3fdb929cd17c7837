-- Previews of file changes for a dry run. They only read, both here and on the host.
local preview, handles = ...
local fs, process = require 'fs', require 'process'
local command, files = require 'runbook.ssh.remote_command', require 'runbook.ssh.file_scripts'

local MOST_DIFFS, MOST_NOTES, LARGEST_DIFFED = 20, 50, 256 * 1024
local LONGEST_LISTING = 1024 * 1024 -- bytes; comparing more could exceed the Lua time limit
local PERMISSIONS, READ_BITS, OTHERS_READ = tonumber('777', 8), tonumber('444', 8), 4
local DEFAULT_MODE = tonumber('644', 8)

--- Runs a command that only reads: on the host, or on this machine if `options` is nil.
--- @param options? ssh.HostOptions
--- @param words ssh.Argument[]
--- @param stdin? string
--- @return table
local function query(options, words, stdin)
  local call = { reads = true, check = false, stdin = stdin }
  if options then
    call.is_internal = true
    return command.run(handles.over(options, call), words, 'the preview')
  end
  return process.run(handles.over(handles.over(words, call), { quiet = true }))
end

--- Returns why the output of a query is unusable; nil if it is complete.
--- @param result table
--- @return string?
local function problem_of(result)
  if result.code ~= 0 then
    return result.stderr:match '([^\n]+)\n*$' or ('exit status %d'):format(result.code)
  elseif result.truncated or #result.stdout > LONGEST_LISTING then
    return 'there are too many files'
  end
end

--- @param mode number? nil if it is not known
--- @return boolean
local function is_public(mode)
  return mode ~= nil and bit.band(mode, OTHERS_READ) ~= 0
end

--- Returns a difference whose content is not shown.
--- @param name string
--- @return table
local function hidden_diff(name)
  return { name = name, before = 'old', after = 'new', sensitive = true }
end

--- Returns a difference, or nil if one side is not available as text.
--- @param name string
--- @param before? string
--- @param after? string
--- @return table?
local function text_diff(name, before, after)
  if not before or not after then
    return nil
  elseif before:find 'rbsecret%-%x' or after:find 'rbsecret%-%x' then
    return hidden_diff(name)
  end
  return { name = name, before = before, after = after }
end

--- Returns the content of a file; nil if it is large, binary or unreadable.
--- @param options? ssh.HostOptions nil for a local file
--- @param file { path: ssh.Argument, size: number }
--- @return string?
local function text_of(options, file)
  if file.size > LARGEST_DIFFED then
    return nil
  end
  local result = query(options, { 'cat', '--', file.path })
  if problem_of(result) or result.replaced then
    return nil
  end
  return result.stdout
end

--- Previews ssh.write.
--- @param name string the path as the recipe gave it
--- @param path ssh.Argument
--- @param content string
--- @param options ssh.write.Options
--- @return table
function preview.write(name, path, content, options)
  local result = query(options, { 'sh', '-c', files.COMPARE, 'compare', path }, content)
  local problem = problem_of(result)
  if problem then
    return { unknown = ('cannot read %s: %s'):format(name, problem) }
  end
  local state, octal, size = result.stdout:match '^(%l+) (%d+) (%d+)'
  local old_mode, new_mode = tonumber(octal, 8), options.mode and tonumber(options.mode:match '^[0-7]+$' or '', 8)
  local is_symbolic = options.mode and not new_mode
  if state == 'same' and is_symbolic then
    return { unknown = ('the content is the same, but the mode %s cannot be compared'):format(options.mode) }
  end
  local notes, diff = {}, nil
  if state == 'missing' and options.sudo and not options.mode and content:find 'rbsecret%-%x' then
    files.require_mode(name, options.host)
  elseif state == 'missing' then
    notes[1], old_mode = 'creates the file', new_mode or DEFAULT_MODE
  elseif state == 'different' then
    notes[1] = 'replaces the content'
  end
  local changes_mode = new_mode ~= nil and new_mode ~= old_mode
  if changes_mode then
    notes[#notes + 1] = ('changes the mode from %04o to %04o'):format(old_mode, new_mode)
  end
  if state ~= 'same' then
    local is_private = is_symbolic or not is_public(old_mode) or not is_public(new_mode or old_mode)
    if options.diff == false or is_private or content:find 'rbsecret%-%x' then
      diff = hidden_diff(name)
    elseif state == 'missing' then
      diff = text_diff(name, '', content)
    else
      diff = text_diff(name, text_of(options, { path = path, size = assert(tonumber(size)) }), content)
    end
  end
  return { changes = state ~= 'same' or changes_mode, note = table.concat(notes, '; '), diffs = diff and { diff } }
end

--- A file, directory or symbolic link. All fields but `path` and `target` describe what a link points to.
--- @class ssh.Entry
--- @field path string
--- @field target? string of a symbolic link
--- @field kind? 'file'|'directory'|'other'
--- @field mode integer
--- @field size number
--- @field owner string[] user id, group id, user name, group name
--- @field digest? string

--- @class ssh.Tree
--- @field root string
--- @field is_root_user boolean
--- @field umask integer
--- @field entries table<string, ssh.Entry> by the rest of their path after `root`

local KINDS = { [4] = 'directory', [8] = 'file' } -- by the top four bits of st_mode

--- Parses the output of files.DESCRIBE.
--- @param output string
--- @return ssh.Tree
local function parse_tree(output)
  local user, umask, root = output:match '^(%d+) (%d+) ([^\n]*)'
  local entries = {}
  local function entry(path)
    local suffix = path:sub(#root + 1)
    entries[suffix] = entries[suffix] or { path = path }
    return entries[suffix]
  end
  for hex, size, uid, gid, user_name, group_name, path in
    output:gmatch '\nstat (%x+) (%d+) (%d+):(%d+):([^:\n]*):([^:\n]*):([^\n]*)' do
    local found, mode = entry(path), tonumber(hex, 16)
    found.kind, found.mode = KINDS[bit.rshift(mode, 12)] or 'other', bit.band(mode, 0xfff)
    found.size, found.owner = tonumber(size), { uid, gid, user_name, group_name }
  end
  for digest, path in output:gmatch '\n(%x+)  ([^\n]*)' do
    entry(path).digest = digest
  end
  for path, target in output:gmatch '\nlink ([^\n]*)\n([^\n]*)' do
    entry(path).target = target
  end
  return { root = root, is_root_user = user == '0', umask = tonumber(umask, 8), entries = entries }
end

--- Returns the mode that files.PLACE gives a copied file.
--- @param source ssh.Entry
--- @param existing? ssh.Entry
--- @param host ssh.Tree
--- @param options ssh.copy_to.Options
--- @return integer
local function copied_mode(source, existing, host, options)
  if options.mode then
    return tonumber(options.mode, 8) --[[@as integer]]
  end
  local mode = source.mode
  if not host.is_root_user then -- tar applies the umask
    mode = bit.band(mode, PERMISSIONS, bit.bnot(host.umask))
  end
  if not existing then
    return mode
  end
  return bit.band(mode, PERMISSIONS, bit.bor(existing.mode, bit.rshift(bit.band(existing.mode, READ_BITS), 2)))
end

--- @param file ssh.Entry
--- @param owner string as for chown
--- @return boolean
local function has_owner(file, owner)
  local user, group = owner:match '^([^:]*):?(.*)$'
  local uid, gid, user_name, group_name = unpack(file.owner)
  return (user == '' or user == uid or user == user_name) and (group == '' or group == gid or group == group_name)
end

--- Returns what a copy changes about one entry; nil if nothing.
--- @param source ssh.Entry
--- @param existing? ssh.Entry
--- @param host ssh.Tree
--- @param options ssh.copy_to.Options
--- @return string?
local function change_of(source, existing, host, options)
  if not existing then
    return 'creates'
  elseif source.target then
    if source.target == existing.target then
      return nil
    end
    return 'replaces'
  end
  -- A copy follows any link to a file, but a link to a directory only at the top.
  local is_followed = source.kind == 'file' or (existing.path == host.root) == (source.kind == 'directory')
  if source.kind ~= existing.kind or source.digest ~= existing.digest or existing.target and not is_followed then
    return 'replaces'
  elseif source.kind == 'directory' then
    return nil
  end
  local mode = copied_mode(source, existing, host, options)
  if mode ~= existing.mode then
    return ('changes the mode from %04o to %04o of'):format(existing.mode, mode)
  elseif options.owner and not has_owner(existing, options.owner) then
    return ('changes the owner to %s of'):format(options.owner)
  end
end

--- Returns the difference in the content of a copied file; nil if there is none to show.
--- @param source ssh.Entry
--- @param existing? ssh.Entry
--- @param name string
--- @param host ssh.Tree
--- @param options ssh.copy_to.Options
--- @return table?
local function copy_diff(source, existing, name, host, options)
  if source.target or source.kind ~= 'file' then
    return nil
  elseif existing and (existing.kind ~= 'file' or existing.digest == source.digest) then
    return nil
  elseif not is_public(source.mode) or not is_public(copied_mode(source, existing, host, options))
    or options.diff == false or existing and not is_public(existing.mode) then
    return hidden_diff(name)
  elseif existing then
    return text_diff(name, text_of(options, existing), text_of(nil, source))
  end
  return text_diff(name, '', text_of(nil, source))
end

--- Compares two trees.
--- @param suffixes string[] the keys of the source's entries, sorted
--- @param here ssh.Tree
--- @param host ssh.Tree
--- @param options ssh.copy_to.Options
--- @return table
local function compare_trees(suffixes, here, host, options)
  local notes, diffs, count, has_files = {}, {}, 0, false
  for _, suffix in ipairs(suffixes) do
    local source, existing = here.entries[suffix], host.entries[suffix]
    local name = (host.root .. suffix):gsub('^%./', ''):gsub('//+', '/')
    if not source or not source.target and source.kind ~= 'directory' and not source.digest then
      return { unknown = ('cannot compare %s, which has an unusual name or type'):format(name) }
    elseif existing and existing.kind == 'file' and not existing.digest then
      return { unknown = ('cannot compare %s, which has an unusual name'):format(name) }
    end
    has_files = has_files or source.kind ~= 'directory'
    local change = change_of(source, existing, host, options)
    if change then
      count = count + 1
      if count <= MOST_NOTES then
        notes[count] = change .. ' ' .. name
      end
      if count <= MOST_DIFFS then
        diffs[#diffs + 1] = copy_diff(source, existing, name, host, options)
      end
    end
  end
  if count == 0 and not has_files then
    return { unknown = 'the source has no files yet; a skipped call may create them' }
  elseif count > MOST_NOTES then
    notes[#notes + 1] = ('and %d more'):format(count - MOST_NOTES)
  end
  return { changes = count > 0, note = table.concat(notes, '\n'), diffs = diffs[1] and diffs }
end

--- Previews ssh.copy_to. It compares checksums, so it uploads no content.
--- @param from string an absolute path that exists
--- @param to ssh.Argument
--- @param options ssh.copy_to.Options
--- @return table
function preview.copy_to(from, to, options)
  local root = from:gsub('(.)/+%.?$', '%1')
  local listed = query(nil, { 'find', '-H', root })
  local problem = problem_of(listed)
  if problem then
    return { unknown = ('cannot list %s: %s'):format(from, problem) }
  end
  local suffixes = {}
  for path in listed.stdout:gmatch '[^\n]+' do
    if path:sub(1, #root) ~= root then
      return { unknown = ('cannot compare %s, which has a name with a newline'):format(from) }
    end
    suffixes[#suffixes + 1] = path:sub(#root + 1)
  end
  table.sort(suffixes)
  local input = '.' .. table.concat(suffixes, '\n.') .. '\n'
  local described = query(nil, { 'sh', '-c', files.DESCRIBE, 'describe', root, '' }, input)
  problem = problem_of(described)
  if problem then
    return { unknown = ('cannot read %s: %s'):format(from, problem) }
  end
  local here, file_name = parse_tree(described.stdout), ''
  local is_link = here.entries[''].target and not from:find '/%.$'
  here.entries[''].target = nil
  if here.entries[''].kind ~= 'directory' then
    file_name = root:match '[^/]*$'
  end
  described = query(options, { 'sh', '-c', files.DESCRIBE, 'describe', to, file_name }, input)
  problem = problem_of(described)
  if problem then
    return { unknown = 'cannot read the destination: ' .. problem }
  end
  local host = parse_tree(described.stdout)
  if is_link and (host.entries[''] or {}).target then
    files.reject_two_links(from, host.root, options.host)
  end
  return compare_trees(suffixes, here, host, options)
end

--- @param path string on this machine
--- @return boolean
local function is_local_link(path)
  return not path:find '/$' and (fs.stat(path) or {}).type == 'link'
end

--- Raises the error of ssh.copy_from for two links. It connects to the host only if the destination may be a link.
--- @param from string the remote path as the recipe gave it
--- @param to string an absolute path
--- @param options ssh.HostOptions
function preview.check_download(from, to, options)
  local source = from:gsub('/$', '')
  local inside = to .. '/' .. source:match '[^/]*$'
  local function source_passes(test)
    return query(options, { 'test', test, command.remote_path(source) }).code == 0
  end
  if not (is_local_link(to) or is_local_link(inside)) or not source_passes '-L' then
    return
  end
  local destination = to
  if not source_passes '-d' and query(nil, { 'test', '-d', to }).code == 0 then
    destination = inside
  end
  if is_local_link(destination) then
    files.reject_two_links(from, destination)
  end
end

return preview
