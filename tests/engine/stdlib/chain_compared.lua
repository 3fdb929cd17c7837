-- The stand-in for a chain answers as eth.* does with a real node at NODE_URL: run by stand_ins_test.cc.
local test, eth = require 'stand_ins', require 'eth'

local alice = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266'
local bob = '0x000000000000000000000000000000000000bEEF'
local coin = '0x5FbDB2315678afecb367f032d93F642f64180aa3' -- the first that alice deploys
local event = 'Transfer(address indexed from, address indexed to, uint256 value)'
local nobody = '0x' .. ('0'):rep(40)

local Coin = {
  constructor = function(state, call, name, symbol, supply)
    state.name, state.symbol, state.supply, state.balances = name, symbol, supply, { [call.from] = supply }
    call.log(event, nobody, call.from, supply)
  end,
  name = function(state)
    return state.name
  end,
  decimals = function()
    return 18
  end,
  balanceOf = function(state, _, account)
    return state.balances[account] or 0
  end,
  transfer = function(state, call, to, amount)
    local has = state.balances[call.from] or bigint(0)
    call.require(has >= amount, ('InsufficientBalance(account = %s, balance = %s, needed = %s)'):format(
      call.from, tostring(has), tostring(amount)))
    state.balances[call.from], state.balances[to] = has - amount, (state.balances[to] or 0) + amount
    call.log(event, call.from, to, amount)
    return true
  end,
}

local abi = 'contracts/Coin.json'
local function of_coin(signature, ...)
  return { signature = signature, args = { ... }, to = coin, abi = abi }
end

local function by_alice(options)
  options.account = alice
  return options
end

local transfer_event = { event = 'Transfer', abi = abi, address = coin, from_block = 0, where = { to = bob } }
local calls = {
  { 'connect', { account = alice, chain_id = 31337 } },
  { 'balance', { address = bob } },
  { 'transfer', { account = alice, to = bob, value = '1 ether' } },
  { 'transfer', { account = alice, to = bob, value = '20000 ether' } },
  { 'balance', { address = bob } },
  { 'top_up', { account = alice, to = bob, target = '3 ether' } },
  { 'top_up', { account = alice, to = bob, target = '3 ether' } },
  { 'nonce', { address = alice } },
  { 'code', { address = bob } },
  { 'call', { signature = 'name() returns (string)', to = bob } },
  { 'balance', { address = bob, chain_id = 5 } },
  { 'block', { block = 100 } },
  { 'receipt', { hash = '0x' .. ('ab'):rep(32) } },
  { 'estimate', { to = bob, value = 1 } },
}
local calls_of_coin = {
  { 'deploy', { account = alice, artifact = abi, args = { 'Coin', 'C', '1000' } } },
  { 'call', of_coin 'name' },
  { 'call', of_coin 'decimals' },
  { 'call', of_coin('balanceOf', alice) },
  { 'call', of_coin('balanceOf', 'nobody') },
  { 'call', of_coin 'mint' },
  { 'send', by_alice(of_coin('transfer', bob, 400)) },
  { 'send', by_alice(of_coin('transfer', bob, 4000)) },
  { 'call', of_coin('balanceOf', bob) },
  { 'logs', transfer_event },
  { 'logs', { event = event, from_block = 0 } },
  { 'batch', { reads = { { read = 'balance', address = bob }, { read = 'nonce', address = alice } } } },
}

-- What hashes and gas make of them.
local left_out = { hash = true, block_hash = true, genesis = true, fee = true, gas_used = true, parent = true }

step('compare', function()
  local login = { url = env 'NODE_URL' }
  local chain = test.new('chain', 'eth', { accounts = { [alice] = '10000 ether' }, contracts = { Coin = Coin } }, {})
  test.compare(calls, eth, chain, login, left_out)
  -- The first contract of alice is another's with another nonce.
  coin = eth.create_address { from = alice, nonce = chain.nonce { address = alice } }
  for _, call in ipairs(calls_of_coin) do
    call[2].to = call[2].to and coin
    call[2].address = call[2].address and coin
  end
  test.compare(calls_of_coin, eth, chain, login, left_out)
end)
