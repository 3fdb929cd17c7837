local fs = require "fs"
step("create the log directory", function()
  fs.make_directory("artefacts/logs")
end)
