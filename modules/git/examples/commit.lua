local fs, git = require "fs", require "git"
step("bump the version", function() fs.write("VERSION", "1.5\n") end)
local made = step("commit the version bump", function()
  return git.commit("Release 1.5", { files = { "VERSION" } })
end)
