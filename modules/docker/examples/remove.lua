local docker = require "docker"
step("remove the old containers", function()
  docker.remove { "geth", "faucet" }
end)
