-- Checks a recipe with all that it requires. The host gives texts and takes findings.

local effect_sites = require 'check.effect_sites'
local near = require 'check.near'
local probes = require 'check.probes'
local shapes = require 'check.shapes'
local Program = require 'check.program'
local new_vocabulary = require 'check.vocabulary'
local read_file = require 'check.files'

local CHECKS = {
  require 'check.calls',
  require 'check.arguments',
  require 'check.rollouts',
  require 'check.names',
  require 'check.comparisons',
  require 'check.steps',
  require 'check.nested_recipes',
  require 'check.results',
  require 'check.string_results',
  require 'check.shell_scripts',
  require 'check.rewrites',
  probes,
  require 'check.replay.conflicts',
}

--- What was read for one recipe serves the next.
local files = {}

--- What C++ gives (analyser.h).
--- @class Host
--- @field wanted 'findings'|'effects'
--- @field is_limited boolean a run is waiting for the result
--- @field root string
--- @field is_file fun(path: string): boolean
--- @field equivalent fun(name: string, names: string[]): string the one with the same meaning, or ''
--- @field global_habit fun(name: string): string what to write instead of this global, or ''
--- @field member_habit fun(name: string): string the same for a field or method
--- @field recipe string
--- @field files table<string, string> texts by path
--- @field libraries table<string, string> paths by the name that is required
--- @field annotations table<string, string> by module; '' has those of the globals
--- @field standard string annotations of what recipes have of Lua itself
--- @field error_codes fun(): table<string, true>
--- @field parameters string annotations of the recipe's parameters
--- @field modules table<string, true> what can be required
--- @field absent table<string, string> names of Lua that recipes have not, and what there is instead
--- @field effects table<string, string> the effect class of each function that is not pure
--- @field variable_effects table<string, true> functions whose class depends on their options
--- @field commands table<string, true>
--- @field reverts_nothing table<string, true>

--- @class Finding
--- @field file string
--- @field line integer
--- @field column integer
--- @field code? string 'RB0206'; a warning has none
--- @field advice? string of a warning: how to change the step
--- @field message string
--- @field suggestion? string
--- @field before_run? boolean it rejects a run

--- In a library, these are often in code for other versions of Lua, which never runs.
local PORTABILITY_CODES = { RB0204 = true, RB0302 = true, RB0303 = true }

function Program:report(file, tree, code, message, suggestion)
  local key = ('%s:%d'):format(file.path, tree.offset)
  if not self.reported[key] and not file:is_ignored(tree) then
    self.reported[key] = true
    self.findings[#self.findings + 1] = {
      file = file.path, line = tree.line, column = file:column(tree), code = code, message = message,
      suggestion = suggestion,
      before_run = not (PORTABILITY_CODES[code] and file.path ~= self.path),
    }
  end
end

--- Reports code that would give a wrong result without raising an error.
function Program:report_silent_mistake(file, tree, message, advice)
  self:report(file, tree, 'RB0209', ('%s. %s'):format(message, advice))
end

--- Adds a warning, which does not fail the check. Only the first one for a location is shown.
--- @param file File
--- @param tree table
--- @param message string
--- @param advice string
function Program:warn(file, tree, message, advice)
  if not file:is_ignored(tree) then
    self.findings[#self.findings + 1] = {
      file = file.path, line = tree.line, column = file:column(tree), message = message, advice = advice,
    }
  end
end

--- Reports an unknown name with the one that was probably meant, or else with the advice, or else with all names.
--- @param tree table the name
--- @param names table<string, any>
--- @param advice? string
function Program:report_name(file, tree, code, message, names, advice)
  local list = {}
  for name in pairs(names) do
    list[#list + 1] = tostring(name)
  end
  table.sort(list)
  local equivalent = self.host.equivalent(tree[1], list)
  local meant = equivalent ~= '' and equivalent or near.best(tree[1], names)
  if not meant and (advice or '') ~= '' then
    message = ('%s; %s'):format(message, advice)
  elseif not meant and #list > 0 then
    message = ('%s; available: %s'):format(message, table.concat(list, ', '))
  end
  self:report(file, tree, code, message, meant)
end

--- A variable that does not exist; the nearest one that does.
function Program:report_variable(walker, tree)
  local name = tree[1]
  local is_module = self.host.modules[name]
  local instead = self.host.absent[name] or self.host.global_habit(name)
  if instead ~= '' and not is_module then
    self:report(walker.file, tree, 'RB0302', ('undefined variable "%s": %s'):format(name, instead))
    return
  end
  self:report(walker.file, tree, 'RB0302', ('undefined variable "%s"'):format(name),
    is_module and ('local %s = require "%s"'):format(name, name) or walker:nearest_variable(name))
end

--- The file as a function that is called once.
local function enter_file(program, path)
  local text = program.host.files[path]
  if not files[path] or files[path].file.text ~= text then
    local file, problem = read_file(path, text)
    files[path] = { file = file, problem = problem }
  end
  local file, problem = files[path].file, files[path].problem
  program.files[path] = file
  if problem then
    program:report(file, problem, 'RB0202', problem.msg)
    return nil
  end
  local chunk = { { { tag = 'Dots' } }, file.tree, tag = 'Function', line = 1, offset = 1 }
  return program.walker:enter(chunk, {}, file)
end

--- What `require` gives.
--- @return Shape? nil if nobody knows
function Program:module(name, call)
  local known = self.modules[name]
  if known then
    return known
  end
  local shape = {}
  self.modules[name] = shape
  local definitions, path = self.host.annotations[name], self.host.libraries[name]
  if definitions then
    self.vocabulary:read(definitions)
    shapes.add(shape, 'classes', self.vocabulary.classes[name])
    self.declared[name] = path and enter_file(self, path)
    return shape
  elseif self.vocabulary.classes[name] and self.host.modules[name] and not self.host.libraries[name] then
    shapes.add(shape, 'classes', self.vocabulary.classes[name]) -- param, which is a global too
    return shape
  end
  if path then
    local routine = enter_file(self, path)
    if routine and routine.returns[1] then
      shapes.join(shape, routine.returns[1])
      shapes.add(shape, 'library', path)
    else
      shapes.mark(shape, 'unknown')
    end
    return shape
  end
  shapes.mark(shape, 'unknown')
  local builtin = name:match '^runbook%.([^.]+)' -- a built-in module that a library may override, or a file of it
  if call.place ~= 'guarded' and not self.host.modules[builtin] then
    self:report_name(call.file, call.trees[1], 'RB0204', ('module "%s" not found'):format(name), self.host.modules,
      'to list the modules, run: runbook explain')
  end
  return shape
end

--- The parameters as the recipe's header has them when it is read.
function Program:apply_header(call, parameters)
  if call.file.path == self.path and self.host.parameters ~= '' then
    self.vocabulary:read(self.host.parameters)
    local class = self.vocabulary.classes['recipe.parameters']
    class.recipe = self.path
    shapes.add(parameters, 'classes', class)
    shapes.mark(parameters, 'complete')
  end
end

--- @param host Host
--- @return Finding[]|table[] list findings, or the result of effect_sites.lua
local function analyse(host)
  local vocabulary, path = new_vocabulary(), host.recipe
  vocabulary:read(host.standard)
  vocabulary:read(host.annotations[''])
  local program = Program.new(host, vocabulary)
  program.path, program.reported, program.declared = path, {}, {}
  program.recipe = enter_file(program, path)
  if program.recipe then
    program:settle()
    probes.link(program)
    program:give_up()
    program:settle()
  end
  if host.wanted == 'effects' then
    return effect_sites(program)
  end
  for _, check in ipairs(program.recipe and CHECKS or {}) do
    check.check(program)
  end
  return program.findings
end

local MOST_SECONDS, MOST_MEGABYTES = 2, 128

--- @param host Host
--- @return table list as for `analyse`
return function(host)
  if not host.is_limited then
    return analyse(host)
  end
  if next(files) then
    collectgarbage() -- the previous recipe's garbage must not count against the limit
  end
  collectgarbage 'stop'
  local deadline = os.clock() + MOST_SECONDS
  debug.sethook(function()
    if os.clock() > deadline or collectgarbage 'count' > MOST_MEGABYTES * 1024 then
      debug.sethook()
      error(('the analysis needs more than %d s or %d MB'):format(MOST_SECONDS, MOST_MEGABYTES), 0)
    end
  end, '', 100000)
  local ok, result = pcall(analyse, host)
  debug.sethook()
  return ok and result or error(result, 0)
end
