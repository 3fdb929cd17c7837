-- What a chain keeps: accounts, contracts, blocks and receipts.

local helpers = ...
local data, signatures, eth = helpers.part 'data', helpers.part 'chain/signatures', require 'eth'

--- @class test.Ledger
local Ledger = {}
Ledger.__index = Ledger

--- Balance and nonce of an account, which is there as soon as it is asked for.
function Ledger:account(address)
  local known = eth.to_checksum_address(address)
  self.accounts[known] = self.accounts[known] or { balance = bigint(0), nonce = 0 }
  return self.accounts[known]
end

function Ledger:contract(address)
  return self.contracts[eth.to_checksum_address(address)]
end

local function add_contract(ledger, address, name, functions, code)
  ledger.contracts[eth.to_checksum_address(address)] = {
    name = name,
    functions = functions or {},
    state = data.copy(functions and functions.state or {}),
    code = code or '0x60806040' .. eth.keccak256({ name or address, hex = false }):sub(3),
  }
end

--- Lets the time go on, and with it the blocks of a chain that has them by time.
function Ledger:settle(at)
  self.now = math.max(self.now, at or 0)
  self.began = self.began or self.now
  if self.block_time then
    self.head = math.max(self.head, math.floor((self.now - self.began) / self.block_time))
  end
end

--- A block by its number; nil if it is not there yet.
function Ledger:block(number)
  if number > self.head or number < 0 then
    return nil
  end
  local own = self.blocks[number] or {}
  local hash = number == 0 and self.genesis or eth.keccak256(('block %d of %d'):format(number, self.chain_id))
  return {
    number = bigint(number),
    hash = hash,
    parent = number == 0 and '0x' .. ('0'):rep(64) or number == 1 and self.genesis
      or eth.keccak256(('block %d of %d'):format(number - 1, self.chain_id)),
    timestamp = math.floor(own.timestamp or (self.began or 0) + number * (self.block_time or 1)),
    base_fee = self.gas_price,
    gas_used = own.gas_used or bigint(0),
    gas_limit = bigint(30000000),
    transactions = data.list { own.transaction },
  }
end

local tags = { latest = true, pending = true, safe = true, finalized = true }

--- The number that an option such as 'latest', 7 or '0x7' means.
function Ledger:number_of(which)
  if which == nil or type(which) == 'string' and tags[which] then
    return self.head
  end
  return type(which) == 'string' and which == 'earliest' and 0 or bigint(which):to_number()
end

function Ledger:find_block(which)
  if type(which) ~= 'string' or #which ~= 66 then
    return self:block(self:number_of(which))
  end
  for number = 0, self.head do
    if self:block(number).hash == which:lower() then
      return self:block(number)
    end
  end
end

-- Runs the contract's function on a copy of its state: { reason } if it reverts, else what it returned and did.
local function run(ledger, contract, transaction)
  local done = { state = data.copy(contract.state), payments = {}, logs = {}, values = {}, count = 0 }
  local signature = transaction.signature
  local name = transaction.name and 'constructor' or signature and signature.name or 'receive'
  local answer = contract.functions[name]
  if not answer and signature then
    error(('the mock contract %s has no function %s: add %s = function(state, call, …) … end'):format(
      contract.name or transaction.to, name, name), 0)
  elseif not answer then
    return done
  end
  done.left = (transaction.to and ledger:account(transaction.to).balance or bigint(0)) + transaction.value
  local from = transaction.create2 and transaction.create2.factory or transaction.from
  local call = {
    from = from and eth.to_checksum_address(from),
    to = transaction.to and eth.to_checksum_address(transaction.to),
    value = transaction.value,
    block = ledger.head + 1,
    at = ledger.now,
    require = function(condition, reason)
      if not condition then
        done.reason = reason or 'no reason given'
        error('reverted: ' .. done.reason, 0)
      end
      return condition
    end,
    pay = function(to, wei)
      done.left = done.left - bigint(wei)
      if done.left < 0 then
        done.reason = 'no reason given'
        error("the contract's balance is insufficient", 0)
      end
      done.payments[#done.payments + 1] = { to = to, value = bigint(wei) }
    end,
    log = function(event, ...)
      local topics, bytes = signatures.log(event, { ... })
      done.logs[#done.logs + 1] = { topics = topics, data = bytes }
    end,
  }
  local function keep(succeeded, ...)
    if succeeded then
      done.values, done.count = { ... }, select('#', ...)
    elseif not done.reason then
      error((...), 0) -- a mistake of the test
    end
  end
  keep(pcall(answer, done.state, call, unpack(transaction.arguments)))
  return done
end

--- What a transaction would do now: { reason } if it reverts, else { values, count }.
function Ledger:try(transaction)
  local contract = transaction.to and self:contract(transaction.to)
  if transaction.name then
    contract = { name = transaction.name, functions = self.by_name[transaction.name] or {}, state = {} }
  end
  return contract and run(self, contract, transaction) or { values = {}, count = 0 }
end

local function pay(ledger, from, to, value)
  local payer = ledger:account(from)
  payer.balance = payer.balance - value
  local receiver = ledger:account(to)
  receiver.balance = receiver.balance + value
end

--- Puts a transaction in a block of its own: its receipt, and the reason if it reverted.
function Ledger:mine(transaction)
  local sender = self:account(transaction.from)
  local done = self:try(transaction)
  transaction.nonce = sender.nonce
  local fee = self.gas_price * transaction.gas
  sender.nonce, sender.balance = sender.nonce + 1, sender.balance - fee
  self.head = self.head + 1
  local hash = eth.keccak256(('%s %d %d'):format(transaction.from, transaction.nonce, self.chain_id))
  self.blocks[self.head] = { timestamp = self.now, transaction = hash, gas_used = bigint(transaction.gas) }
  local receipt = {
    hash = hash,
    block = bigint(self.head),
    block_hash = self:block(self.head).hash,
    status = done.reason and 0 or 1,
    gas_used = bigint(transaction.gas),
    fee = fee,
    from = transaction.from,
    to = transaction.to and eth.to_checksum_address(transaction.to),
    logs = data.list(),
  }
  if transaction.create2 then
    receipt.address = transaction.create2.address
  elseif not transaction.to then
    receipt.address = eth.create_address { from = transaction.from, nonce = transaction.nonce }
  end
  local there = receipt.to or receipt.address
  if not done.reason then
    if transaction.name then
      add_contract(self, there, transaction.name, self.by_name[transaction.name], transaction.code)
    end
    pay(self, transaction.from, there, transaction.value)
    if done.state then
      self:contract(there).state = done.state
    end
    for _, payment in ipairs(done.payments or {}) do
      pay(self, there, payment.to, payment.value)
    end
    for index, log in ipairs(done.logs or {}) do
      log.address, log.index = there, index - 1
      log.block, log.block_hash, log.hash = receipt.block, receipt.block_hash, hash
      receipt.logs[index], self.logs[#self.logs + 1] = log, log
    end
  end
  self.receipts[hash] = receipt
  self.transactions[#self.transactions + 1] = {
    from = transaction.from,
    nonce = transaction.nonce,
    to = there,
    value = transaction.value,
    call = transaction.signature and transaction.signature.canonical or transaction.name and 'constructor' or nil,
    arguments = transaction.arguments and transaction.arguments[1] ~= nil and data.list(transaction.arguments) or nil,
    reverted = done.reason,
  }
  return receipt, done.reason
end

--- Adds blocks until a receipt has as many confirmations.
function Ledger:deepen(receipt, confirmations)
  self.head = math.max(self.head, receipt.block:to_number() + (confirmations or 1) - 1)
end

--- Balances, nonces, contracts and transactions, as plain data.
function Ledger:state()
  local state = { balances = {}, nonces = {}, contracts = {}, transactions = data.copy(data.list(self.transactions)) }
  for address, account in pairs(self.accounts) do
    if account.nonce > 0 or account.balance > 0 then
      state.balances[address], state.nonces[address] = account.balance, account.nonce
    end
  end
  for address, contract in pairs(self.contracts) do
    state.contracts[address] = { name = contract.name, state = data.copy(contract.state) }
  end
  return state
end

--- @param options test.ChainOptions
return function(options)
  local chain_id = options.chain_id or 31337
  local ledger = setmetatable({
    chain_id = chain_id,
    genesis = options.genesis or eth.keccak256('genesis of ' .. chain_id),
    gas_price = bigint(options.gas_price or '1 gwei'),
    block_time = options.block_time and data.seconds(options.block_time),
    now = 0,
    head = 0,
    accounts = {},
    contracts = {},
    by_name = {},
    blocks = {},
    receipts = {},
    logs = {},
    transactions = {},
  }, Ledger)
  for address, balance in pairs(options.accounts or {}) do
    ledger:account(address).balance = bigint(balance)
  end
  for name, functions in pairs(options.contracts or {}) do
    if name:sub(1, 2) == '0x' then
      add_contract(ledger, name, nil, functions)
    else
      ledger.by_name[name] = functions
    end
  end
  return ledger
end
