-- Beside the primitives: amounts in the units people say them in, and handles, which are tables of
-- options with the primitives as methods.
local M, handles = ...
local over, given = handles.over, handles.given

--- Converts ether to wei: eth.ether '0.5' is 500000000000000000.
--- Errors: RB1312 invalid amount or too many decimals · RB1313 larger than 256 bits
--- ```lua
--- local eth = require 'eth'
--- log(tostring(eth.ether '0.5'))
--- ```
--- @param amount string|number|bigint the amount in ether
--- @return bigint
function M.ether(amount)
  return bigint(amount, 'ether')
end

--- Converts gwei to wei: eth.gwei(2) is 2000000000.
--- Errors: RB1312 invalid amount or too many decimals · RB1313 larger than 256 bits
--- ```lua
--- local eth = require 'eth'
--- log(tostring(eth.gwei(2)))
--- ```
--- @param amount string|number|bigint the amount in gwei
--- @return bigint
function M.gwei(amount)
  return bigint(amount, 'gwei')
end

-- The options of a handle that reads take too.
local read_options = { 'url', 'headers', 'request_timeout', 'patience', 'chain', 'chain_id', 'fork' }

local function chosen(options, names)
  local some = {}
  for _, name in ipairs(names) do
    some[name] = options[name]
  end
  return some
end

--- @class eth.ChainOptions
--- @field url string JSON-RPC endpoint of the node
--- @field key? string private key of the sender (a secret)
--- @field keystore? string encrypted keystore file; an alternative to the key option
--- @field password? string keystore password (a secret)
--- @field account? string address of an unlocked account on the node; an alternative to the key option
--- @field signer? table external signer: { cast, env, timeout } or { url, headers, timeout }; an alternative to key
--- @field sender? string expected address of the sender; required with the signer option
--- @field chain_id? integer expected chain ID; any other chain is rejected
--- @field confirmations? integer required confirmations for each transaction; default: 1
--- @field fees? table { max_fee, max_spend, max_priority_fee, gas_price }, in wei
--- @field gas? integer|bigint gas limit for each transaction; default: estimated
--- @field timeout? string how long to wait for each transaction; default: 10m
--- @field in_flight? integer maximum pending transactions per sender (the limit starts at 16); default: 1024
--- @field headers? table HTTP headers to send with each request
--- @field request_timeout? string timeout for each request
--- @field patience? string how long to retry a request that gets no response, and to wait for a lagging node
--- @field fork? table rules of the chain for plan --fork: { hardfork, code_size_limit }
--- @field chain? string name of the handle and its target; default: "chain", then "chain 2" …

--- A handle for a chain and a sender. The primitives that contact a node are available as methods. Each method takes
--- the options of its primitive (`runbook explain eth.send`); the handle's own options are added automatically.
--- @class eth.Chain
--- @field name string
--- @field sender? string address of the sender
local Chain = handles.class(M, 'url')
-- A change of these outdates no finished step (stdlib/core/capture.lua), because the target identifies the chain.
Chain.connection_options = { url = true, headers = true, request_timeout = true, patience = true }

local function reading(chain, more)
  return over(chosen(chain.options, read_options), more or {})
end

--- Returns a block.
--- ```lua
--- local eth = require 'eth'
--- local chain = eth.chain { url = env 'RPC_URL' }
--- step('read the height', function() return chain:block().number end)
--- ```
--- @param which? integer|bigint|string|table block number, hash or tag; default: the latest block
--- @return eth.block.Result? block
function Chain.block(chain, which)
  return M.block(given(reading(chain), type(which) == 'table' and which or { block = which }))
end

-- As the sender would see it.
for _, name in ipairs({ 'call', 'estimate' }) do
  Chain[name] = function(chain, ...)
    return M[name](given(reading(chain, { from = chain.sender }), ...))
  end
end

--- Waits until a transaction has the number of confirmations that is configured on the handle.
--- ```lua
--- local eth = require 'eth'
--- local chain = eth.chain { url = env 'RPC_URL', confirmations = 6 }
--- step('wait for the deposit', function() return chain:wait(env 'DEPOSIT_HASH') end)
--- ```
--- @param ... any transaction hash, or a table of options
--- @return eth.wait.Result receipt
function Chain.wait(chain, ...)
  local defaults = { confirmations = chain.options.confirmations, timeout = chain.options.timeout }
  return M.wait(given(reading(chain, defaults), ...))
end

--- Signs typed data (EIP-712) with the handle's key, keystore, account or signer, and verifies the signature.
--- A signer may return a different signature each time, so return it from a step of its own.
--- Errors: RB1018 the signer did not sign · RB1019 the signature has the wrong key or data
--- ```lua
--- local eth = require 'eth'
--- local chain = eth.chain { url = env 'RPC_URL', sender = env 'VOTER', signer = { cast = { '--ledger' } } }
--- step('sign the vote', function()
---   return chain:sign_typed_data {
---     types = { Vote = { { name = 'proposal', type = 'uint256' } } },
---     primaryType = 'Vote',
---     domain = { name = 'Council', chainId = 1 },
---     message = { proposal = 7 },
---   }
--- end)
--- ```
--- @param data table|string { types, primaryType, domain, message }, its JSON, or options with a typed_data field
--- @return string signature 0x and 130 hex digits
function Chain.sign_typed_data(chain, data)
  return chain:request_signature(type(data) == 'table' and data.typed_data and data or { typed_data = data })
end

-- token:balanceOf(a): a method for every name, which is one of the ABI's functions or a signature.
local function methods(call, fields)
  return setmetatable(fields, {
    __index = function(self, name)
      return function(object, ...)
        if object ~= self then
          error('contract functions must be called with a colon: contract:' .. tostring(name) .. '(…)', 2)
        end
        return call(name, { ... })
      end
    end,
  })
end

-- Of an ABI that is no path, what a call of this name needs: all would be recorded with each call.
local function part_of(abi, name)
  local list = type(abi) == 'table' and (abi.abi or abi) or {}
  local bare, part, found = name:match '^[^(]*', {}, false
  for index = 1, table.maxn(list) do
    local entry = list[index]
    local signature = type(entry) == 'string'
    if not signature and type(entry) ~= 'table' then
      return abi -- a hole or a null: the primitive says so
    end
    if signature or entry.name == bare or entry.type == 'error' then
      part[#part + 1] = entry
      found = found or signature or entry.name == bare
    end
  end
  return found and part or abi
end

local function contract_of(chain, abi, address, options)
  local function calling(method)
    return function(name, args)
      local call = { name, args, abi = part_of(abi, name), to = address }
      return chain[method](chain, over(options, call))
    end
  end
  return methods(calling('call'), {
    address = address,
    send = methods(calling('send'), {}),
    estimate = methods(calling('estimate'), {}),
    logs = function(_, first, ...)
      local more = over({ abi = abi, address = address }, options)
      return chain:logs(given(more, first, ...))
    end,
    with = function(_, more)
      return contract_of(chain, abi, address, given(options, more))
    end,
  })
end

--- Returns a contract object for an ABI and an address. `token:balanceOf(a)` calls a function without a transaction,
--- `token.send:transfer(a, 5)` sends a transaction and waits for it, `token.estimate:transfer(a, 5)` estimates its gas,
--- and `token:logs { 'Transfer', from_block = 0 }` returns events. For an overloaded function, use the signature:
--- `token['mint(address)'](token, a)`. `token:with { value = 1 }` returns a copy that adds these options to all calls.
--- ```lua
--- local eth = require 'eth'
--- local chain = eth.chain { url = env 'RPC_URL' }
--- local token = chain:contract('artifacts/Token.json', env 'TOKEN_ADDRESS')
--- step('read the supply', function() return token:totalSupply() end)
--- ```
--- @param abi table|string ABI list, artifact, or artifact path
--- @param address string address of the contract
--- @return eth.Contract
function Chain.contract(chain, abi, address)
  return contract_of(chain, abi, address, {})
end

--- @class eth.Contract
--- @field address string
--- @field send table methods that send a transaction
--- @field estimate table methods that estimate the gas of a transaction
--- @field logs fun(self: eth.Contract, options: table): eth.logs.Result[] returns the contract's events
--- @field with fun(self: eth.Contract, options: table): eth.Contract returns a copy with added options
--- @field [string] fun(self: eth.Contract, ...: any): any read-only calls of the contract's functions

-- Of one call that ended, what verify looks at.
local function settled(call)
  local intent, result = call.intent, call.result
  if type(intent) ~= 'table' or type(result) ~= 'table' or call.primitive:sub(1, 4) ~= 'eth.' then
    return nil
  end
  return {
    step = call.step,
    chain_id = intent.chain_id,
    genesis = intent.genesis,
    sender = intent.sender,
    nonce = intent.nonce,
    resets = intent.resets,
    hash = result.hash,
    block = result.block,
    block_hash = result.block_hash,
    address = result.address,
  }
end

local handle_names = {}

-- What verify looks at on a resume: all transactions but those of other handles, which may use a fork.
local function resume_calls(name, ended)
  local calls = {}
  for _, call in ipairs(ended) do
    local transaction = settled(call)
    if transaction and (call.arguments.chain == name or not handle_names[call.arguments.chain]) then
      calls[#calls + 1] = transaction
    end
  end
  return calls
end

-- Before the run ends ok: are the transactions of this handle still on the chain?
local function final_check(options, recorded, ended)
  local calls = {}
  for _, call in ipairs(ended) do
    local transaction = settled(call)
    if transaction and transaction.nonce and call.arguments.chain == options.chain then
      calls[#calls + 1] = transaction
    end
  end
  if #calls == 0 then
    return true
  end
  local found = M.verify(over(options, { recorded = recorded, calls = calls, final = 'check' }))
  if found == true or not found.waiting then
    return found
  end
  log(found.message .. '; waiting until it is confirmed')
  return M.verify(over(options, { recorded = recorded, calls = calls, final = 'wait' }))
end

--- Creates a handle for a chain and a sender, and records them as a target of the run. A resume is rejected if the
--- chain or the sender has changed, or if the run's transactions are no longer on the chain; a different node of the
--- same chain is accepted. Before the run succeeds, the handle's transactions are checked again.
--- Errors: RB1012 a dropped transaction is not reconfirmed · RB1016 wrong chain · RB1209 the target has changed
--- ```lua
--- local eth = require 'eth'
--- local chain = eth.chain { url = env 'RPC_URL', key = secret('key', { env = 'DEPLOYER_KEY' }), chain_id = 11155111 }
--- step('read the balance', function() return chain:balance(chain.sender) end)
--- ```
--- @param options eth.ChainOptions
--- @return eth.Chain
function M.chain(options)
  local name
  name, options = handles.named('chain', options)
  name = handles.unique_name(name)
  options.chain = name
  handle_names[name] = true
  local sends = options.key ~= nil or options.keystore ~= nil or options.account ~= nil
  local sender = options.sender
  if sends and sender == nil then
    sender = M.sender_of(chosen(options, { 'key', 'keystore', 'account' }))
    options.sender = sender
  end
  target(options.chain, function()
    return M.connect(options)
  end, function(recorded, ended)
    return M.verify(over(options, { recorded = recorded, calls = resume_calls(name, ended) }))
  end, function(recorded, ended)
    return final_check(options, recorded, ended)
  end)
  return setmetatable({ name = options.chain, sender = sender, options = options }, Chain)
end

return M
