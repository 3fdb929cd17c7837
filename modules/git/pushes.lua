-- Pushes refs, and decides whether a push that git reported as failed has nevertheless reached the remote.
local pushes, handles = ...
local client = require 'runbook.git.client'

--- @class git.Refspec
--- @field source string empty for a deletion
--- @field destination? string
--- @field is_forced boolean

--- Splits an argument of git push: "main", "HEAD:main", "+main".
--- @param refspec string
--- @return git.Refspec
function pushes.parse(refspec)
  local plus, rest = refspec:match '^(%+?)(.*)$'
  local source, destination = rest:match '^(.*):([^:]+)$'
  return { source = source or rest, destination = destination, is_forced = plus == '+' }
end

--- Returns the remote to which `git push` would send a branch, and the setting that selects it; nil if none does.
--- @param options git.Options
--- @param branch? string
--- @return string? remote
--- @return string? setting
local function configured_remote(options, branch)
  local settings = { 'remote.pushDefault' }
  if branch then
    settings = { ('branch.%s.pushRemote'):format(branch), settings[1], ('branch.%s.remote'):format(branch) }
  end
  for _, setting in ipairs(settings) do
    local remote = client.query(options, 'config', setting)
    if remote and remote ~= '' then
      return remote, setting
    end
  end
end

--- Fails unless git would push each branch to origin. A tag or commit goes where the current branch does.
--- @param options git.Options
--- @param refspecs string[]
function pushes.require_origin(options, refspecs)
  for _, refspec in ipairs(refspecs) do
    local source = pushes.parse(refspec).source:match '^[^~^]*'
    local name = client.query(options, 'rev-parse', '--verify', '--symbolic-full-name', source) or ''
    local remote, setting = configured_remote(options, name:match '^refs/heads/(.+)' or client.branch(options))
    if remote and remote ~= 'origin' then
      remote = client.without_credentials(remote)
      handles.refuse('RB0308',
        ('git.push: the remote option is required, because %s is "%s" and not "origin"'):format(setting, remote),
        ('set remote = "%s" or remote = "origin"; then runbook resume'):format(remote))
    end
  end
end

--- Returns the full names that the destination of a refspec may have on the remote.
--- @param options git.Options
--- @param refspec git.Refspec
--- @return string[]
local function destination_names(options, refspec)
  local destination = refspec.destination
  if not destination then
    return { client.query(options, 'rev-parse', '--verify', '--symbolic-full-name', refspec.source) }
  elseif destination:find '^refs/' then
    return { destination }
  end
  return { 'refs/heads/' .. destination, 'refs/tags/' .. destination }
end

--- @class git.PushTarget
--- @field options git.Options
--- @field remote string the name under which git can read the repository
--- @field url string whose host may receive the password

--- Returns the repositories that a push to this remote updates.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @return git.PushTarget[]
local function targets_of(options, remote, url)
  local push_urls = client.query(options, 'remote', 'get-url', '--push', '--all', '--', remote)
  if not push_urls or push_urls == client.query(options, 'remote', 'get-url', '--', remote) then
    return { { options = options, remote = remote, url = url } }
  end
  local targets = {}
  for push_url in push_urls:gmatch '[^\n]+' do
    -- This is the variable of `git -c`. The URL may contain credentials, so it must not be an argument.
    local setting = ("'remote.runbook-push.url=%s'"):format((push_url:gsub("'", [['\'']])))
    local env = handles.over(options.env or {}, { GIT_CONFIG_PARAMETERS = setting })
    targets[#targets + 1] = { options = handles.over(options, { env = env }), remote = 'runbook-push', url = url }
  end
  return targets
end

--- How a remote ref relates to ours. "superseded" is a later commit of the branch, or another tag of the same commit.
--- @alias git.RefState 'equal'|'superseded'|'missing'

--- @param target git.PushTarget
--- @param refspec git.Refspec
--- @return git.RefState
local function state_in(target, refspec)
  local options = target.options
  local names = destination_names(options, refspec)
  local ours = client.query(options, 'rev-parse', '--verify', refspec.source .. '^{}')
  if not ours or #names == 0 then
    return 'missing'
  end
  local refs = client.remote_refs(options, target.remote, target.url, names)
  local name = refs[names[1]] and names[1] or names[#names]
  local theirs = refs[name .. '^{}'] or refs[name]
  if refs[name] == client.query(options, 'rev-parse', '--verify', refspec.source) then
    return 'equal'
  elseif not theirs or refspec.is_forced then
    return 'missing'
  elseif name:find '^refs/tags/' then
    return theirs == ours and 'superseded' or 'missing'
  end
  if not client.query(options, 'cat-file', '-e', theirs) then
    -- Fetches only the commits: remote-tracking branches stay where they are.
    client.run(options, {
      'fetch', '--quiet', '--no-write-fetch-head', '--no-tags', '--refmap=', '--', target.remote, name, reads = true,
    }, target.url)
  end
  return client.query(options, 'merge-base', '--is-ancestor', ours, theirs) and 'superseded' or 'missing'
end

--- Returns the set of the states that a refspec has in the repositories.
--- @param targets git.PushTarget[]
--- @param refspec string
--- @return table<git.RefState, true>
local function states_of(targets, refspec)
  local states = {}
  for _, target in ipairs(targets) do
    states[state_in(target, pushes.parse(refspec))] = true
  end
  return states
end

--- Returns the refspecs that were already superseded before the step first made this call. No earlier attempt can have
--- delivered those. An identical push that this attempt has completed counts as a separate call.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspecs string[]
--- @return table<string, boolean>
--- @return fun()[] counters to call when the push is complete
local function superseded_at_first(options, remote, url, refspecs)
  local targets, found, counters = targets_of(options, remote, url), {}, {}
  for _, refspec in ipairs(refspecs) do
    local commit = client.query(options, 'rev-parse', '--verify', pushes.parse(refspec).source .. '^{}')
    local key, complete = handles.numbered_key(
      ('git.push %s %s %s'):format(client.without_credentials(url), refspec, commit or ''))
    counters[#counters + 1] = complete
    if not handles.step_flag(key) then
      -- The push reports an unreadable repository, unless it creates it.
      local is_known, states = pcall(states_of, targets, refspec)
      found[refspec] = not is_known or states.superseded == true
      handles.step_flag(key, not found[refspec])
    end
  end
  return found, counters
end

--- Sorts the refspecs of a failed push by their worst state.
--- @param targets git.PushTarget[]
--- @param refspecs string[]
--- @return table<git.RefState, string[]>
local function by_state(targets, refspecs)
  local sorted = { equal = {}, missing = {}, superseded = {} }
  for _, refspec in ipairs(refspecs) do
    local states = states_of(targets, refspec)
    table.insert(sorted[states.missing and 'missing' or states.superseded and 'superseded' or 'equal'], refspec)
  end
  return sorted
end

--- @param problem table the error of a git command
--- @return string
local function output_of(problem)
  return table.concat(problem.detail and problem.detail.lines or {}, '\n')
end

--- Runs git push, atomically if there are several refs and the remote supports it.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspecs string[]
local function send(options, remote, url, refspecs)
  if #refspecs > 1 then
    local call = { idempotent = true, 'push', '--atomic', '--', remote, unpack(refspecs) }
    local is_pushed, problem = pcall(client.run, options, call, url)
    if is_pushed then
      return
    elseif not output_of(problem):find('does not support --atomic', 1, true) then
      error(problem, 0)
    end
  end
  client.run(options, { idempotent = true, 'push', '--', remote, unpack(refspecs) }, url)
end

--- Names the rejected ref in the error of a push.
--- @param problem table
--- @param remote string
--- @param refspecs string[]
local function name_rejected_ref(problem, remote, refspecs)
  local first, rejected = pushes.parse(refspecs[1]), {}
  for name, reason in output_of(problem):gmatch 'rejected%] +%S+ %-> (%S+) %(([^\n]*)%)' do
    if not reason:find '^atomic' then
      rejected[#rejected + 1] = name
    end
  end
  if #refspecs > 1 and rejected[1] then
    problem.message = ('%s (rejected: %s)'):format(problem.message, table.concat(rejected, ', '))
  end
  problem.hint = (problem.hint or ''):gsub('%-%-rebase', function(pull)
    return ('%s %s %s%s'):format(pull, client.without_credentials(remote),
      rejected[1] or first.destination or first.source,
      #refspecs > 1 and '; move any unpublished tag to its rebased commit (git tag --force)' or '')
  end)
end

--- Raises the error for a rejected ref whose commit the remote already contains.
--- @param failure table the error of git push
--- @param remote string
--- @param refspec string
local function fail_superseded(failure, remote, refspec)
  handles.refuse(failure.code,
    ('git push: %s was rejected, because %s has a later commit or another tag of that name'):format(
      refspec, client.without_credentials(remote)),
    ('to overwrite it, push "+%s"; to keep it, update the local ref'):format(refspec), failure.detail)
end

--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspecs string[]
--- @param was_superseded table<string, boolean>
local function deliver(options, remote, url, refspecs, was_superseded)
  --- @type boolean, any
  local is_pushed, failure = pcall(send, options, remote, url, refspecs)
  if is_pushed then
    return
  end
  local is_known, refs = pcall(by_state, targets_of(options, remote, url), refspecs)
  if not is_known or refs.missing[1] and not refs.superseded[1] then
    name_rejected_ref(failure, remote, refspecs)
    error(failure, 0)
  elseif not refs.superseded[1] then -- either the response was lost, or git has another objection and repeats it
    send(options, remote, url, refspecs)
    return
  end
  for _, refspec in ipairs(refs.superseded) do
    if was_superseded[refspec] then
      fail_superseded(failure, remote, refspec)
    end
  end
  if refs.missing[1] then -- a superseded ref makes an atomic push fail
    deliver(options, remote, url, refs.missing, was_superseded)
  end
end

--- Pushes the refspecs. Raises an error unless every push URL has received all of them.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @param refspecs string[]
function pushes.push(options, remote, url, refspecs)
  local was_superseded, counters = superseded_at_first(options, remote, url, refspecs)
  deliver(options, remote, url, refspecs, was_superseded)
  for _, complete in ipairs(counters) do
    complete()
  end
end

return pushes
