-- Takes control of mining on anvil, so that a demo kills its run at the same point on fast and slow machines.
-- Returns when the account's transaction number `count` has been sent but not mined.

local eth = require 'eth'
local fs = require 'fs'
local jsonrpc = require 'jsonrpc'

local p = recipe {
  summary = 'Mine blocks until an account has a given transaction pending',
  params = {
    url = param.url {},
    account = param.address {},
    count = param.integer {},
    pid = param.integer { help = 'process that sends the transactions' },
  },
}

local function wait_for(name, condition)
  return wait_until(name, { every = '20ms', timeout = '5m' }, function()
    if not fs.exists('/proc/' .. p.pid) then
      fail 'the run ended before the demo could kill it'
    end
    return condition()
  end)
end

wait_for('the chain responds', function()
  return jsonrpc.call(p.url, 'eth_chainId')
end)
step('stop automatic mining', function()
  jsonrpc.call { url = p.url, method = 'evm_setAutomine', params = { false } }
end)

for block = 1, math.huge do
  local pending = wait_for('a transaction for block ' .. block, function()
    if jsonrpc.call({ p.url, 'txpool_status', reads = true }).pending ~= '0x0' then
      return { count = eth.nonce { p.account, 'pending', url = p.url } }
    end
  end)
  if pending.count >= p.count then
    break
  end
  step('mine block ' .. block, function()
    jsonrpc.call(p.url, 'evm_mine')
  end)
end
