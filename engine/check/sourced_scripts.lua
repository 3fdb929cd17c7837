-- Reports a shell script that behaves differently when each step sources it: its top level runs in every call, and
-- $0 is not its path.

--- The script of a call of process.sh.
--- @class ScriptArgument
--- @field file File
--- @field tree table
--- @field text string

local VARYING_COMMANDS = { 'date', 'mktemp', 'uuidgen', 'openssl rand' }
local VARYING_VARIABLES = { '%$%$', '%${?S?RANDOM%f[^%w_]', '%${?EPOCHSECONDS' }

--- @param value string the right side of an assignment
--- @return boolean
local function varies(value)
  for _, command in ipairs(VARYING_COMMANDS) do
    -- Also matches /bin/date and $DATE.
    if value:lower():find('[(`]%s*[%w/${]-%f[%w]' .. command .. '[%s})`]') then
      return true
    end
  end
  for _, variable in ipairs(VARYING_VARIABLES) do
    if value:find(variable) then
      return true
    end
  end
  return false
end

--- Returns the variable to which an unindented line assigns a new value each time, whatever the environment is.
--- @param line string
--- @return string?
local function varying_variable(line)
  local assignment = line:gsub('^export +', ''):gsub('^readonly +', ''):gsub('^declare +%-%a+ +', '')
  local name, value = assignment:match '^([%a_][%w_]*)=(.*)'
  if name and not value:find('^"?%${' .. name .. ':?[-=]') and not value:find "^'" and varies(value) then
    return name
  end
  return nil
end

--- @param program Program
--- @param path string
--- @param callers ScriptArgument[]
local function check_file(program, path, callers)
  local absolute = path:find '^/' and path or program.host.root .. '/' .. path
  --- @diagnostic disable-next-line: undefined-global -- recipes have no io, but the checker does
  local file = program.host.is_file(absolute) and io.open(absolute)
  if not file then
    return -- the run may create it
  end
  local first, number, in_function = callers[1], 0, false
  local is_repeated = #callers > 1 or first.tree.tag ~= 'String' -- a computed script can serve several steps
  for text in file:lines() do
    number = number + 1
    local line = text:gsub('^#.*', ''):gsub('%s#.*', '')
    if line:find '^[%w_:-]+%s*%(%)' or line:find '^function%s' or line:find '^[})]' then
      in_function = not (line:find '}%s*$' or line:find '^[})]')
    end
    local name = is_repeated and not in_function and varying_variable(line)
    if name then
      program:report_silent_mistake(first.file, first.tree,
        ('%s:%d gives %s a new value in each call'):format(path, number, name),
        ('Compute it in a step, pass it in the env option, and write %s=${%s:-...} in the script'):format(name, name))
    elseif line:find 'dirname[^;|]-%${?0' and not line:find 'BASH_SOURCE' then
      program:warn(first.file, first.tree, ('%s:%d uses $0, which is not its path when sourced'):format(path, number),
        'Write ${BASH_SOURCE[0]} instead.')
    end
  end
  file:close()
end

return {
  --- @param program Program
  --- @param scripts ScriptArgument[]
  check = function(program, scripts)
    local callers = {} --- @type table<string, ScriptArgument[]>
    local paths = {}
    for _, script in ipairs(scripts) do
      for command in script.text:gmatch '[^\n;&|]+' do
        local name, argument = command:match '^%s*(%S+)%s+["\']?([^%s"\']+)'
        if name == 'source' or name == '.' then
          local path = argument:gsub('^%./', '')
          if not callers[path] then
            callers[path], paths[#paths + 1] = {}, path
          end
          table.insert(callers[path], script)
        end
      end
    end
    for _, path in ipairs(paths) do
      check_file(program, path, callers[path])
    end
  end,
}
