local crypto = require "crypto"
local nonce = step("draw a nonce", function()
  return crypto.random(16)
end)
local password = step("generate a password", function()
  return crypto.random { 24, keep = "password" }
end)
