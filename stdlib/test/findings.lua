-- The findings of a crash test: conflicts, and differences that do not fail the test.
local operator = ...
local data = require 'data'

local M = {}

--- @class test.Findings
--- @field conflicts table<string, table>
--- @field warnings table<string, table>
local Findings = {}
Findings.__index = Findings

--- @return test.Findings
function M.new()
  return setmetatable({ conflicts = {}, warnings = {} }, Findings)
end

-- Chooses one of the crash points that show a finding, whatever the order in which they were tried.
local function keep(entries, key, entry)
  local known = entries[key] or entry
  if (known.answer == 'reuse') ~= (entry.answer == 'reuse') then
    entries[key] = entry.answer == 'reuse' and entry or known
  else
    entries[key] = (entry.cut or 0) < (known.cut or 0) and entry or known
  end
end

--- @param conflicts table[] of a run
--- @param cut? table where the run was killed; nil for a baseline run
--- @param answer? string the simulated operator's answer, if the run then passed the comparison
function Findings:add_conflicts(conflicts, cut, answer)
  for _, conflict in ipairs(conflicts) do
    keep(self.conflicts, operator.key_of(conflict), {
      kind = conflict.kind, step = conflict.step, call = conflict.call, text = conflict.text,
      cut = cut and tonumber(cut.name), answer = conflict.asked and answer or nil,
    })
  end
end

--- @param key string one warning is kept for each key
--- @param text string
--- @param cut table
function Findings:add_warning(key, text, cut)
  keep(self.warnings, key, { text = text, cut = tonumber(cut.name) })
end

--- @return table[] conflicts { kind, step, call, text, cut, answer }
--- @return string[] lines for people: the conflicts, and then the warnings
function Findings:report()
  local conflicts, lines = data.array {}, data.array {}
  for _, conflict in pairs(self.conflicts) do
    conflicts[#conflicts + 1] = conflict
    lines[#lines + 1] = ('conflict: step %q: %s (%s%s)'):format(conflict.step, conflict.text,
      conflict.cut and '--cut ' .. conflict.cut or 'without a crash',
      conflict.answer and '; answered with --' .. conflict.answer or '')
  end
  if #conflicts > 0 then
    lines[#lines + 1] = 'hint: to resolve a conflict, move the call into its own step, or set on_replay to '
      .. "'reuse' or 'repeat'"
  end
  for _, warning in pairs(self.warnings) do
    lines[#lines + 1] = ('warning: %s (--cut %d)'):format(warning.text, warning.cut)
  end
  return conflicts, lines
end

return M
