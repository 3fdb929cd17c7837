--- Proposes transactions to a Safe multisig, and waits until its owners have executed them.
--- @class safe
local M, handles = ...
local eth = require 'runbook.eth'
local calls, execution = require 'runbook.safe.calls', require 'runbook.safe.execution'
local publication, reservation = require 'runbook.safe.publication', require 'runbook.safe.reservation'
local records, service = require 'runbook.safe.records', require 'runbook.safe.service'
local steps = require 'runbook.safe.steps'

--- @diagnostic disable: duplicate-doc-field, duplicate-set-field -- runbook meta repeats these definitions

M.preview, M.probe = {}, {}

-- The options of a primitive must be data, so they refer to a handle by its name.
local accounts = {}

local function account_of(options)
  return accounts[options.account] or handles.refuse('RB0306', ('unknown Safe handle "%s"'):format(options.account),
    'create a handle with safe.account, and call its propose method')
end

--- @class safe.Proposal
--- @field safe string address of the Safe
--- @field chain_id integer
--- @field genesis? string
--- @field calls table[] the encoded calls
--- @field id string hash of the calls
--- @field run string the run that reserved the proposal
--- @field token? string identifies the step that reserved the proposal
--- @field block integer the latest block at that time
--- @field first_nonce integer the Safe's nonce after that block
--- @field safe_tx_gas integer
--- @field multi_send? string address of MultiSendCallOnly, for a batch
--- @field file? string the Transaction Builder file; such a proposal has no nonce and no hashes
--- @field nonce? integer
--- @field hash? string
--- @field domain_hash? string
--- @field message_hash? string
--- @field gap? integer an earlier nonce that had no transaction in the queue
--- @field found? table { origin }, if the service had the proposal before it was reserved
--- @field execution? string the safeTxHash of an execution that was assigned to the proposal
--- @field executions? integer how often it had been executed when an operator chose a new proposal instead
--- @field duplicates? table[] instead of all other fields: the proposals about which the operator must decide
--- @field was_executed? boolean the same group of steps saw its execution before a rewind or --rerun

--- @class safe.reserve.Options
--- @field account string name of the handle
--- @field calls table[] list of { signature, args, abi, to, value, data }
--- @field token string identifies the calling step in all its attempts
--- @field path? string the proposal's group of steps; default: the calling step
--- @field file? string the Transaction Builder file
--- @field safe_tx_gas? integer gas limit of the inner call
--- @field nonce? integer the Safe nonce to use
--- @field adopt? table the record of the duplicate that the operator has chosen
--- @field declined? table<string, boolean> the tokens of the duplicates that the operator has declined

--- Internal: records a proposal in the project state, or adopts one that has the same calls and purpose.
--- Effect: idempotent
--- Dry run: execute
--- Errors: RB0306 · RB1071 · RB1072 · RB2002
--- @param options safe.reserve.Options
--- @return safe.Proposal
function M.reserve(options)
  return reservation.reserve(account_of(options), options)
end

--- @class safe.propose.Options
--- @field account string name of the handle
--- @field name string name of the proposal
--- @field proposal table the result of safe.reserve
--- @field calls? table[] the calls before encoding, for mocks
--- @field path? string the proposal's group of steps; default: the calling step

--- Internal: publishes a reserved proposal. Recipes call the propose method of safe.account.
--- Effect: once
--- Errors: RB1018 · RB1019 · RB1072
--- @param options safe.propose.Options
function M.propose(options)
  publication.publish(account_of(options), options)
end

--- Evidence: remote
function M.probe.propose(call)
  return service.probe(call)
end

function M.preview.propose(options)
  return {
    changes = publication.is_needed(account_of(options), options.proposal),
    text = 'safe.propose ' .. options.name, note = publication.review(options.proposal),
  }
end

--- @class safe.status.Options
--- @field account string name of the handle
--- @field proposal table the result of safe.reserve
--- @field reviewed? integer for a file: the operator has reviewed the transactions below this nonce
--- @field searched? table for a file: the block up to which they were found
--- @field taken? table<string, boolean> hashes of executions that belong to other proposals
--- @field accepted? string for a file: the transaction that made the calls, according to the operator

--- @class safe.Status
--- @field state string open, executed, rejected, failed, replaced, or unclear (only for a file)
--- @field why? string what delays an open proposal
--- @field is_nonce_used? boolean the state is open only because the outcome is not confirmed or not known yet
--- @field transaction? string hash of the transaction that used the nonce
--- @field receipt? table
--- @field executions? integer more than 1 if a file was executed repeatedly
--- @field others? string[] the transactions that make the state unclear
--- @field next_nonce? integer the Safe's nonce after those transactions
--- @field searched? table { block, hash, nonce }: where the search ended

--- Internal: reads the outcome of a proposal from the chain.
--- Effect: read
--- Errors: RB0701 · RB0702 · RB0711
--- @param options safe.status.Options
--- @return safe.Status
function M.status(options)
  return execution.status(account_of(options), options)
end

-- `types` has the Lua type of each option. A type that ends with ? is optional.
local function check_options(subject, options, types)
  for name in pairs(handles.over(types, options)) do
    local wanted, found = types[name], type(options[name])
    if not wanted then
      local names = {}
      for known in pairs(types) do
        names[#names + 1] = known
      end
      table.sort(names)
      handles.refuse('RB0307', ('%s: unknown option "%s"'):format(subject, name),
        'valid options: ' .. table.concat(names, ', '))
    elseif found ~= wanted:match '%a+' and not (found == 'nil' and wanted:find '%?$') then
      handles.refuse('RB0306', ('%s: option "%s" must be a %s'):format(subject, name, wanted:match '%a+'))
    end
  end
end

--- @class safe.AccountOptions
--- @field chain table a handle from eth.chain; its sender signs the proposals for the service
--- @field address string address of the Safe
--- @field service? table { url, key }: the Transaction Service's URL, and its API key (a secret)
--- @field file? string Transaction Builder file to write; an alternative to the service option
--- @field approve? boolean true: the sender may be an owner, whose signature counts as an approval
--- @field multi_send? string address of MultiSendCallOnly; default: the standard address for the Safe's version

--- A handle for a Safe.
--- @class safe.Account
--- @field name string
--- @field address string checksummed address of the Safe
--- @field chain table the chain handle
--- @field options table the options of safe.account
local Account = {}
Account.__index = Account

--- @class safe.ProposeOptions
--- @field timeout? string how long to wait for the owners, over all sessions; default: no limit
--- @field every? string polling interval at a terminal; default: 15s
--- @field file? string Transaction Builder file for this proposal; overrides the handle's service or file
--- @field safe_tx_gas? integer gas limit of the inner call. If it is set, a revert uses up the nonce
--- @field nonce? integer the Safe nonce, to compete with a queued transaction; default: the end of the queue

--- Proposes one call or an atomic batch, and waits until the chain has executed it. An unattended run exits with code
--- 10 while it waits. If a run with the same recipe and --once-for value has proposed the same calls, that proposal is
--- adopted. About any other equal proposal, the operator decides.
--- This is a group of steps, so call it outside steps.
--- Errors: RB1071 · RB1072 · RB1073 · RB1074 · RB1075 · RB1206
--- ```lua
--- local eth, safe = require 'eth', require 'safe'
--- local owners = safe.account { chain = eth.chain { url = env 'RPC_URL' }, address = env 'SAFE', file = 'pause.json' }
--- log(owners:propose('pause', { 'pause()', to = env 'TOKEN' }).hash)
--- ```
--- @param name string name of the group of steps
--- @param batch table a call as for eth.send, { signature, args, to, value, abi, data }, or a list of calls
--- @param options? safe.ProposeOptions
--- @return table the result of eth.receipt for the executing transaction, with the added field safe_tx_hash
function Account.propose(owners, name, batch, options)
  if getmetatable(owners) ~= Account then
    handles.refuse('RB0306', 'propose is a method', 'call it with a colon: owners:propose(name, calls)')
  end
  options = options or {}
  check_options('propose', options,
    { timeout = 'string?', every = 'string?', file = 'string?', safe_tx_gas = 'number?', nonce = 'number?' })
  if (options.safe_tx_gas or options.nonce) and (options.file or owners.options.file) then
    handles.refuse('RB0306', 'propose: a Transaction Builder file cannot set safe_tx_gas or nonce')
  end
  local flow = { safe = M, account = owners, name = name, calls = calls.normalize(batch), options = options }
  return group(name, function()
    flow.path = step_path()
    return steps.run(flow)
  end)
end

-- Returns why an execution that the run has seen no longer counts, or nil. eth waits for a lagging replica.
local function check_execution(account, seen)
  local block = seen.block and account.chain:block(seen.block)
  if block and block.hash == seen.block_hash then
    return nil
  end
  local title, ok, status = publication.title(seen.query.proposal), pcall(M.status, seen.query)
  if ok and status.state == 'executed' then
    return nil
  elseif seen.block and not block then
    return ('the node does not have block %d, which executed %s. Either the node lags, or transaction %s is no longer '
      .. 'on the chain. Look it up in a block explorer, and resume the run when the node has an execution')
      :format(seen.block, title, seen.transaction)
  elseif ok then
    return ('the execution of %s is no longer on the chain, and its state is now "%s". Transaction %s may still be '
      .. 'mined again. Resume the run when the proposal has been executed')
      :format(title, status.state, seen.transaction)
  elseif block then
    return ('a reorganization has replaced block %d, which executed %s, and the execution could not be found again: %s')
      :format(seen.block, title, tostring(status))
  end
  error(status, 0)
end

-- Before the run succeeds: has a reorganization removed an execution?
local function final_check(account)
  local verdict = true --- @type boolean|table
  for _, seen in pairs(records.executions()) do
    if seen.query.account == account.name then
      local ok, problem = pcall(check_execution, account, seen)
      if not ok then
        verdict = { unknown = 'the executions could not be checked again: ' .. tostring(problem) }
      elseif problem then
        return problem .. '. A new run would propose the calls a second time'
      end
    end
  end
  return verdict
end

--- Creates a handle for a Safe, and records its address as a target of the run.
--- Errors: RB0306 · RB0307 · RB1001 · RB1209
--- ```lua
--- local eth, safe = require 'eth', require 'safe'
--- local chain = eth.chain { url = env 'RPC_URL', key = secret('delegate', { env = 'DELEGATE_KEY' }) }
--- local owners = safe.account { chain = chain, address = env 'SAFE', service = { url = env 'SAFE_SERVICE' } }
--- owners:propose('pay the auditor', { to = env 'AUDITOR', value = '2 ether' })
--- ```
--- @param options safe.AccountOptions
--- @return safe.Account
function M.account(options)
  check_options('safe.account', options, {
    chain = 'table', address = 'string', service = 'table?', file = 'string?', approve = 'boolean?',
    multi_send = 'string?',
  })
  if (options.service == nil) == (options.file == nil) then
    handles.refuse('RB0306', 'safe.account: set either the service option or the file option')
  elseif options.service then
    check_options('safe.account, service', options.service, { url = 'string', key = 'string?' })
  end
  local account = setmetatable({
    name = handles.unique_name((handles.named('safe', { address = options.address }))),
    address = eth.to_checksum_address(options.address),
    chain = options.chain, options = options,
  }, Account)
  accounts[account.name] = account
  target(account.name, function()
    return account.address
  end, nil, function()
    return final_check(account)
  end)
  return account
end

return M
