local kubectl = require "kubectl"
local service = require "service"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local web = step("forward a port to the web server", function()
  return cluster:port_forward { "service/web", port = 80 }  -- kubectl.port_forward
end)
finally(function() service.stop("service-web") end)
