-- Beside the primitives: a handle for a workspace, which declares its state as a target of the run, and approves plans.
-- luacheck: read globals gate log
local M, handles = ...

--- @class terraform.WorkspaceOptions
--- @field cwd? string the folder of the .tf files; the project root if absent
--- @field workspace? string "default" if absent
--- @field program? string "terraform" or "tofu"
--- @field backend? table what the .tf files leave open of the backend; credentials go by env
--- @field create? boolean the workspace, or its state, may be new
--- @field vars? table variables of the configuration, secrets too
--- @field var_files? string[] relative to cwd
--- @field env? table variables for terraform and its providers, secrets too
--- @field timeout? string for one command
--- @field lock_timeout? string how long a lock that somebody holds is waited for, 1m if absent
--- @field infrastructure? string name of the handle and of its target; "infrastructure", then "infrastructure 2" …

--- The workspace of a configuration. Every primitive is a method of it: `infra:plan()`, `infra:output().address`.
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
  for _, change in ipairs(planned.changes) do
    if change.new or not is_rest then
      add(SECTIONS[change.action] or 'changed', describe(change))
    end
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

--- Asks a person to approve a plan, showing its changes, failed checks and warnings. An empty plan needs no approval.
--- Errors: RB1218 denied · RB1219 nobody answered in time
--- @param planned table what plan has returned
--- @param options? { by?: string|string[], expires?: string, text?: string, name?: string }
--- @return table planned with who approved it
function Workspace.approve(infra, planned, options)
  if planned.empty then
    return planned
  end
  options = options or {}
  local answer = gate(options.name or 'approve ' .. infra.name, {
    by = options.by,
    expires = options.expires,
    text = options.text,
    show = shown(planned),
  })
  return handles.over(planned, { approved = { by = answer.by, at = answer.at, plan = planned.id }, asked = options })
end

local apply = Workspace.apply

--- Applies a plan, exactly as it was made: `infra:apply(approved)`. Where an apply was cut off, the rest of it; what
--- the approved plan did not have is asked about first. Without a plan: `infra:apply { may_lose = { "aws_eip.*" } }`.
--- @param planned? table what plan or approve has returned, or options
--- @param options? table
--- @return table { add, change, destroy, plan, failed_checks, warnings }
function Workspace.apply(infra, planned, options)
  if not (planned and planned.id) then
    return apply(infra, planned or {})
  end
  local done = apply(infra, handles.over(options or {}, { plan = planned.id, approved = planned.approved }))
  if not (done and done.left) then
    return done
  end
  local name = (planned.asked and planned.asked.name or 'approve ' .. infra.name) .. ': what is left'
  return infra:apply(infra:approve(done.left, handles.over(planned.asked or {}, { name = name })), options)
end

local output = M.output

--- The outputs by name: `infra:output().address`. What is sensitive is a secret of the run.
--- @param options? table
--- @return table
function M.output(options)
  local result = output(options or {})
  if result.omitted and result.omitted[1] then
    log(('warning: sensitive values that cannot be masked are nil: %s; if one is not secret, use output '
      .. '{ plain = { "%s" } }'):format(table.concat(result.omitted, ', '), result.omitted[1]))
  end
  return result.values
end

--- A workspace: its state is a target of the run, and another one on resume is refused. Handles are told apart by their
--- order, so make them outside steps; after the step that writes the .tf files, if one does.
--- Errors: RB3503 no such workspace · RB3511 another backend · RB1209 another target
--- @param options? terraform.WorkspaceOptions
--- @return terraform.Workspace
function M.workspace(options)
  return handles.targeted(Workspace, 'infrastructure', options, M.connect)
end

return M
