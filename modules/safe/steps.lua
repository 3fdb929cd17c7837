-- The steps of one proposal. They reach external systems only through the module's primitives, which tests can mock.
local steps, handles = ...
local calls, eth = require 'runbook.safe.calls', require 'runbook.eth'
local publication, records = require 'runbook.safe.publication', require 'runbook.safe.records'

--- @class safe.Flow
--- @field safe table the module
--- @field account safe.Account
--- @field name string
--- @field path? string full path of the group
--- @field calls table[]
--- @field options safe.ProposeOptions
--- @field proposal? safe.Proposal
--- @field round? integer how many waits have started

local AGAIN = 'to propose the calls again: '
local FAILURES = {
  rejected = { 'RB1073', 'was rejected', AGAIN },
  failed = { 'RB1074', 'was executed, but its call failed', 'fix the cause; ' .. AGAIN },
  replaced = {
    'RB1075', 'can no longer execute, because its nonce was used',
    'check whether that transaction made the same calls; if not, ' .. AGAIN,
  },
}

-- A step's result is unknown if a dry run could not finish it. An operator who skips or marks a step chooses it.
local function is_unknown(result)
  return situation().dry_run and result and result ~= true and result.no_such_field ~= nil -- it has every field
end

local function field_of(result, name)
  if is_unknown(result) or type(result) ~= 'table' then
    return nil
  end
  return result[name]
end

local function require_current(flow, condition, problem)
  if flow.proposal.token and not condition then -- a mocked proposal has no token
    handles.refuse('RB0306', ('%s: %s'):format(flow.path, problem),
      'check whether the earlier proposal was executed or must be rejected. To propose the current calls: '
      .. publication.rerun_command(flow.path))
  end
end

local function require_same_calls(flow)
  require_current(flow, flow.proposal.token and select(2, calls.encode(flow.calls)) == flow.proposal.id,
    'the calls have changed since they were reserved')
end

-- Returns the result of a step, unless it was recorded before `reserve` chose another proposal.
local function checked(flow, result)
  local token = field_of(result, 'token')
  require_current(flow, not token or token == flow.proposal.token, 'some of its steps belong to an earlier proposal')
  return result
end

local function options_text(flow)
  local options = flow.options
  return ('%s %s %s'):format(options.file or flow.account.options.file, options.nonce, options.safe_tx_gas)
end

-- The first step of a kind has no number.
local function numbered(name, round)
  return round == 1 and name or ('%s %d'):format(name, round)
end

local function reserve_step(flow, name, decisions)
  local account, options = flow.account, flow.options
  local retry = { attempts = 100, max = '5s', on = { 'RB2002' } }
  return step(name, { retry = retry, on_replay = 'repeat' }, function()
    local proposal = flow.safe.reserve(handles.over(decisions, {
      account = account.name, calls = flow.calls, token = uuid(), path = flow.path, safe_tx_gas = options.safe_tx_gas,
      file = options.file or account.options.file, nonce = options.nonce,
    }))
    return handles.over(proposal, { requested = options_text(flow) })
  end)
end

local RECORDED = 'Another run has proposed the same calls. Choose `new` to propose them again, so that they are made '
  .. "once more. Choose that run's ID if its proposal is meant to count for this run too."
local QUEUED = "The Safe's queue already has the same calls. Choose `new` to propose them again, so that they are made "
  .. "once more. Choose that transaction's hash if it is meant to count for this run too."

local function choice_of(duplicate)
  return duplicate.choice or duplicate.record.proposal.run
end

local function ask_about_duplicates(round, duplicates)
  local choices, lines = { 'new' }, {}
  for position, duplicate in ipairs(duplicates) do
    choices[position + 1], lines[position] = choice_of(duplicate), duplicate.text
  end
  return ask('duplicate ' .. round, { proposal = param.enum(choices) }, {
    text = duplicates[1].choice and QUEUED or RECORDED,
    show = { proposals = lines },
  })
end

-- Returns the proposal. Each answer of the operator is followed by another step that reserves.
local function reserve(flow)
  local decisions, round = {}, 1
  local result = reserve_step(flow, 'reserve', decisions)
  while field_of(result, 'duplicates') do
    local answer = ask_about_duplicates(round, result.duplicates)
    if is_unknown(answer) then
      return answer
    end
    local choice = field_of(answer, 'proposal')
    for _, duplicate in ipairs(result.duplicates) do
      if choice == 'new' then
        decisions.declined = handles.over(decisions.declined or {}, { [duplicate.record.proposal.token] = true })
      elseif choice == choice_of(duplicate) then
        decisions.adopt = duplicate.record
      end
    end
    round = round + 1
    result = reserve_step(flow, numbered('reserve', round), decisions)
  end
  return result
end

-- Returns the last receipt, or false if the real chain has already decided the proposal.
local function rehearse(flow)
  return step('execute as the Safe', function()
    local chain, receipt = flow.account.chain.options, false
    if flow.safe.status({ account = flow.account.name, proposal = flow.proposal }).state == 'open' then
      for _, call in ipairs(flow.calls) do
        receipt = eth.send(handles.over(call, {
          url = chain.url, headers = chain.headers, chain = chain.chain, account = flow.account.address,
          free_gas = true,
        }))
      end
    end
    return receipt and handles.over(receipt, { safe_tx_hash = receipt.hash }) -- simulated, like the hash
  end)
end

local function publish(flow)
  -- After these errors of the POST, the probe runs first. The service client retries the others itself.
  local retry = { attempts = 6, on = { 'RB0702', 'RB0704', 'RB0706' } }
  return step('publish', { retry = retry, on_replay = 'repeat' }, function()
    require_same_calls(flow)
    require_current(flow, flow.proposal.requested == options_text(flow), 'file, nonce or safe_tx_gas has changed')
    flow.safe.propose {
      account = flow.account.name, name = flow.name, path = flow.path, calls = flow.calls, proposal = flow.proposal,
    }
    return { token = flow.proposal.token }
  end)
end

-- A check does not ask the service whether it still has the proposal, because that would use up its monthly quota.
local function shown_while_waiting(flow)
  local review = publication.review(flow.proposal)
  if flow.proposal.file then
    return review
  end
  return ('%s\nIf it was deleted from the queue, publish it again: %s')
    :format(review, publication.rerun_command(flow.path))
end

local function wait(flow, query)
  local status = {}
  flow.round = (flow.round or 0) + 1
  return checked(flow, wait_until(numbered('execution', flow.round), {
    suspend = true, every = flow.options.every or '15s', timeout = flow.options.timeout,
    show = shown_while_waiting(flow),
    why = function()
      return ('the owners must execute %s%s'):format(publication.title(flow.proposal),
        status.why and '; ' .. status.why or '')
    end,
  }, function()
    require_same_calls(flow)
    status = flow.safe.status(query)
    return status.state ~= 'open' and handles.over(status, { token = flow.proposal.token })
  end))
end

-- Returns the final status. The operator's answers are added to `query`.
local function await_outcome(flow, query)
  local status = wait(flow, query)
  while field_of(status, 'state') == 'unclear' do
    local choices = handles.joined({ 'wait', 'rejected' }, status.others)
    local answer = ask('review ' .. flow.round, { outcome = param.enum(choices) }, {
      text = ('The Safe has executed transactions that do not match %s. If one of them made its calls, choose its '
        .. 'hash. Otherwise choose `wait`, or `rejected` if the owners will not execute the file.')
        :format(flow.proposal.file),
      show = { transactions = status.others },
    }).outcome
    if answer == 'rejected' then
      return { state = 'rejected' }
    elseif answer == 'wait' then
      query.reviewed, query.searched = status.next_nonce, status.searched
    else
      query.accepted = answer
    end
    status = wait(flow, query)
  end
  return status
end

-- Records the outcome, and returns its description. Returns nil if another run has just claimed the execution.
local function close(flow, query, status)
  local failure = FAILURES[status.state]
  local text = ('%s %s%s'):format(publication.title(flow.proposal), failure and failure[2] or 'was executed',
    status.transaction and ' in transaction ' .. status.transaction or '')
  if flow.proposal.token then
    if not records.close(flow.path, query, status) then
      return nil
    end
    publication.close_request(flow.proposal, text)
  end
  return text
end

local function conclude(flow, name, query, status)
  return step(name, { on_replay = 'repeat' }, function()
    local text, failure = close(flow, query, status), FAILURES[status.state]
    if not text then
      return { token = flow.proposal.token, is_taken = true }
    elseif failure then
      handles.refuse(failure[1], text, failure[3] .. publication.rerun_command(flow.path),
        { transaction = status.transaction, safe_tx_hash = flow.proposal.hash })
    elseif (status.executions or 1) > 1 then
      handles.warn('safe executions', ('%s was executed %d times, unless another proposal has the same calls')
        :format(publication.title(flow.proposal), status.executions))
    end
    require_same_calls(flow)
    return { token = flow.proposal.token, receipt = status.receipt }
  end)
end

-- After an operator has skipped or marked the wait, a later run must not adopt a proposal that the chain has decided.
local function close_if_decided(flow, query)
  step('close', { on_replay = 'repeat' }, function()
    local status = flow.safe.status(query)
    if status.state == 'executed' or FAILURES[status.state] then
      log(close(flow, query, status) or 'the execution belongs to another run')
    end
  end)
end

--- Runs the steps, and returns the receipt.
--- @param flow safe.Flow
--- @return table?
function steps.run(flow)
  flow.proposal = reserve(flow)
  if not flow.proposal or is_unknown(flow.proposal) then
    return flow.proposal
  end
  local rehearsed = situation().fork and rehearse(flow)
  if rehearsed then
    return rehearsed
  end
  checked(flow, publish(flow))
  local query, round = { account = flow.account.name, proposal = flow.proposal }, 0
  local result
  repeat
    local status = await_outcome(flow, query)
    if not field_of(status, 'state') then
      if not situation().dry_run then
        close_if_decided(flow, query)
      end
      return status
    end
    round = round + 1
    result = checked(flow, conclude(flow, numbered('result', round), query, status))
  until not field_of(result, 'is_taken')
  return field_of(result, 'receipt') or result
end

return steps
