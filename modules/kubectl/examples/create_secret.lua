local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local password = secret("PASSWORD", { env = "WEB_PASSWORD" })
step("create the login secret", function()
  return cluster:create_secret("login", { user = "web", password = password })  -- kubectl.create_secret
end)
