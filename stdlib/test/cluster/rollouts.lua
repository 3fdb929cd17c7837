-- The mocks of kubectl.rollout_restart and kubectl.rollout_undo, and the changes of workloads that each run has made.

local helpers = ...
local data, merging, waiting = helpers.part 'data', helpers.part 'cluster/merging', helpers.part 'cluster/waiting'

local restarted_at = 'kubectl.kubernetes.io/restartedAt'

--- @class test.WorkloadChange
--- @field step string
--- @field found table? the workload before the change; nil if the change has created it
--- @field left table the workload after it
--- @field good string? the content that was serving before it
--- @field is_in_effect boolean

local M = {}

-- Returns the text of a pod template, without the annotation of a restart.
local function content_of(template)
  local plain = data.copy(template)
  plain.metadata.annotations = plain.metadata.annotations or {}
  plain.metadata.annotations[restarted_at] = nil
  return helpers.json.encode(plain)
end

--- @return test.WorkloadChange[]
local function changes_of(call, record)
  local run = call.run or 0
  record.changes = record.changes or {}
  record.changes[run] = record.changes[run] or {}
  return record.changes[run]
end

-- Returns the revision that serves: the newest, unless its rollout has failed.
local function serving_revision(world, record)
  local progress = waiting.is_rolled_out(world)(world:shown(record), record)
  local has_failed = progress.over or not progress.done and record.failed_wait == record.template
  for _, revision in ipairs(has_failed and record.revisions or {}) do
    if revision.template == record.rolled_out then
      return revision
    end
  end
  return record.revisions[#record.revisions]
end

local function has_rollouts(record)
  return record.revisions and record.kind.kind ~= 'Job'
    and data.at(record.object, 'spec', 'updateStrategy', 'type') ~= 'OnDelete'
end

--- Records that the call has created this object.
--- @param call table
--- @param record table
function M.note_creation(call, record)
  if has_rollouts(record) then
    table.insert(changes_of(call, record), { step = call.step or '', left = record.object, is_in_effect = true })
  end
end

--- Changes an object like World:change(), and records that for rollout_undo.
--- @param world test.World
--- @param call table
--- @param record table
--- @param changed table
--- @param is_release boolean false for scaling and restarts, which a rollback does not revert
--- @return boolean
function M.change(world, call, record, changed, is_release)
  local found, good = record.object, has_rollouts(record) and serving_revision(world, record)
  local is_changed = world:change(record, changed)
  if good then
    table.insert(changes_of(call, record), {
      step = call.step or '', found = found, left = record.object, good = content_of(good.content),
      is_in_effect = is_release and not data.equal({ found.spec, found.metadata.labels },
        { record.object.spec, record.object.metadata.labels }),
    })
  end
  return is_changed
end

-- Returns the newest revision that `is_wanted` accepts.
local function find_revision(record, is_wanted)
  for index = #record.revisions, 1, -1 do
    if is_wanted(record.revisions[index]) then
      return record.revisions[index]
    end
  end
end

local function named_revision(world, call, record)
  if call.revision ~= 'previous' and type(call.revision) ~= 'number' then
    data.refuse('RB0306', ("the revision option must be a number or 'previous', not %s"):format(
      helpers.json.encode(call.revision)))
  end
  local live, serving = content_of(record.object.spec.template), serving_revision(world, record)
  return find_revision(record, function(revision)
    return revision.number == call.revision
      or call.revision == 'previous' and revision.number <= serving.number and content_of(revision.content) ~= live
  end) or data.refuse('RB3104', ('%s has no %s'):format(call.object,
    call.revision == 'previous' and 'earlier working revision with other content' or 'revision ' .. call.revision))
end

-- Returns the changes to revert, the oldest first: those of the undone step, or else the latest.
local function select_changes(call, changes)
  local undone = (call.step or ''):match '^undo/(.+)$'
  local function is_undone(change)
    return undone and ((change.step .. '/'):find(undone .. '/', 1, true) == 1
      or undone:find(change.step .. '/', 1, true) == 1)
  end
  local is_for_step, selected = false, {}
  for _, change in ipairs(changes) do
    is_for_step = is_for_step or is_undone(change)
  end
  for _, change in ipairs(changes) do
    local follows_failed = selected[1] and change.good ~= content_of(change.found.spec.template)
    if change.is_in_effect and is_for_step and (selected[1] or is_undone(change)) then
      table.insert(selected, change)
    elseif change.is_in_effect and not is_for_step then
      selected = follows_failed and selected or {}
      table.insert(selected, change)
    end
  end
  return selected
end

local function recorded_revision(call, record, selected)
  local live, first = content_of(record.object.spec.template), selected[1]
  local is_known = live == first.good
  for _, change in ipairs(selected) do
    is_known = is_known or live == content_of(change.left.spec.template)
  end
  if not is_known then
    data.refuse('RB3107', ('%s has revision %d, which this run has not recorded as its own. Nothing was rolled back')
      :format(call.object, record.revisions[#record.revisions].number))
  end
  return find_revision(record, function(revision)
    return content_of(revision.content) == first.good
  end) or data.refuse('RB3104', ('%s had no working revision when step "%s" changed it, so there is none to restore')
    :format(call.object, first.step))
end

-- Restores the members of one table of `object`, except those that someone else has set since the change.
local function revert_members(object, change, ...)
  local live, found, left = data.at(object, ...), data.at(change.found, ...) or {}, data.at(change.left, ...) or {}
  for _, members in ipairs(live and { found, left } or {}) do
    for _, key in ipairs(data.keys(members)) do
      if key ~= 'paused' and data.equal({ live[key] }, { left[key] }) then
        live[key] = data.copy(found[key])
      end
    end
  end
end

local function restored_fields(before, after)
  local fields = data.list()
  for _, path in ipairs { { 'metadata', 'labels' }, { 'spec' } } do
    local old, new = data.at(before, unpack(path)) or {}, data.at(after, unpack(path)) or {}
    for _, key in ipairs(data.keys(merging.merge(old, new))) do
      if key ~= 'template' and not data.equal({ old[key] }, { new[key] }) then
        fields[#fields + 1] = ('/%s/%s'):format(table.concat(path, '/'), (key:gsub('/', '~1')))
      end
    end
  end
  return fields[1] and fields
end

local function one_to_roll(asking, call, primitive)
  local record = asking:find(call, 'get')
  if not record then
    data.refuse('RB3104', ('kubectl %s: %s does not exist in namespace %s'):format(
      primitive, call.object, call.namespace))
  end
  waiting.check_rollout(record.object)
  if record.object.spec.paused then
    data.refuse('RB3106', ('kubectl %s: %s is paused'):format(primitive, call.object),
      'kubectl rollout resume ' .. call.object)
  end
  return record
end

--- @param asking test.Asking
--- @param call table
--- @return table
function M.restart(asking, call)
  local world, record = asking.world, one_to_roll(asking, call, 'rollout_restart')
  local at = data.timestamp(world.now):gsub('Z$', ('.%03dZ'):format(world.now % 1 * 1000))
  record.restarts = (record.restarts or 0) + 1
  local patch = { spec = { template = { metadata = { annotations = { [restarted_at] = at } } } } }
  M.change(world, call, record, merging.merge(record.object, patch), false)
  world:settle()
  local result = asking.identity(record)
  result.restarted_at, result.generation = at, record.object.metadata.generation
  return result
end

--- @param asking test.Asking
--- @param call table
--- @return table
function M.undo(asking, call)
  local world, record = asking.world, one_to_roll(asking, call, 'rollout_undo')
  local changes, result = changes_of(call, record), asking.identity(record)
  local selected = call.revision and {} or select_changes(call, changes)
  result.from = record.revisions[#record.revisions].number
  result.to = result.from
  if not call.revision and not selected[1] then
    local first = (call.step or ''):match '^[^/]+'
    if not (changes[1] or call.follows_failure or first == 'undo' or first == 'on_fail' or first == 'finally') then
      data.refuse('RB3104', ('this run has recorded no change of %s. Nothing was rolled back'):format(call.object),
        "to go back to the release before the live one, set revision = 'previous', or a number")
    end
    return result
  end
  local target = call.revision and named_revision(world, call, record) or recorded_revision(call, record, selected)
  local restored = data.copy(record.object)
  restored.metadata.labels = restored.metadata.labels or {}
  for index = #selected, 1, -1 do
    revert_members(restored, selected[index], 'spec')
    revert_members(restored, selected[index], 'metadata', 'labels')
    revert_members(restored, selected[index], 'metadata', 'annotations')
  end
  restored.metadata.labels = next(restored.metadata.labels) and restored.metadata.labels
  restored.spec.template = data.copy(target.content)
  result.to, result.fields = target.number, restored_fields(record.object, restored)
  world:change(record, restored)
  world:settle()
  waiting.wait {
    world = world, call = call, aim = 'the rollback of ' .. call.object, words = call.object,
    records = function() return { record } end, look = waiting.is_rolled_out(world),
  }
  for _, change in ipairs(selected) do
    change.is_in_effect = false
  end
  return result
end

return M
