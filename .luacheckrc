-- luacheck: what a recipe may name is the sandbox's list (engine/lua/sandbox.cc) and the globals of recipes.
max_line_length = 120
exclude_files = { 'examples/node_modules', 'build*' }

-- stdlib/core/globals.lua is the list of what recipes have without `require`.
local function recipe_globals()
  local names = {
    'assert', 'error', 'getmetatable', 'ipairs', 'load', 'next', 'pairs', 'pcall', 'print', 'rawequal', 'rawget',
    'rawset', 'require', 'select', 'setmetatable', 'tonumber', 'tostring', 'type', 'unpack', 'xpcall',
    'bigint', 'bit', 'coroutine', 'math', 'param', 'string', 'table',
  }
  local folder = ''
  local list = io.open('stdlib/core/globals.lua')
  while not list and #folder < 30 do -- luacheck was called in a folder below
    folder = folder .. '../'
    list = io.open(folder .. 'stdlib/core/globals.lua')
  end
  for line in assert(list):lines() do
    names[#names + 1] = line:match '^function G%.([%w_]+)' or line:match '^G%.([%w_]+) ='
  end
  list:close()
  return names
end
stds.recipe = { read_globals = recipe_globals() }

std = 'luajit'
files['stdlib'] = { read_globals = { 'fail', 'recipe_file', 'recipe_folder', 'target' } }
files['stdlib/core/evaluation.lua'] = { read_globals = { 'bigint' } }
files['stdlib/test'] = { read_globals = { 'bigint', 'each', 'now' } }
files['stdlib/cluster'] = { std = 'recipe' }
files['modules'] = { read_globals = { 'bigint', 'log', 'outcome', 'run_id', 'situation', 'target', 'uuid' } }
files['modules/eth/eth.lua'] = { read_globals = { 'log' } }
files['modules/safe'] = { std = 'recipe' }
files['modules/*/examples'] = { std = 'recipe', ignore = { '211' } } -- what an example gets, its reader uses
files['examples'] = { std = 'recipe' }
files['recipes'] = { std = 'recipe' }
files['tests/crash/recipes'] = { std = 'recipe' }
files['tests/modules/safe'] = { std = 'recipe' }
files['tests/real/arm64'] = { std = 'recipe' }
files['tests/recipes'] = { std = 'recipe' }
files['tests/engine/cluster'] = { std = 'recipe' }
files['tests/engine/stdlib'] = { std = 'recipe' }
files['tests/engine/store/postgres'] = { std = 'recipe' }
files['tests/engine/store/released'] = { std = 'recipe' }
files['tests/bench/chains'] = { std = 'recipe' }
files['tests/bench/ssh'] = { std = 'recipe' }
