-- The option stdout_file of a mocked command.
local failure = ...
local fs = require 'fs'

--- Moves the stdout of the result into the call's file.
--- @param name string 'process.run'
--- @param call table
--- @param result table
--- @param is_success boolean
--- @return table? failure
return function(name, call, result, is_success)
  local path, content = call.stdout_file, result.stdout
  result.stdout, result.text = '', ''
  if not is_success or path == '/dev/null' then
    return nil
  elseif path:find(call.folder:match '^.*/', 1, true) ~= 1 then -- the parent also has the run's temporary files
    return failure.new('RB0618', ("%s would write %s, which is outside the test's directory"):format(name, path))
  end
  --- @type boolean, any
  local is_written, problem = pcall(fs.write, path, content, { mode = not fs.exists(path) and '0600' or nil })
  if not is_written then
    return failure.new('RB0618', problem.message)
  end
end
