-- Until when a namespace lives: its label says when it is removed, and with it the keys of its nodes.

local _, handles = ...

local time = require 'time'

local lifetime = {
  LABEL = 'cleanup.kyverno.io/ttl',
}

local FORM = '%Y-%m-%dT%H%M%SZ'

--- A plain now() would return the time of the step's first attempt, which may have been days ago.
local function current_time()
  return now(('%s in session %s'):format(step_path(), handles.session().id))
end

--- When a namespace ends, by its label; nil if that is no time.
--- @param created string a label like 7d counts from then
local function end_of(label, created)
  local date, hour, minute, second = label:match '^(%d+%-%d+%-%d+)T(%d%d)(%d%d)(%d%d)Z$'
  if date then
    return time.parse(('%sT%s:%s:%sZ'):format(date, hour, minute, second))
  end
  local ok, seconds = pcall(time.duration, label)
  return ok and created and time.parse(created) + seconds or nil
end

local function seconds_of(options)
  local ok, seconds = pcall(time.duration, options.ttl)
  return ok and seconds or fail {
    ('%s is not a duration'):format(options.ttl),
    hint = ('resume with a duration such as 72h or 7d, for example: runbook resume -p '
      .. '%s=7d'):format(options.parameter or 'ttl'),
    exit = 2,
  }
end

--- The label of a time that is typed, for the body of a step. A relative one would count from when the namespace was
--- created, whatever the day it is set.
--- @param options table ttl, at, relative; parameter = what ttl was typed as, if not as ttl
function lifetime.typed(options)
  local ends = options.at and time.parse(options.at) or current_time() + seconds_of(options)
  if options.relative and not options.at then
    log(('the lifetime %s counts from the creation of the namespace, not from now'):format(options.ttl))
    return options.ttl
  end
  if ends <= current_time() then
    fail {
      ('%s is in the past: the namespace would be removed immediately'):format(time.format(ends, '%Y-%m-%dT%H:%M:%SZ')),
      hint = 'to set a future time, run: runbook resume -p at=TIME. To remove a namespace, use recipes/crib/purge, '
        .. 'which asks for approval',
      exit = 2,
    }
  end
  return time.format(ends, FORM)
end

--- The label that a namespace is deployed with, for the body of a step: what is typed, else what it has, else what is
--- usual. So nobody who deploys shortens a life that somebody else has given.
--- @param options table ttl, at, relative: typed; usual_ttl
--- @param space table lives_until = its label, created
function lifetime.choose(options, space)
  if options.ttl or options.at then
    return lifetime.typed(options)
  end
  local ends = space.lives_until and end_of(space.lives_until, space.created)
  if space.lives_until and (not ends or ends > current_time()) then
    return space.lives_until
  end
  return lifetime.typed { ttl = options.usual_ttl, relative = options.relative, parameter = 'usual_ttl' }
end

--- Runs the step that sets the expiry. It does not write a label that it keeps.
--- @param cluster kubectl.Cluster
--- @param namespace string
--- @param options table as for `choose`, which decides from the current label and time
--- @return string label
function lifetime.label(cluster, namespace, options)
  return step('label the namespace', { on_replay = 'repeat' }, function()
    local object, space = 'namespace/' .. namespace, {}
    local found = not (options.ttl or options.at) and cluster:get(object)
    if found then
      space.lives_until, space.created = (found.metadata.labels or {})[lifetime.LABEL], found.metadata.creationTimestamp
    end
    local label = lifetime.choose(options, space)
    local is_kept = label == space.lives_until
    cluster:label { object, { [lifetime.LABEL] = not is_kept and label or nil, network = 'crib' }, overwrite = true }
    log(('the namespace expires at %s%s'):format(label, is_kept and ' (unchanged)' or ''))
    return label
  end)
end

return lifetime
