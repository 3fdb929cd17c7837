local crypto, sops = require "crypto", require "sops"
step("create the gossip key", function()
  return sops.encrypt("encrypted/consul.json", { encrypt = crypto.base64_encode(crypto.random(32)) },
    { age = env "AGE_RECIPIENT" })  -- or kms = "arn:aws:kms:…"; with neither, .sops.yaml selects the recipients
end)
