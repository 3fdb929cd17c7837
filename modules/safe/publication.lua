-- Delivers a proposal to the owners, and describes it for their review.
local publication, handles = ...
local fs, builder_file = require 'fs', require 'runbook.safe.builder_file'
local contracts, service = require 'runbook.safe.contracts', require 'runbook.safe.service'
local execution, records = require 'runbook.safe.execution', require 'runbook.safe.records'

--- @param proposal safe.Proposal
--- @return string
function publication.title(proposal)
  if proposal.file then
    return 'Safe proposal in ' .. proposal.file
  end
  return ('Safe proposal %s (nonce %s)'):format(proposal.hash, proposal.nonce)
end

--- Returns the command that starts a proposal's group of steps over.
--- @param path string
--- @return string
function publication.rerun_command(path)
  local is_undo = path:find('^undo/') or situation().ended == 'undone'
  return ('runbook %s %s --rerun %s'):format(is_undo and 'undo' or 'resume', run_id(), handles.shell_line { path })
end

--- Returns what the owners compare before they sign.
--- @param proposal safe.Proposal
--- @return string
function publication.review(proposal)
  local lines = { ('Safe:          %s on chain %s'):format(proposal.safe, proposal.chain_id) }
  local function add(label, value)
    if value then
      table.insert(lines, ('%-14s %s'):format(label .. ':', value))
    end
  end
  for position, call in ipairs(proposal.calls) do
    add('Call ' .. position, call.text)
    add('Warning', call.lacks_code and 'this address has no code. The run fails unless it deploys the contract first.')
  end
  if proposal.file then
    add('File', proposal.file)
    add('Warning', 'the file has no nonce, so it can be executed twice. Import it only once.')
  else
    add('MultiSend', proposal.multi_send)
    add('safeTxGas', proposal.safe_tx_gas ~= 0 and proposal.safe_tx_gas)
    add('Nonce', proposal.nonce)
    add('Warning', proposal.gap and ('the queue had no transaction with nonce %d, so this one cannot execute until the '
      .. 'gap is filled. To choose the nonce, set the nonce option of propose.'):format(proposal.gap))
    add('Domain hash', proposal.domain_hash)
    add('Message hash', proposal.message_hash)
    add('safeTxHash', proposal.hash)
  end
  return table.concat(lines, '\n')
end

local function is_nonce_used(account, proposal)
  return contracts.nonce(account, 'latest') > proposal.nonce
end

--- Returns whether the proposal still has to be delivered. An adopted proposal keeps its way of delivery.
--- @param account safe.Account
--- @param proposal safe.Proposal
--- @return boolean
function publication.is_needed(account, proposal)
  if proposal.was_executed then
    return false
  elseif proposal.file then
    return execution.status(account, { proposal = proposal, confirmations = 1 }).state ~= 'executed'
  end
  if not account.options.service or is_nonce_used(account, proposal) then
    return false
  end
  local is_queued = false
  for _, queued in ipairs(service.queue(account, proposal.nonce)) do
    if queued.hash == proposal.hash then
      is_queued = true
    elseif queued.nonce == proposal.nonce then
      handles.warn('safe nonce',
        ('Safe transaction %s has the same nonce, and only one of the two can execute'):format(queued.hash))
    end
  end
  return not is_queued
end

--- Fails if the proposal's file still contains another proposal that the owners have not executed.
--- @param account safe.Account
--- @param proposal safe.Proposal
--- @param path string the proposal's group of steps, which may replace its own file
function publication.require_free_file(account, proposal, path)
  for _, record in pairs(proposal.file and records.read(proposal).open or {}) do
    local other = record.proposal
    if other.file == proposal.file and other.id ~= proposal.id and next(record.publishers) and not other.execution
      and record.paths[run_id()] ~= path and records.is_same_chain(other, proposal)
      and fs.exists(other.file) and builder_file.has_calls(fs.read(other.file), other.calls)
      and publication.is_needed(account, other) then
      handles.refuse('RB1072', ('%s contains other calls of run %s, which the owners have not executed')
        :format(other.file, other.run),
        'wait for their execution, or move that file away, then runbook resume. To use another file, set the file '
        .. 'option of propose, then: ' .. publication.rerun_command(path))
    end
  end
end

-- From now on, cancel, rewind and --fresh warn of the proposal. They do not read the chain.
local function open_request(proposal)
  local remedy = proposal.file and 'Tell the owners if they must not import it.'
    or 'To void it, the owners must execute a rejection.'
  note(('%s can still execute, unless it was executed after the last check. %s')
    :format(publication.title(proposal), remedy), { opens = proposal.token })
end

--- @param proposal safe.Proposal
--- @param reason string why the proposal can no longer execute
function publication.close_request(proposal, reason)
  note(reason .. '.', { closes = proposal.token })
end

local function refuse_superseded(options)
  handles.refuse('RB1072', publication.title(options.proposal) .. ' was superseded by another run with the same calls',
    'check whether that run has made the calls; if not: ' .. publication.rerun_command(options.path or step_path()))
end

-- The record is marked first, because another run may replace an unmarked one.
local function deliver(account, options, send, ...)
  local proposal = options.proposal
  local title, is_first = publication.title(proposal), records.set_published(proposal, true)
  if is_first == nil then
    refuse_superseded(options)
  end
  open_request(proposal)
  local ok, problem = pcall(send, ...)
  if ok or problem.code == 'RB1072' and is_nonce_used(account, proposal) then
    return -- the chain has the outcome
  elseif is_first and (proposal.file or problem.code == 'RB1072') then
    records.set_published(proposal, false)
    publication.close_request(proposal, title .. ' was not published')
  end
  error(problem, 0)
end

-- Only a warning, because a queued transaction or a timelock may still make the call valid.
local function warn_of_revert(account, calls)
  local chain, call, total = account.chain, calls[1], bigint(0)
  for _, one in ipairs(calls) do
    total = total + bigint(one.value)
  end
  if total > bigint(0) and total > chain:balance(account.address) then
    handles.warn('safe balance',
      ('the calls send %s ether, which is more than the Safe has'):format(total:format 'ether'))
  end
  local ok, problem = pcall(chain.call, chain,
    { from = account.address, to = call.to, value = call.value, data = call.data })
  if not ok then
    handles.warn('safe simulation', 'a simulation of call 1 failed: ' .. problem.message)
  end
end

--- @param account safe.Account
--- @param options safe.propose.Options
function publication.publish(account, options)
  local proposal = options.proposal
  for line in publication.review(proposal):gmatch '[^\n]+' do
    log(line) -- before a hardware wallet asks the proposer to sign
  end
  if not publication.is_needed(account, proposal) then
    local seen = records.executions()[options.path or step_path()]
    if records.set_published(proposal, true) == nil and not (seen and seen.query.proposal.token == proposal.token) then
      refuse_superseded(options) -- the owners have received another run's proposal
    end
    open_request(proposal)
    return
  end
  warn_of_revert(account, proposal.calls)
  if proposal.file then
    publication.require_free_file(account, proposal, options.path or step_path())
    local content = builder_file.content(proposal, options.name)
    deliver(account, options, fs.write, { path = proposal.file, content = content, parents = true })
  else
    contracts.check_proposer(account)
    deliver(account, options, service.post, account, service.sign(account, proposal))
  end
end

return publication
