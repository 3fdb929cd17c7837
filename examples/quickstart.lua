-- Starts a local chain and pays six accounts in parallel. Kill it at any point and run `runbook resume`: no account
-- is paid twice.
--
--   runbook run examples/quickstart.lua

local anvil = require 'anvil'
local eth = require 'eth'

recipe { name = 'quickstart', summary = 'Start a local chain and fund six accounts' }

local url = anvil.start { '--block-time', '2' }
local chain = eth.chain { url = url, account = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266' } -- unlocked by anvil

local accounts = {}
for number = 1, 6 do
  accounts[number] = ('0x%040d'):format(1000 + number)
end

-- Each transfer is checkpointed before it is sent. After a crash, the resume looks it up on the chain.
each('fund', accounts, { jobs = 6 }, function(account)
  return chain:transfer { to = account, value = eth.ether(10) }
end)

output(each('read the balance', accounts, function(account)
  return chain:balance(account):format 'ether' .. ' ether'
end))
