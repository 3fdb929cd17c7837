-- The steps of one proposal. They reach external systems only through the module's primitives, which tests can mock.
local steps, handles = ...
local eth = require 'runbook.eth'
local publication, records = require 'runbook.safe.publication', require 'runbook.safe.records'

--- @class safe.Flow
--- @field safe table the module
--- @field account safe.Account
--- @field name string
--- @field calls table[]
--- @field options safe.ProposeOptions
--- @field proposal? safe.Proposal

local AGAIN = 'to propose the calls again: runbook resume %s --rerun %s'
local FAILURES = {
  rejected = { 'RB1073', 'was rejected', AGAIN },
  failed = { 'RB1074', 'was executed, but its call failed', 'fix the cause; ' .. AGAIN },
  replaced = {
    'RB1075', 'can no longer execute, because its nonce was used',
    'check whether that transaction made the same calls; if not, ' .. AGAIN,
  },
}

--- The token of the step that waits for each proposal.
local claims = {}

-- A step has no result if an operator skipped it, and an unknown one if a dry run could not finish it.
local function is_known(result)
  return result ~= nil and result.no_such_field == nil -- an unknown value has every field
end

local function reserve(flow)
  local account, options = flow.account, flow.options
  local retry = { attempts = 100, max = '5s', on = { 'RB2002' } }
  return step('reserve', { inputs = flow.calls, retry = retry, on_replay = 'repeat' }, function()
    local token = uuid()
    local proposal = flow.safe.reserve {
      account = account.name, calls = flow.calls, token = token, safe_tx_gas = options.safe_tx_gas,
      file = options.file or account.options.file, nonce = options.nonce,
    }
    return handles.over(proposal, { claim = token })
  end)
end

-- Two steps of one run that pay the same amount must not both succeed with one payment.
local function claim(flow)
  local proposal = flow.proposal
  local key = proposal.hash or proposal.token
  if key and not situation().dry_run then
    if (claims[key] or proposal.claim) ~= proposal.claim then
      handles.refuse('RB0306', ('%s: another step of this run has proposed the same calls'):format(flow.name),
        'propose identical calls in one batch, or one after the other, and rerun this proposal with --rerun')
    end
    claims[key] = proposal.claim
  end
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
  step('publish', { on_replay = 'repeat' }, function()
    flow.safe.propose { account = flow.account.name, name = flow.name, calls = flow.calls, proposal = flow.proposal }
  end)
end

local function wait(flow, name, query)
  local status = {}
  return wait_until(name, {
    suspend = true, every = flow.options.every or '15s', timeout = flow.options.timeout,
    show = publication.review(flow.proposal),
    why = function()
      return ('the owners to execute %s%s'):format(publication.title(flow.proposal),
        status.why and '; ' .. status.why or '')
    end,
  }, function()
    status = flow.safe.status(query)
    return status.state ~= 'open' and status
  end)
end

-- Returns the final status. The operator's answers are added to `query`.
local function await_outcome(flow, query)
  local status, round = wait(flow, 'execution', query), 1
  while is_known(status) and status.state == 'unclear' do
    local choices = handles.joined({ 'wait', 'rejected' }, status.others)
    local answer = ask('review ' .. round, { outcome = param.enum(choices) }, {
      text = ('The Safe has executed transactions that do not match %s. If one of them made its calls, choose its '
        .. 'hash. Otherwise choose `wait`, or `rejected` if the owners will not execute the file.')
        :format(flow.proposal.file),
      show = { transactions = status.others },
    }).outcome
    if answer == 'rejected' then
      return { state = 'rejected' }
    elseif answer == 'wait' then
      query.reviewed = status.next_nonce
    else
      query.accepted = answer
    end
    round = round + 1
    status = wait(flow, 'execution ' .. round, query)
  end
  return status
end

local function conclude(flow, status)
  local title, failure = publication.title(flow.proposal), FAILURES[status.state]
  local text = ('%s %s%s'):format(title, failure and failure[2] or 'was executed',
    status.transaction and ' in transaction ' .. status.transaction or '')
  return step('result', { on_replay = 'repeat' }, function()
    if flow.proposal.token then -- a mocked proposal has none
      records.remove(flow.proposal)
      publication.close_request(flow.proposal, text)
    end
    if failure then
      handles.refuse(failure[1], text, failure[3]:format(run_id(), handles.shell_line { flow.name }),
        { transaction = status.transaction, safe_tx_hash = flow.proposal.hash })
    elseif (status.executions or 1) > 1 then
      log(('warning: %s was executed %d times'):format(title, status.executions))
    end
    return status.receipt
  end)
end

--- Runs the steps, and returns the receipt.
--- @param flow safe.Flow
--- @return table?
function steps.run(flow)
  flow.proposal = reserve(flow)
  if not is_known(flow.proposal) then
    return flow.proposal
  end
  claim(flow)
  local rehearsed = situation().fork and rehearse(flow)
  if rehearsed then
    return rehearsed
  end
  publish(flow)
  local query = { account = flow.account.name, proposal = flow.proposal }
  local status = await_outcome(flow, query)
  if not is_known(status) then
    return status
  end
  if status.state == 'executed' then
    table.insert(flow.account.executed, query)
  end
  return conclude(flow, status)
end

return steps
