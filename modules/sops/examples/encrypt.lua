local crypto, sops = require "crypto", require "sops"
local key = step("generate a key", function() return crypto.random { 32, keep = "gossip key" } end)
step("create the gossip key", function()
  return sops.encrypt("encrypted/consul.json", { encrypt = crypto.base64_encode(key) },
    { age = env "AGE_RECIPIENT" })  -- or kms = "arn:aws:kms:…"; with neither, .sops.yaml selects the recipients
end)
