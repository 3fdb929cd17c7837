local eth = require "eth"
local made = step("generate a key", function()
  return eth.random_key { path = "keys/deployer" }
end)
local key = secret("deployer", { file = made.path })
log(made.address .. " is " .. eth.address_of(key))
