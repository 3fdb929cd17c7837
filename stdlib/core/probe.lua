-- What became of a call that a module in Lua made: `as = 'git.push'` is settled by `probe.push` of the module git. That
-- is no closure: the session that asks is a later one, and asks before it runs the step again.

-- In a test that has the call made for real: adapter.cc finds this function on the stack of what the probe calls.
local function for_real(probe, call)
  return (probe(call))
end

--- Without a call it only makes sure that there is somebody to ask.
--- @param name string "git.push"
--- @param call? { arguments: table, intent: table, attempt: integer, begun: integer, failure: table?,
--- elsewhere: string? } failure: the error that it ended with, if it did. elsewhere: "host:/path", if it began in
--- another working directory
--- @param is_real boolean
--- @return table|true of outcome
return function(name, call, is_real)
  local module_name, key = name:match '^(.+)%.([^.]+)$'
  -- A library of the project may have the name of a built-in module: the calls of that one say so.
  local prefixes = call and { call.intent.built_in and 'runbook.' or '' } or { '', 'runbook.' }
  for _, prefix in ipairs(prefixes) do
    local is_there, module = pcall(require, prefix .. (module_name or name))
    local probe = is_there and type(module) == 'table' and type(module.probe) == 'table' and module.probe[key]
    if type(probe) == 'function' and is_real then
      return (for_real(probe, call))
    elseif type(probe) == 'function' then
      return call == nil or probe(call)
    end
  end
  error(('as = "%s" needs a function probe.%s in the module %s'):format(name, key or '?', module_name or '?'), 0)
end
