local kubectl = require "kubectl"
local names = step("list the contexts", function() return kubectl.contexts {} end)
