-- Outputs the number of transactions that an account has sent, including pending ones.

local eth = require 'eth'

local p = recipe { summary = "Read an account's nonce", params = { url = param.url {}, account = param.address {} } }

output {
  nonce = step('read the nonce', function()
    return eth.nonce { p.account, 'pending', url = p.url }
  end),
}
