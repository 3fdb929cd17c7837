local fs, git = require "fs", require "git"
local made = step("commit the version bump", function()
  fs.write("VERSION", "1.5\n")
  return git.commit("Release 1.5", { files = { "VERSION" } })
end)
