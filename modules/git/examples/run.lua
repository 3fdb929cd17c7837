local git = require "git"
step("tag the release", function()
  git.run { "tag", "--force", "v1.5", idempotent = true }
end)
