local terraform = require "terraform"
local infra = terraform.workspace { cwd = "infra", create = true }
local planned = step("plan", function() return infra:plan() end)
local approved = infra:approve(planned, { by = "@ops" }) -- an approval gate that shows the planned changes
step("apply", function() return infra:apply(approved) end) -- terraform.apply: applies the approved plan
