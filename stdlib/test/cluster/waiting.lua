-- How runbook waits for a cluster, and what it says when that takes too long: as modules/kubectl does, but for the
-- time,
-- which goes on at once.

local helpers = ...
local data, selection, pods = helpers.part 'data', helpers.part 'cluster/selection', helpers.part 'cluster/pods'

local M = {}

local function named_condition(object, name)
  for _, condition in ipairs(data.at(object, 'status', 'conditions') or {}) do
    if condition.type:lower() == name:lower() then
      return condition
    end
  end
end

local function joined(...)
  local words = {}
  for index = 1, select('#', ...) do
    local word = select(index, ...)
    if word and word ~= '' then
      words[#words + 1] = word
    end
  end
  return table.concat(words, ': ')
end

local function words_of(condition)
  local begin = condition.status == 'True' and condition.type or condition.type .. ' is ' .. condition.status
  return joined(begin, condition.reason, condition.message)
end

-- The controller says itself when it keeps pods from being made: quotas.
local function with_failure(why, object)
  local failure = named_condition(object, 'ReplicaFailure')
  return failure and why .. '; ' .. words_of(failure) or why
end

-- Why an object never gets the condition.
local function last_word(object, name, value)
  local phase = data.at(object, 'status', 'phase')
  local failed = named_condition(object, 'Failed')
  if object.kind == 'Job' and name:lower() == 'complete' and value == 'True' and failed then
    return 'the job has failed: ' .. words_of(failed)
  elseif object.kind == 'Pod' and name:lower() == 'ready' and value:lower() == 'true'
    and (phase == 'Failed' or phase == 'Succeeded') then
    return 'the pod has terminated in phase ' .. phase
  end
end

--- How far an object is: { done, over, why }. `over`: it will never be there.
function M.has_condition(wanted)
  local name, value = wanted:match '^(.-)=(.*)$'
  name, value = name or wanted, value or 'True'
  return function(object)
    local word, condition = last_word(object, name, value), named_condition(object, name)
    if word then
      return { over = true, why = word }
    elseif not condition then
      return { why = ('condition %s is not reported yet'):format(name) }
    end
    local why = with_failure(words_of(condition), object)
    return { done = condition.status:lower() == value:lower(), why = why }
  end
end

function M.has_value(expression, wanted)
  return function(object)
    local value = selection.jsonpath(object, expression)
    local done = wanted == nil and value ~= '' or wanted ~= nil and value == tostring(wanted)
    return { done = done, value = value, why = ('%s is "%s"'):format(expression, value) }
  end
end

local rollouts = {}

function rollouts.Deployment(object, counts)
  if data.at(named_condition(object, 'Progressing'), 'reason') == 'ProgressDeadlineExceeded' then
    return { over = true, why = with_failure('the rollout exceeded its progress deadline', object) }
  elseif counts.updated < counts.wanted then
    return { why = with_failure(('%d of %d new replicas are updated'):format(counts.updated, counts.wanted), object) }
  elseif counts.all > counts.updated then
    return { why = ('%d old replicas are pending termination'):format(counts.all - counts.updated) }
  elseif counts.ready < counts.updated then
    return { why = ('%d of %d updated replicas are available'):format(counts.ready, counts.updated) }
  end
  return { done = true }
end

function rollouts.DaemonSet(_, counts)
  local why = ('%d of %d updated pods are available'):format(counts.ready, counts.wanted)
  return { done = counts.ready >= counts.wanted, why = why }
end

function rollouts.StatefulSet(_, counts)
  return { done = counts.ready >= counts.wanted, why = ('%d of %d pods are ready'):format(counts.ready, counts.wanted) }
end

--- Refuses what is not rolled out.
function M.check_rollout(object)
  if not rollouts[object.kind] then
    data.refuse('RB0306', ('a %s has no rollout'):format(object.kind), 'use deployment/…, statefulset/… or '
      .. 'daemonset/…')
  elseif data.at(object, 'spec', 'updateStrategy', 'type') == 'OnDelete' then
    data.refuse('RB0306', 'the update strategy is OnDelete, so there is no automatic rollout',
      'delete the pods, then wait for their replacements with kubectl.wait')
  end
end

function M.is_rolled_out(world)
  return function(object, record)
    M.check_rollout(object)
    return rollouts[object.kind](object, pods.counts(world, record))
  end
end

-- Why one container is not ready: its words, when that is given up, and how bad it is.
local function judge(wait, pod, status)
  local waiting, ended = status.state.waiting or {}, status.state.terminated or status.lastState.terminated
  local message = waiting.message and ': ' .. waiting.message or ''
  local key = pod.key .. '/' .. status.name
  if waiting.reason == 'ImagePullBackOff' then
    wait.since[key] = wait.since[key] or wait.world.now
    local gives_up = wait.since[key] + wait.image_pull
    return { rank = 1, gives_up = gives_up, over = wait.world.now >= gives_up, text =
      ('cannot pull image "%s" (%s, tolerated for %s)%s'):format(
        status.image, waiting.reason, data.duration(wait.image_pull), message) }
  elseif ended then
    wait.restarts[key] = wait.restarts[key] or status.restartCount
    local restarts = status.restartCount - wait.restarts[key]
    local text = ('container %s crashed (exit code %d, %s)'):format(status.name, ended.exitCode, ended.reason)
    if restarts > 0 then
      text = ('%s; restart %d of %d since the wait began'):format(text, restarts, wait.restart_limit)
    end
    return { rank = 2, over = restarts >= wait.restart_limit, text = text }
  end
  return { rank = 3, text = ('container %s: %s%s'):format(status.name, waiting.reason, message) }
end

-- What keeps pods from being ready, the worst first.
local function troubles_of(wait, record)
  local troubles = {}
  for _, pod in ipairs(record.kind.kind == 'Pod' and { record } or record.pods or {}) do
    local status = pods.pod_status(wait.world, pod)
    local is_newest = pod == record or pod.template == record.template
    if is_newest and status.phase ~= 'Succeeded' and not pods.is_ready(wait.world, pod) then
      local worst
      for _, container in ipairs(status.containerStatuses) do
        local trouble = judge(wait, pod, container)
        worst = (not worst or trouble.rank < worst.rank) and trouble or worst
      end
      local events = pods.events(wait.world, pod)
      local event = events[#events]
      worst.pod = pod.object.metadata.name
      worst.text = ('pod %s: %s'):format(worst.pod, worst.text)
      if event and not worst.text:find(event.message, 1, true) then
        worst.text = ('%s; last event: %s: %s'):format(worst.text, event.reason, event.message)
      end
      table.insert(troubles, worst)
    end
  end
  table.sort(troubles, function(one, other)
    local first, second = one.over and 0 or one.rank, other.over and 0 or other.rank
    return first < second or first == second and one.pod < other.pod
  end)
  return troubles
end

-- How far all of them are together, and the first that is not there.
local function look(goal)
  local found, there, missing, progress = {}, 0, nil, nil
  for _, record in ipairs(goal.records()) do
    if not record.gone_at then
      local object = goal.world:shown(record)
      local own = goal.look(object, record)
      there = there + (own.done and 1 or 0)
      if not own.done and (not missing or own.over) then
        missing, progress = record, own
      end
      found[#found + 1] = { object = object, record = record, value = own.value }
    end
  end
  if #found == 0 then
    local kind, name = goal.words:match '^(.-)/(.*)$'
    return found, { why = kind and ('%s %s does not exist yet'):format(kind, name) or 'no matching objects exist yet' }
  elseif there == #found then
    return found, { done = true }
  elseif #found > 1 then
    progress.why = ('%d of %d done; %s/%s: %s'):format(
      there, #found, missing.kind.name, missing.object.metadata.name, progress.why)
  end
  return found, progress, missing
end

local function give_up(wait, goal, progress, troubles)
  local why = progress.why
  if troubles[1] then
    why = troubles[1].text .. (#troubles > 1 and (' (and %d more)'):format(#troubles - 1) or '') .. '; ' .. why
  end
  local describe = 'for details, run: kubectl --context=%s --namespace=%s describe pod %s; '
    .. 'fix the cause, then runbook resume'
  local hint = troubles[1] and describe:format(goal.call.context, goal.call.namespace, troubles[1].pod) or nil
  if progress.over or troubles[1] and troubles[1].over then
    data.refuse('RB3110', ('gave up waiting for %s: %s'):format(goal.aim, why), hint)
  end
  data.refuse('RB3109', ('waited %s for %s: %s'):format(data.duration(wait.timeout), goal.aim, why), hint)
end

--- @class test.Goal
--- @field world test.World
--- @field call table whose options say how long
--- @field aim string 'deployment/web to be Available'
--- @field words string what is asked for: 'deployment/web', 'pods'
--- @field records fun(): table[] what it is about, now
--- @field look fun(object: table, record: table): table how far one of them is

--- Lets the time go on until all are there: a list of { object, record, value }. Fails as modules/kubectl does, when
--- the time is over or it will never be.
--- @param goal test.Goal
function M.wait(goal)
  local call, world = goal.call, goal.world
  local wait = {
    world = world,
    since = {},
    restarts = {},
    timeout = data.seconds(call.timeout or '10m'),
    image_pull = data.seconds(call.image_pull_limit or '2m'),
    restart_limit = call.restart_limit or 5,
  }
  local deadline = world.now + wait.timeout
  local pause = math.max(data.seconds(call.every or '2s'), wait.timeout / 300)
  while true do
    local found, progress, missing = look(goal)
    if progress.done then
      return found
    end
    local troubles = missing and not progress.over and troubles_of(wait, missing) or {}
    if progress.over or world.now >= deadline or troubles[1] and troubles[1].over then
      if missing then
        missing.failed_wait = missing.template
      end
      give_up(wait, goal, progress, troubles)
    end
    world:settle(math.min(world.now + pause, deadline))
  end
end

return M
