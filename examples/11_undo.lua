-- A step can declare an `undo` function. `runbook undo` runs these functions in reverse order, each as
-- its own step that receives the original result. An interrupted undo can be resumed.
--
--   runbook run examples/11_undo.lua; runbook undo @last --yes

local fs = require 'fs'

local folder = step('make a folder', {
  undo = function(made)
    fs.remove(made, { recursive = true })
  end,
}, function()
  fs.make_directory('.runbook/example-11')
  return '.runbook/example-11'
end)

each('write a file', { 'users', 'roles' }, {
  undo = function(written)
    fs.remove(written)
  end,
}, function(name)
  local file = folder .. '/' .. name
  fs.write(file, name .. '\n')
  return file
end)

finally(function()
  print('it ends: done or undone')
end)

output { folder = folder }
