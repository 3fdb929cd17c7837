-- Whether the arguments of two calls show that they concern the same file, key or object.

local targets = {}

local function set_of(text)
  local set = {}
  for word in text:gmatch '%S+' do
    set[word] = true
  end
  return set
end

local PASSES_ARGUMENTS = set_of 'call command enter exec run sh task'
local CHANGES_OPERANDS = set_of 'mkdir mv rm rmdir tee touch truncate'
local CHANGES_LAST_OPERAND = set_of 'cp install ln rsync'
local VOLATILE_PROGRAMS = set_of 'date mktemp uuidgen'
local TARGET_OPTIONS = { 'path', 'key', 'object', 'url', 'name' }

--- @return string[][] commands the words of each command in the call; none if the call is not a command
local function commands_of(call)
  if not call.commands then
    local texts = {}
    for index, argument in ipairs(call.is_command and call.positional or {}) do
      texts[index] = argument.text
    end
    call.commands = {}
    for command in table.concat(texts, ' '):gsub('^%a*sh %-c ', ''):gsub('>+', ' %0 '):gmatch '[^;|&\n]+' do
      local words = {}
      for word in command:gmatch '[^%s\'"]+' do
        words[#words + 1] = (words[1] or word ~= 'sudo') and word or nil
      end
      table.insert(call.commands, words)
    end
  end
  return call.commands
end

--- @param call TracedCall
--- @return string? target the file, key or object of a call that is not a command
function targets.of(call)
  local value = call.positional[1]
  if call.name == 'fs.copy' or call.name == 'git.clone' or call.name == 'ssh.copy_to' then
    value = call.positional[2] or call.named.to
  elseif call.name == 'http.download' then
    value = call.positional[2]
  end
  for _, option in ipairs(TARGET_OPTIONS) do
    value = value or call.named[option]
  end
  return not PASSES_ARGUMENTS[call.name:match '[^.]*$'] and value and value.text or nil
end

--- @return string[] names all that the call mentions
local function mentioned(call)
  local names = { targets.of(call) }
  for _, words in ipairs(commands_of(call)) do
    for index = 2, #words do
      names[#names + 1] = not words[index]:find '^[->]' and words[index] or nil
    end
  end
  return names
end

--- @param only_edits? boolean leave out what is replaced or removed
--- @return string[] names what a call with side effects is known to change
local function changed(call, only_edits)
  local names = { targets.of(call) }
  names[#names + 1] = call.named.creates and call.named.creates.text
  for _, words in ipairs(commands_of(call)) do
    for index = 2, #words do
      local is_last = index == #words
      local is_edited = words[index - 1] == '>>' or is_last and words[1] == 'sed' and words[2]:find '^%-i'
      local is_replaced = words[index - 1] == '>' or CHANGES_OPERANDS[words[1]]
        or is_last and CHANGES_LAST_OPERAND[words[1]]
      if (is_edited or is_replaced and not only_edits) and words[index] ~= '/dev/null' then
        names[#names + 1] = words[index]
      end
    end
  end
  return names
end

--- Whether one of `names` is one of `paths` or, with `below`, is inside it.
local function overlaps(paths, names, below)
  for _, path in ipairs(paths) do
    local folder = path:gsub('/[^/]*%*.*$', ''):gsub('/$', '') .. '/'
    for _, name in ipairs(names) do
      if name .. '/' == folder or name == folder or below and name:sub(1, #folder) == folder then
        return true
      end
    end
  end
  return false
end

--- @return string system calls in different systems do not concern each other
local function system_of(call)
  local module = call.name:match '^[^.]*'
  if module == 'process' or module == 'template' or call.name == 'git.clone' or call.name == 'http.download' then
    return 'fs'
  end
  return module .. (call.handle or '')
end

--- Whether two commands have the form PROGRAM VERB OBJECT with the same program and object, as in `kubectl get
--- deployment/web` and `kubectl scale deployment/web`.
local function has_same_object(read, change)
  local one, other = commands_of(read)[1] or {}, commands_of(change)[1] or {}
  return one[3] ~= nil and one[1] == other[1] and one[3] == other[3] and not (' ' .. one[2] .. ' ' .. one[3]):find ' %-'
end

--- @param read TracedCall
--- @param change TracedCall a later call with side effects
--- @return boolean
function targets.changes_result(read, change)
  if system_of(read) ~= system_of(change) then
    return false
  elseif read.name == 'fs.exists' then
    local was = change.conditions[read]
    if was == 'truthy' then
      return change.name == 'fs.remove' and targets.of(read) == targets.of(change)
    end
    return overlaps(mentioned(read), was == 'falsy' and mentioned(change) or changed(change), was == 'falsy')
  end
  local is_listing = read.name:find '%.list$' or read.name == 'fs.glob' or (commands_of(read)[1] or {})[1] == 'ls'
  if is_listing and change.from[read] and (change.name == 'fs.remove' or change.name:find '%.delete$') then
    return true
  end
  return overlaps(mentioned(read), changed(change), is_listing) or has_same_object(read, change)
end

--- @param first TracedCall a change of the fs module
--- @param later TracedCall a later call with side effects
--- @return boolean is_reverted repeating `first` would discard what `later` did
function targets.reverts(first, later)
  return system_of(first) == system_of(later)
    and overlaps(mentioned(first), changed(later, first.name ~= 'fs.remove'), true)
end

--- @param read TracedCall
--- @return boolean is_volatile it has another result every time
function targets.is_volatile(read)
  local words = commands_of(read)[1] or {}
  return read.name == 'crypto.random' and not read.named.keep or VOLATILE_PROGRAMS[words[1]] ~= nil
    or words[1] == 'openssl' and words[2] == 'rand'
end

return targets
