-- The preview of systemd.unit for a dry run.
local preview = ...

--- Returns what systemd.unit would do. It mirrors the conditions of that function's script.
--- @param text string the new unit
--- @param properties table<string, string>
--- @param options systemd.unit.Options
--- @return string[]
local function actions_of(text, properties, options)
  local actions, is_written = {}, properties.File ~= 'same'
  local is_pending = is_written or properties.Pending
  if is_written and properties.Link then
    actions[1] = 'replaces the link to ' .. properties.Link
  elseif is_written then
    actions[1] = 'writes the unit file'
  end
  if is_written or properties.NeedDaemonReload == 'yes' or is_pending and properties.Template then
    actions[#actions + 1] = 'reloads systemd'
  end
  if properties.Template then
    return actions
  end
  local has_install = text:find '%[Install%]' ~= nil
  local is_disabled = properties.UnitFileState == 'disabled'
  if is_written then
    is_disabled = properties.UnitFileState ~= 'enabled' and has_install
  end
  if options.enable ~= false and (is_disabled or properties.NeedsEnable) then
    actions[#actions + 1] = has_install and 'enables the unit' or 'disables the unit'
  end
  if options.start == false or options.start == nil and properties.IsJob then
    return actions
  end
  if is_pending and properties.ActiveState == 'active' then
    actions[#actions + 1] = 'restarts the unit'
  elseif is_pending or properties.NeedsStart then
    actions[#actions + 1] = 'starts the unit'
  end
  return actions
end

--- Returns the preview for the output of scripts.PREVIEW.
--- @param text string the new unit
--- @param installed string the installed unit, if the script printed it
--- @param status systemd.status.Result
--- @param properties table<string, string>
--- @param options systemd.unit.Options
--- @return table
function preview.unit(text, installed, status, properties, options)
  if properties.File == 'unreadable' then
    return { unknown = 'cannot read ' .. properties.Path, fields = { name = status.name } }
  end
  local actions = actions_of(text, properties, options)
  if #actions == 0 then
    return { changes = false, result = status }
  end
  local change = { changes = true, note = table.concat(actions, ', '), fields = { name = status.name, exists = true } }
  if properties.File ~= 'same' then
    local is_sensitive = properties.File == 'private' or installed:find 'rbsecret%-%x' ~= nil
    change.diffs = { { name = properties.Path, before = installed, after = text, sensitive = is_sensitive } }
  end
  return change
end

return preview
