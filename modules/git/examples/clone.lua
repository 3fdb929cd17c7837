local git = require "git"
local site = step("clone the site", function()
  return git.clone("https://git.example/site.git", "site", { ref = "v1.4" })
end)
