local kubectl = require "kubectl"
step("label the namespace", function()
  return kubectl.label { "namespace/web", { keep = "7d" }, overwrite = true, context = "admin" }
end)
