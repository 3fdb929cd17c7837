-- Warns about the mistakes of pasting a script into steps: a final `cd` or `export`, and an indented here-document.

local declared = require 'check.declared'
local sourced_scripts = require 'check.sourced_scripts'

local SHELLS = { ['process.sh'] = true, ['ssh.sh'] = true }
local OPTIONS = { cd = 'cwd', pushd = 'cwd', export = 'env' }

--- Returns the text of an expression, with X for each computed part.
--- @param tree table
--- @return string
local function text_of(tree)
  if tree.tag == 'String' then
    return tree[1]
  elseif tree.tag == 'Op' and tree[1] == 'concat' then
    return text_of(tree[2]) .. text_of(tree[3])
  elseif tree.tag == 'Paren' or tree.tag == 'Invoke' and tree[2][1] == 'format' then
    return text_of(tree[1])
  end
  return 'X'
end

--- @param argument? table
--- @return table? expression
local function script_in(argument)
  if not argument or argument.tag ~= 'Table' then
    return argument
  end
  for _, entry in ipairs(argument) do
    if entry.tag ~= 'Pair' then
      return entry
    elseif entry[1][1] == 'script' then
      return entry[2]
    end
  end
  return nil
end

--- Returns the name and the first argument of a script's last command, apart from a final `|| exit`.
--- @param script string
--- @return string?
--- @return string?
local function last_command(script)
  local code = ('\n' .. script):gsub('\\.', ' '):gsub('\n%s*#[^\n]*', '')
  code = code:gsub('(["\']).-%1', 'X'):gsub('%s#[^\n]*', ''):gsub('%b()', 'X'):gsub('||%s*exit[ %d]*', '')
  local last = ''
  for command in code:gmatch '[^\n;&|]+' do
    last = command:find '%S' and command or last
  end
  return last:match '(%S+)%s*(%S*)'
end

--- Returns the terminator of a here-document that Bash would not find, because it is indented.
--- @param script string
--- @return string?
local function indented_terminator(script)
  for dash, word, position in script:gmatch '[^<]<<(%-?) *["\'\\]?([%a_][%w_]*)()' do
    local rest = script:sub(position) .. '\n'
    local allowed = dash == '-' and '\t*' or ''
    if not rest:find('\n' .. allowed .. word .. '\n') and rest:find('\n[ \t]*' .. word .. '[ \t]*\n') then
      return word
    end
  end
  return nil
end

--- @param program Program
--- @param call table
--- @param script table
local function check_script(program, call, script)
  local terminator = indented_terminator(text_of(script))
  if terminator then
    program:warn(call.file, script, ('the here-document does not end at %s'):format(terminator),
      'Remove the spaces around that terminator. Otherwise the rest of the script becomes part of the text.')
  end
  local name, argument = last_command(text_of(script))
  local is_harmless = argument == '-' or argument == '..' or argument == '-p' -- it returns, or only prints
  if OPTIONS[name] and not is_harmless then
    program:warn(call.file, script, ('this script ends in %s, which has no effect on later calls'):format(name),
      ('Each call starts a new shell. Pass the option %s to the calls that need it.'):format(OPTIONS[name]))
  end
end

return {
  --- @param program Program
  check = function(program)
    local local_scripts = {}
    for _, call in ipairs(program.calls) do
      local type = not call.is_inner and declared.called(call)
      local name = type and declared.primitive(program.vocabulary, type)
      local script = SHELLS[name] and script_in(call.trees[call.tree.tag == 'Invoke' and 2 or 1])
      if script then
        check_script(program, call, script)
      end
      if script and name == 'process.sh' then
        local_scripts[#local_scripts + 1] = { file = call.file, tree = script, text = text_of(script) }
      end
    end
    sourced_scripts.check(program, local_scripts)
  end,
}
