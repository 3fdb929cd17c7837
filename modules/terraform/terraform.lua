-- Beside the primitives: a handle for a workspace, which declares its state as a target of the run, and approves plans.
-- luacheck: read globals gate log target
local M, handles = ...

--- @class terraform.WorkspaceOptions
--- @field cwd? string directory that contains the .tf files; default: the project root
--- @field workspace? string workspace name; default: "default"
--- @field program? string "terraform" or "tofu"
--- @field backend? table partial backend configuration; pass credentials in the env option
--- @field backend_files? string[] backend configuration files, relative to the directory given by the cwd option
--- @field create? boolean allow a workspace that does not exist or has no state yet
--- @field vars? table input variables; may contain secrets
--- @field var_files? string[] variables files, relative to the directory given by the cwd option
--- @field env? table environment variables for terraform and its providers; may contain secrets
--- @field timeout? string timeout for each command
--- @field lock_timeout? string how long to wait for the state lock; default: 1m
--- @field infrastructure? string handle and target name; default: "infrastructure", then "infrastructure 2" …

--- A handle for a workspace. Every primitive is available as a method: `infra:plan()`, `infra:output().address`.
--- @class terraform.Workspace
--- @field name string
local Workspace = handles.class(M, 'workspace')

--- @param change table an entry of a plan's `changes`
--- @return string "replace aws_db.main (cannot update): engine, zone"
local function describe(change)
  local line = ('%s %s'):format(change.action, change.address)
  if change.reason then
    line = ('%s (%s)'):format(line, change.reason)
  end
  if change.attributes then
    line = ('%s: %s'):format(line, table.concat(change.attributes, ', '))
  end
  if change.note then
    line = ('%s; %s'):format(line, change.note)
  end
  return line
end

local SECTIONS = { delete = 'lost', replace = 'lost', forget = 'lost', create = 'made' }
local MARKERS = { delete = '-', replace = '-/+', forget = '-', create = '+' }

--- @param planned table the result of plan
--- @param changes table[] the entries of its `changes` that need approval
--- @return string diff the counts, a line for each change (destructive ones first), and the changed values
local function diff_text(planned, changes)
  local lines = { ('%d to add, %d to change, %d to destroy'):format(planned.add, planned.change, planned.destroy) }
  if #changes < #planned.changes then
    lines[1] = lines[1] .. '; not yet approved:'
  end
  local values = {}
  for _, section in ipairs { 'lost', 'changed', 'made' } do
    for _, change in ipairs(changes) do
      if (SECTIONS[change.action] or 'changed') == section then
        lines[#lines + 1] = ('%s %s'):format(MARKERS[change.action] or '~', describe(change))
        values[#values + 1] = planned.diffs[change.address]
      end
    end
  end
  if (planned.omitted_diffs or 0) > 0 then
    lines[#lines + 1] = ('%d of these are too long to show in full; see runbook logs.'):format(planned.omitted_diffs)
  end
  table.insert(values, 1, table.concat(lines, '\n'))
  return table.concat(values, '\n\n')
end

--- The content of a plan's gate. Empty sections are left out, so a plan from an older version, which lacks the newer
--- fields, keeps its approval. Of the rest of an interrupted plan, only the unapproved entries are shown.
--- @param planned table the result of plan
--- @return table<string, string|string[]>
local function shown(planned)
  local show = { plan = planned.id }
  local function add(section, line)
    show[section] = handles.joined(show[section] or {}, { line })
  end
  local is_rest = false
  for _, entry in ipairs(handles.joined({}, planned.changes, planned.actions)) do
    is_rest = is_rest or entry.new
  end
  local changes = {}
  for _, change in ipairs(planned.changes) do
    if change.new or not is_rest then
      changes[#changes + 1] = change
      add(SECTIONS[change.action] or 'changed', describe(change))
    end
  end
  if planned.diffs then
    show.diff = diff_text(planned, changes)
  end
  for _, action in ipairs(planned.actions or {}) do
    if action.new or not is_rest then
      add('actions', ('invoke %s (%s)'):format(action.address, action.trigger))
    end
  end
  for _, output in ipairs(planned.outputs or {}) do
    add('outputs', ('%s %s'):format(output.action, output.name))
  end
  for _, section in ipairs { 'failed_checks', 'warnings' } do
    for _, line in ipairs(planned[section] or {}) do
      add(section, line)
    end
  end
  return show
end

-- Failed checks and warnings do not fail a step, so they are logged where the operator sees them.
for _, name in ipairs { 'plan', 'apply', 'destroy' } do
  local primitive = M[name]
  M[name] = function(...)
    local result = primitive(...)
    if not result then -- marked as done by the operator
      return nil
    elseif situation().dry_run then -- the preview lists them; those of a skipped apply are unknown
      return result
    end
    for _, line in ipairs(result.failed_checks or {}) do
      log('warning: failed ' .. line)
    end
    for _, line in ipairs(result.warnings or {}) do
      log('warning: ' .. line)
    end
    return result
  end
end

--- @class terraform.Approval
--- @field by? string|string[] the users, groups ("@group") or database roles ("role:NAME") that may approve
--- @field self_approval? boolean whether the user who started the run may approve; default: true
--- @field expires? duration how long the gate stays open
--- @field text? string Markdown text to show with the plan
--- @field name? string name of the gate's step; default: "approve" followed by the handle's name

--- Opens an approval gate that shows a plan's diff, failed checks and warnings. An empty plan needs no approval.
--- Errors: RB1218 denied · RB1219 not answered in time
--- ```lua
--- local terraform = require 'terraform'
--- local infra = terraform.workspace { cwd = 'infra' }
--- local planned = step('plan', function() return infra:plan() end)
--- local approved = infra:approve(planned, { by = '@ops', expires = '4h' })
--- step('apply', function() return infra:apply(approved) end)
--- ```
--- @param planned table the result of plan
--- @param options? terraform.Approval
--- @return table plan with its approval record
function Workspace.approve(infra, planned, options)
  if planned.empty then
    return planned
  end
  options = options or {}
  local answer = gate(options.name or 'approve ' .. infra.name, {
    by = options.by,
    self_approval = options.self_approval,
    expires = options.expires,
    text = options.text,
    show = shown(planned),
  })
  if situation().dry_run then -- reading an assumed answer would make all later calls uncertain
    answer = { by = '(approver)', at = planned.at }
  end
  return handles.over(planned, { approved = { by = answer.by, at = answer.at, plan = planned.id }, asked = options })
end

local apply = Workspace.apply

--- Returns the options of a call with a saved plan. The call that created the plan may have overridden the handle's
--- variables, so only those of this call must agree with it.
--- @param infra terraform.Workspace
--- @param options table
--- @return table
local function for_saved_plan(infra, options)
  local names, own = {}, type(options.vars) == 'table' and options.vars or {}
  for name in pairs(infra.options.vars or {}) do
    names[#names + 1] = own[name] == nil and name or nil
  end
  local from_handle = { vars = names[1] and names, var_files = infra.options.var_files }
  return handles.over(options, { from_handle = next(from_handle) and from_handle })
end

--- Applies a saved plan: `infra:apply(approved)`. After an interrupted apply, applies the remaining changes. If some of
--- those were not in the approved plan, requests approval for them first.
--- To apply without a saved plan: `infra:apply { may_lose = { "aws_eip.*" } }`.
--- ```lua
--- local terraform = require 'terraform'
--- local infra = terraform.workspace { cwd = 'infra' }
--- local planned = step('plan', function() return infra:plan() end)
--- step('apply', function() return infra:apply(planned) end)
--- ```
--- @param planned? table the result of plan or approve, or a table of options
--- @param options? table options of terraform.apply
--- @return table { add, change, destroy, plan, failed_checks, warnings }
function Workspace.apply(infra, planned, options)
  if not (planned and planned.id) then
    return apply(infra, planned and planned.plan and for_saved_plan(infra, planned) or planned or {})
  end
  local given = handles.over(options or {}, { plan = planned.id, approved = planned.approved })
  local done = apply(infra, for_saved_plan(infra, given))
  if not (done and done.left) then
    return done
  end
  local name = (planned.asked and planned.asked.name or 'approve ' .. infra.name) .. ': what is left'
  return infra:apply(infra:approve(done.left, handles.over(planned.asked or {}, { name = name })), options)
end

local output = M.output

--- Returns a metatable that makes it an error to read an omitted value, or to use its table as a whole.
--- @param names table<string, string> by key of each omitted value: how the option `plain` names it
--- @return table
local function guard(names)
  local function problem(name)
    return ('the sensitive output %s cannot be masked in logs, so it is not returned'):format(name),
      ('if it is not secret, use output { plain = { "%s" } }; otherwise use only the other values, by name; then '
        .. 'runbook resume'):format(name)
  end
  local _, first = next(names)
  return {
    __incomplete = { problem(first) },
    __index = function(_, key)
      if names[key] then
        handles.refuse('RB0617', problem(names[key]))
      end
    end,
  }
end

--- Returns the outputs by name: `infra:output().address`. Sensitive values become secrets of the run.
--- @param options? table
--- @return table
function M.output(options)
  local result = output(options or {})
  local parents, omitted = {}, {}
  for _, field in ipairs(result.unreadable or {}) do
    local parent = result.values
    for level = 1, #field.keys - 1 do
      parent = parent[field.keys[level]]
    end
    if not omitted[parent] then
      parents[#parents + 1], omitted[parent] = parent, {}
    end
    omitted[parent][field.keys[#field.keys]] = field.name
  end
  for _, parent in ipairs(parents) do
    setmetatable(parent, guard(omitted[parent]))
  end
  return result.values
end

--- @param options table
--- @param name string the target's name
--- @return table target
local function read_target(options, name)
  local found = M.connect(options)
  if type(found) == 'table' and type(found.other_state) == 'string' then
    handles.report_other_state(name, found.other_state)
    found.other_state = nil
  end
  return found
end

--- Returns a workspace handle and records its backend as a target of the run. The run cannot be resumed against a
--- different backend, or against a state with another lineage. If a step writes the .tf files, create
--- the handle after that step.
--- Errors: RB3503 no such workspace · RB3511 the backend has changed · RB1209 the target has changed
--- ```lua
--- local terraform = require 'terraform'
--- local infra = terraform.workspace { cwd = 'infra', workspace = 'staging', vars = { size = 2 } }
--- step('plan', function() return infra:plan() end)
--- ```
--- @param options? terraform.WorkspaceOptions
--- @return terraform.Workspace
function M.workspace(options)
  local name, known = handles.named('infrastructure', options)
  target(name, function()
    return read_target(known, name)
  end)
  return setmetatable({ name = name, options = known }, Workspace)
end

return M
