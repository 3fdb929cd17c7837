local nix = require "nix"
local clusters = step("list the clusters", function()
  return nix.eval("clusters", { folder = "infra-ops", apply = "builtins.attrNames" })
end)
