-- Starts a local chain, funds accounts, and leaves the chain running. A short model of coophive/boot.
--
--   runbook test examples/33_boot_chain_test.lua
--   runbook run examples/33_boot_chain.lua -p accounts=ADDRESS,ADDRESS
--   runbook services stop @last anvil

local eth, service = require 'eth', require 'service'

local p = recipe {
  summary = 'Start a local chain and fund accounts',
  params = {
    accounts = param.list { of = 'address', help = 'accounts to fund' },
    balance = param.bigint { default = '100 ether', help = 'balance that each account should have' },
    port = param.integer { default = 8545, min = 1, max = 65535 },
    anvil = param.string { default = 'anvil', help = "path of Foundry's anvil, if it is not on PATH" },
  },
}

-- A service outlives runbook. A resume finds it again, and a cancel or an undo stops it.
-- Wait for anvil's own message, because an open port could belong to another chain.
step('start the chain', function()
  service.start { p.anvil, '--port', '{port}', name = 'anvil', port = p.port, ready = { log = 'Listening on' } }
end)

-- anvil funds and unlocks this account. On another chain, pass a param.secret as `key` instead.
local chain = eth.chain {
  url = 'http://127.0.0.1:' .. p.port,
  chain_id = 31337,
  account = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266',
}

-- top_up sends only what is missing. After a crash, the resume looks the transaction up on the chain.
each('fund', p.accounts, { jobs = 4 }, function(account)
  chain:top_up { to = account, target = p.balance, below = p.balance }
end)

local balances = each('read the balance', p.accounts, function(account)
  return chain:balance(account):format 'ether' .. ' ether'
end)

output { balances = balances }
