-- A chain for tests of recipes: it answers what eth.* would ask a node, and its contracts are written in Lua.

local helpers = ...
local data, files, eth = helpers.part 'data', helpers.part 'files', require 'eth'
local signatures, new_ledger = helpers.part 'chain/signatures', helpers.part 'chain/ledger'

local transfer_gas, call_gas, deploy_gas = 21000, 60000, 900000

--- A chain: a stand-in for the module eth. A contract's function gets the contract's own `state`, a table that it
--- changes, `call`, and its arguments: bigints, addresses with checksum. `call` has from, value, to, block and at;
--- call.require(condition, reason) reverts unless the condition holds, call.pay(to, wei) pays from the contract, and
--- call.log('Paid(address indexed to)', to) logs an event. `constructor` is called by eth.deploy, `receive` where ether
--- comes without a call.
--- `state()` has balances, nonces, contracts, and what was sent in `transactions`.
--- ```lua
--- local chain = test.chain { accounts = { ['0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266'] = '10 ether' } }
--- ```
--- @param options? test.ChainOptions
--- @return table
return function(options)
  options = options or {}
  local ledger = new_ledger(options)
  local deployments = helpers.part 'chain/deployments'(ledger, options.deployments)
  local M = { deployed = deployments.deployed }

  local function check_chain(call)
    if call.chain_id ~= nil and bigint(call.chain_id) ~= ledger.chain_id then
      data.refuse('RB1016', ('%s serves chain %d, not chain %s'):format(
        data.shown_address(call.url), ledger.chain_id, tostring(call.chain_id)))
    end
  end

  local function sender_of(call)
    if not (call.key or call.keystore or call.account or call.signer) then
      data.refuse('RB0306', 'no sender: specify the key option, the keystore and password options, the account '
        .. 'option, or the signer and sender options')
    end
    local address = call.sender or call.account or options.sender -- a test is not told keys
    return eth.to_checksum_address(address or error('the mock chain cannot derive an address from a secret key: set '
      .. 'test.chain { sender = "0x…" }', 0))
  end

  -- An artefact or ABI, which may be the path of one.
  local function read_artifact(call, artifact)
    if type(artifact) ~= 'string' then
      return artifact
    end
    local text = files.read(call, artifact) or data.refuse('RB0801', ('file %s does not exist'):format(artifact))
    return text:match '^%s*[{%[]' and helpers.json.decode(text) or { bytecode = text }
  end

  -- The function that a call names, and its arguments; nothing for bare data or none.
  local function called(call)
    if call.signature == nil then
      return nil, {}
    end
    return signatures.called(call.signature, call.args, read_artifact(call, call.abi))
  end

  local function subject_of(signature, call)
    local what = signature and signature.canonical or ('a call with %d bytes of '
      .. 'data'):format(#(call.data or '0x') / 2 - 1)
    return ('%s on %s'):format(what, eth.to_checksum_address(call.to))
  end

  local function reverted(subject, reason, more)
    data.refuse('RB1010', ('%s reverted: %s%s'):format(subject, reason, more or ''), nil, { reason = reason })
  end

  function M.connect(call)
    local sends = call.key or call.keystore or call.account or call.signer
    return { chain_id = ledger.chain_id, genesis = ledger:block(0).hash, sender = sends and sender_of(call) or nil }
  end

  -- What the run did and this chain does not know.
  local function first_gone(calls)
    for _, one in ipairs(calls or {}) do
      if one.hash and one.genesis == ledger:block(0).hash and not ledger.receipts[one.hash] then
        return one
      end
    end
  end

  function M.verify(call)
    local found, recorded = M.connect(call), call.recorded
    if recorded.genesis ~= found.genesis or bigint(recorded.chain_id) ~= found.chain_id then
      return { message = ('the run started on chain %s (genesis %s), but the node serves chain %d (genesis %s)'):format(
        tostring(recorded.chain_id), tostring(recorded.genesis), found.chain_id, found.genesis) }
    elseif recorded.sender ~= found.sender then
      return { message = ('the run started with sender %s, but the sender is now %s'):format(
        recorded.sender or 'none', found.sender or 'none') }
    end
    local gone = first_gone(call.calls)
    return not gone or { step = gone.step, message = ('transaction %s of step "%s" is no longer on the chain: it was '
      .. 'in block %s'):format(gone.hash, gone.step, tostring(gone.block)) }
  end

  function M.balance(call)
    return ledger:account(call.address).balance
  end

  function M.nonce(call)
    return ledger:account(call.address).nonce
  end

  function M.code(call)
    local contract = ledger:contract(call.address)
    return contract and contract.code or '0x'
  end

  function M.storage(call)
    for address, words in pairs(options.storage or {}) do
      if address:lower() == call.address:lower() then
        for slot, word in pairs(words) do
          if bigint(slot) == bigint(call.slot) then
            return word
          end
        end
      end
    end
    return '0x' .. ('0'):rep(64)
  end

  function M.block(call)
    return ledger:find_block(call.block)
  end

  function M.receipt(call)
    return data.copy(ledger.receipts[call.hash:lower()])
  end

  function M.wait(call)
    local receipt = ledger.receipts[call.hash:lower()]
    if not receipt then
      data.refuse('RB1206', ('transaction %s does not have %d confirmation(s): not mined; the latest block is '
        .. '%d'):format(
        call.hash, call.confirmations or 1, ledger.head))
    elseif receipt.status == 0 then
      data.refuse('RB1010', ('transaction %s reverted'):format(call.hash), nil, { hash = call.hash })
    end
    ledger:deepen(receipt, call.confirmations)
    return data.copy(receipt)
  end

  -- What a call would do now: the values it returns. What it changes is forgotten.
  local function tried(call, subject, signature, arguments)
    local answer = ledger:try {
      from = call.from, to = call.to, value = bigint(call.value or 0), signature = signature, arguments = arguments }
    if answer.reason then
      reverted(subject, answer.reason)
    end
    return answer
  end

  function M.call(call)
    local signature, arguments = called(call)
    local subject = subject_of(signature, call)
    if not ledger:contract(call.to) then
      if signature and signature.outputs[1] then
        data.refuse('RB1005', ('%s: the call returned no data'):format(subject),
          'check that the address is a contract and that the contract has this function')
      end
      return not signature and '0x' or nil
    end
    local answer = tried(call, subject, signature, arguments)
    return signature and signatures.result(signature, unpack(answer.values, 1, answer.count)) or '0x'
  end

  function M.estimate(call)
    if not call.to then
      return bigint(deploy_gas)
    end
    local signature, arguments = called(call)
    tried(call, subject_of(signature, call), signature, arguments)
    return bigint(signature and call_gas or transfer_gas)
  end

  -- One transaction, once: looked at first as a node does, then in a block.
  local function send(call, subject, transaction)
    transaction.from = sender_of(call)
    transaction.value = bigint(transaction.value or 0)
    local answer = not call.gas and ledger:try(transaction) -- the node estimates its gas
    if answer and answer.reason then
      reverted(subject, answer.reason)
    elseif transaction.value + ledger.gas_price * transaction.gas > ledger:account(transaction.from).balance then
      data.refuse('RB1011', subject .. ': Insufficient funds for gas * price + value')
    end
    local receipt, reason = ledger:mine(transaction)
    ledger:deepen(receipt, call.confirmations)
    if reason then
      reverted(subject, reason, (' (transaction %s in block %s)'):format(receipt.hash, tostring(receipt.block)))
    end
    local result = data.copy(receipt)
    result.nonce = transaction.nonce
    return result
  end

  function M.send(call)
    local signature, arguments = called(call)
    local subject = subject_of(signature, call)
    if signature and not ledger:contract(call.to) then
      data.refuse('RB1011', ('%s: there is no contract at this address on chain %d'):format(subject, ledger.chain_id),
        'correct the address or the URL; to send calldata to an account without code, use the data option')
    end
    return send(call, subject, { to = call.to, value = call.value, signature = signature, arguments = arguments,
      data = call.data, gas = (signature or call.data) and call_gas or transfer_gas })
  end

  function M.transfer(call)
    return send(call, 'the transfer to ' .. eth.to_checksum_address(call.to),
      { to = call.to, value = call.value, gas = transfer_gas })
  end

  function M.top_up(call)
    local to, target, has = eth.to_checksum_address(call.to), bigint(call.target), M.balance { address = call.to }
    local below = call.below and bigint(call.below) or target / 2
    if below > target then
      data.refuse('RB0306', ('below = %s is greater than target = %s'):format(tostring(below), tostring(target)))
    elseif has >= below then
      return { to = to, sent = false, value = bigint(0), balance = has }
    end
    local result = send(call, 'the transfer to ' .. to, { to = to, value = target - has, gas = transfer_gas })
    result.sent, result.value = true, target - has
    return result
  end

  function M.deploy(call)
    local artifact, file = read_artifact(call, call.artifact), 'artifact'
    if type(call.artifact) == 'string' then
      file = call.artifact
    end
    if not artifact.bytecode then
      data.refuse('RB1015', file .. ': the artifact has no "bytecode"',
        'pass the compiler output: a JSON file with abi and bytecode, or plain hex')
    end
    local arguments = call.args or data.list()
    for _, entry in ipairs(signatures.abi_of(read_artifact(call, call.abi) or artifact.abi)) do
      local constructor = signatures.constructor(entry)
      if constructor then
        arguments = select(2, signatures.called(constructor, call.args))
      end
    end
    local name = artifact.contractName or file:match '([^/]-)%.?%w*$'
    local code = { bytecode = artifact.bytecode, arguments = arguments, libraries = call.libraries }
    return deployments.deploy(call, code, function(create2)
      return send(call, 'the constructor of ' .. file, {
        value = call.value,
        name = name,
        arguments = arguments,
        code = artifact.deployedBytecode,
        gas = deploy_gas,
        create2 = create2,
      })
    end)
  end

  -- Whether an argument is the one that is wanted, or one of a list.
  local function is_wanted(value, wanted)
    for _, one in ipairs(type(wanted) == 'table' and wanted or { wanted }) do
      if tostring(value):lower() == tostring(one):lower() then
        return true
      end
    end
    return false
  end

  local function is_from(address, wanted)
    return wanted == nil or is_wanted(address, wanted)
  end

  -- A log with the event that it is; nothing if another is asked for.
  local function decoded(call, log)
    local options_of_event = { signature = call.event, topics = log.topics, data = log.data }
    if call.abi then
      options_of_event.abi = signatures.abi_of(read_artifact(call, call.abi))
    end
    local known, event = pcall(eth.decode_event, options_of_event)
    if not known then
      return not call.event and log or nil
    end
    for name, wanted in pairs(call.where or {}) do
      if not is_wanted(event.arguments[name], wanted) then
        return nil
      end
    end
    log.name, log.signature, log.arguments = event.name, event.signature, event.arguments
    return log
  end

  function M.logs(call)
    local first, last = ledger:number_of(call.from_block), ledger:number_of(call.to_block)
    local found = data.list()
    for _, log in ipairs(ledger.logs) do
      if log.block >= first and log.block <= last and is_from(log.address, call.address) then
        found[#found + 1] = decoded(call, data.copy(log))
      end
    end
    return found
  end

  function M.batch(call)
    local results = data.list()
    for index, read in ipairs(call.reads) do
      local answered, result = pcall(M[read.read], read)
      if not answered then
        if type(result) == 'table' and result.message then
          data.refuse(result.code, ('eth.batch: read %d: %s'):format(index, result.message), result.hint, result.detail)
        end
        error(result, 0)
      end
      results[index] = result == nil and data.null or result
    end
    return results
  end

  local stand_in = data.stand_in('eth', M, function(call)
    ledger:settle(call.at)
    check_chain(call)
  end)

  --- All that the chain holds.
  function stand_in.state()
    return ledger:state()
  end

  return stand_in
end
