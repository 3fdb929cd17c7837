local docker = require "docker"
local names = step("list the networks", function()
  return docker.command { "network", "ls", "--format", "{{.Name}}", reads = true, decode = "lines" }.value
end)
