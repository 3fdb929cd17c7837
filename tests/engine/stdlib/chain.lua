-- What the stand-in for a chain answers: run by stand_ins_test.cc.
local test, eth, fs, json = require 'stand_ins', require 'eth', require 'fs', require 'json'

local alice = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266'
local bob = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8'
local coin = '0x5FbDB2315678afecb367f032d93F642f64180aa3'

local functions = {
  constructor = function(state, call, supply)
    state[call.from] = supply
  end,
  balanceOf = function(state, _, account)
    return state[account] or bigint(0)
  end,
  transfer = function(state, call, to, amount)
    local has = state[call.from] or bigint(0)
    call.require(has >= amount, 'too little')
    state[call.from], state[to] = has - amount, (state[to] or bigint(0)) + amount
    call.log('Transfer(address indexed from, address indexed to, uint256 value)', call.from, to, amount)
    return true
  end,
  withdraw = function(_, call)
    call.pay(call.from, call.value)
  end,
}

local function chain_with(options)
  options = options or {}
  options.accounts = options.accounts or { [alice] = '10 ether' }
  options.contracts = options.contracts or { Coin = functions }
  return test.new('chain', 'eth', options, { url = 'http://chain:8545', account = alice, at = 1790000000 })
end

local abi = {
  { type = 'constructor', inputs = { { name = 'supply', type = 'uint256' } } },
  {
    type = 'function',
    name = 'balanceOf',
    inputs = { { name = 'account', type = 'address' } },
    outputs = { { name = '', type = 'uint256' } },
  },
  {
    type = 'function',
    name = 'transfer',
    inputs = { { name = 'to', type = 'address' }, { name = 'amount', type = 'uint256' } },
    outputs = { { name = '', type = 'bool' } },
  },
}

step('a transfer pays, and a second one pays twice', function()
  local chain = chain_with()
  local paid = chain.transfer { to = bob, value = '1 ether' }
  test.equal({ paid.status, paid.nonce, paid.from, paid.to }, { 1, 0, alice, bob })
  test.equal(paid.fee, bigint(21000) * eth.gwei(1))
  chain.transfer { to = bob:lower(), value = eth.ether(1) }
  test.equal(chain.balance { address = bob }, eth.ether(2))
  test.equal(chain.state().nonces[alice], 2)
  test.equal(chain.receipt { hash = paid.hash }.block, bigint(1))
  test.equal(chain.receipt { hash = '0x' .. ('ab'):rep(32) }, nil)
end)

step('who has too little pays nothing', function()
  local chain = chain_with()
  test.failed(chain.transfer { to = bob, value = '10 ether' }, 'RB1011', 'Insufficient funds for gas * price + value')
  test.equal(chain.nonce { address = alice }, 0)
end)

step('an account is filled up once', function()
  local chain = chain_with()
  test.equal(chain.top_up { to = bob, target = '1 ether' }.sent, true)
  local second = chain.top_up { to = bob, target = '1 ether' }
  test.equal({ second.sent, second.balance }, { false, eth.ether(1) })
end)

step('a contract is deployed by its artefact, asked and changed', function()
  local chain = chain_with()
  fs.write('out/Coin.json', json.encode { contractName = 'Coin', abi = abi, bytecode = '0x6080' }, { parents = true })
  local made = chain.deploy { artifact = 'out/Coin.json', args = { '1000' } }
  test.equal(made.address, eth.create_address { from = alice, nonce = 0 })
  test.equal(chain.code { address = made.address } ~= '0x', true)
  local balance = { signature = 'balanceOf(address) returns (uint256)', args = { alice }, to = made.address }
  test.equal(chain.call(balance), bigint(1000))
  local sent = chain.send { signature = 'transfer', args = { to = bob, amount = 400 }, abi = abi, to = made.address }
  test.equal(#sent.logs, 1)
  test.equal(chain.call(balance), bigint(600))
  local by_path = { signature = 'balanceOf', args = { bob }, abi = 'out/Coin.json', to = made.address }
  test.equal(chain.call(by_path), bigint(400))
  local logs = chain.logs {
    event = 'Transfer(address indexed from, address indexed to, uint256 value)',
    where = { to = bob },
    from_block = 0,
    to_block = 'latest',
  }
  test.equal({ #logs, logs[1].arguments.value }, { 1, bigint(400) })
  test.equal(chain.state().contracts[made.address].state[bob], bigint(400))
  test.failed(chain.deploy { artifact = 'out/None.json' }, 'RB0801')
end)

step('a call that reverts says why, and changes nothing', function()
  local chain = chain_with { contracts = { [coin] = functions } }
  local call = { signature = 'transfer(address,uint256)', args = { bob, 5 }, to = coin }
  test.failed(chain.send(call), 'RB1010', 'transfer(address,uint256) on ' .. coin .. ' reverted: too little')
  test.equal(chain.nonce { address = alice }, 0)
  call.gas = 100000
  test.failed(chain.send(call), 'RB1010', 'reverted: too little (transaction 0x')
  test.equal(chain.nonce { address = alice }, 1)
  test.failed(chain.send { signature = 'pause()', to = bob }, 'RB1011', 'there is no contract at this address')
  test.failed(chain.call { signature = 'balanceOf(address)', args = { bob }, to = coin }, 'RB1005',
    'has no return type')
  test.failed(chain.call { signature = 'balanceOf(address)', args = { 'x' }, to = coin }, 'RB1004')
  test.equal(chain.estimate { to = bob, value = 1 }, bigint(21000))
end)

step('a chain is known by its id and first block', function()
  local chain = chain_with { chain_id = 5 }
  local found = chain.connect {}
  test.equal({ found.chain_id, found.sender }, { 5, alice })
  local sent = chain.transfer { to = bob, value = 1, confirmations = 3 }
  test.equal(chain.block {}.number, bigint(3))
  local calls = { { step = 'pay', hash = sent.hash, genesis = found.genesis, chain_id = 5, block = sent.block } }
  test.equal(chain.verify { recorded = found, calls = calls }, true)
  test.equal(chain_with { chain_id = 5 }.verify { recorded = found, calls = calls }.step, 'pay')
  test.equal(chain_with().verify { recorded = found, calls = {} } ~= true, true)
  test.failed(chain.balance { address = bob, chain_id = 1 }, 'RB1016', 'serves chain 5, not chain 1')
  test.equal(chain.batch { reads = {
    { read = 'nonce', address = alice },
    { read = 'receipt', hash = '0x' .. ('00'):rep(32) },
    { read = 'balance', address = bob },
  } }, { 1, json.decode('[null]')[1], bigint(1) })
end)

step('blocks come by time where the chain has them so', function()
  local chain = chain_with { block_time = '12s' }
  test.equal(chain.block {}.number, bigint(0))
  test.equal(chain.block { at = 1790000121 }.number, bigint(10))
  test.equal(chain.block { block = 4 }.timestamp, 1790000048)
end)

step('ether goes in and out of contracts', function()
  local chain = chain_with { contracts = { [coin] = functions } }
  chain.transfer { to = coin, value = 7 }
  chain.send { signature = 'withdraw()', to = coin, value = 5 }
  test.equal(chain.balance { address = coin }, bigint(7))
end)
