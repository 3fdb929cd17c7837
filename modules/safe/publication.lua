-- Delivers a proposal to the owners, and describes it for their review.
local publication = ...
local fs, json = require 'fs', require 'json'
local contracts, service = require 'runbook.safe.contracts', require 'runbook.safe.service'
local execution = require 'runbook.safe.execution'

--- @param proposal safe.Proposal
--- @return string
function publication.title(proposal)
  if proposal.file then
    return 'Safe proposal in ' .. proposal.file
  end
  return ('Safe proposal %s (nonce %s)'):format(proposal.hash, proposal.nonce)
end

--- Returns what the owners compare before they sign.
--- @param proposal safe.Proposal
--- @return string
function publication.review(proposal)
  local lines = { ('Safe:          %s on chain %s'):format(proposal.safe, proposal.chain_id) }
  local function add(label, value)
    lines[#lines + 1] = value and ('%-14s %s'):format(label .. ':', value) or nil
  end
  for position, call in ipairs(proposal.calls) do
    add('Call ' .. position, call.text)
  end
  if proposal.file then
    add('File', proposal.file)
    add('Warning', 'the file has no nonce, so it can be executed twice. Import it only once.')
  else
    add('MultiSend', proposal.multi_send)
    add('safeTxGas', proposal.safe_tx_gas ~= 0 and proposal.safe_tx_gas)
    add('Nonce', proposal.nonce)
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
  if proposal.file then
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
      log(('warning: Safe transaction %s has the same nonce, and only one of the two can execute'):format(queued.hash))
    end
  end
  return not is_queued
end

local function builder_file(proposal, name)
  local transactions = {}
  for position, call in ipairs(proposal.calls) do
    transactions[position] = { to = call.to, value = call.value, data = call.data }
  end
  return json.encode {
    version = '1.0', chainId = tostring(proposal.chain_id), createdAt = math.floor(now() * 1000),
    transactions = transactions,
    meta = {
      name = ('%s (Safe %s on chain %d)'):format(name, proposal.safe, proposal.chain_id),
      createdFromSafeAddress = proposal.safe,
    },
  }
end

-- From now on, cancel, rewind and --fresh warn of the proposal.
local function open_request(proposal)
  local remedy = proposal.file and 'Tell the owners if they must not import it.'
    or 'To void it, the owners must execute a rejection.'
  note(('%s can still execute. %s'):format(publication.title(proposal), remedy), { opens = proposal.token })
end

--- @param proposal safe.Proposal
--- @param reason string why the proposal can no longer execute
function publication.close_request(proposal, reason)
  note(reason .. '.', { closes = proposal.token })
end

local function post(account, proposal)
  contracts.check_proposer(account)
  local body = service.sign(account, proposal)
  open_request(proposal)
  local ok, problem = pcall(service.post, account, body)
  local is_refused = not ok and problem.code == 'RB1072'
  if ok or is_refused and is_nonce_used(account, proposal) then
    return -- the chain has the outcome
  elseif is_refused then
    publication.close_request(proposal, publication.title(proposal) .. ' was not published')
  end
  error(problem, 0)
end

-- Only a warning, because a queued transaction or a timelock may still make the call valid.
local function warn_of_revert(account, call)
  local chain = account.chain
  local ok, problem = pcall(chain.call, chain,
    { from = account.address, to = call.to, value = call.value, data = call.data })
  if not ok then
    log('warning: a simulation of call 1 failed: ' .. problem.message)
  end
end

--- @param account safe.Account
--- @param proposal safe.Proposal
--- @param name string
function publication.publish(account, proposal, name)
  for line in publication.review(proposal):gmatch '[^\n]+' do
    log(line) -- before a hardware wallet asks the proposer to sign
  end
  if not publication.is_needed(account, proposal) then
    open_request(proposal)
    return
  end
  warn_of_revert(account, proposal.calls[1])
  if proposal.file then
    open_request(proposal)
    fs.write { path = proposal.file, content = builder_file(proposal, name) .. '\n', parents = true }
  else
    post(account, proposal)
  end
end

return publication
