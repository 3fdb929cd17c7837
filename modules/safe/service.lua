-- A client of the Safe Transaction Service.
local service, handles = ...
local eth, http = require 'runbook.eth', require 'http'
local transaction = require 'runbook.safe.transaction'

local KEY_HINT = 'check service.key, then runbook resume'
local HINTS = {
  [401] = KEY_HINT,
  [403] = KEY_HINT,
  [404] = 'check service.url, which usually ends with /api, then runbook resume',
  [422] = 'check that the sender is a delegate of the Safe and that the service is for this chain, then runbook resume',
}

local function url_of(account, path)
  return ('%s/v2/%s/'):format(account.options.service.url:gsub('/+$', ''), path)
end

local function request(account, options)
  options.url = url_of(account, ('safes/%s/multisig-transactions'):format(account.address))
  options.bearer = account.options.service.key
  local ok, result = pcall(http.request, options)
  if ok then
    return result.value
  end
  --- @cast result any
  local hint = result.code == 'RB0704' and HINTS[result.detail.status]
  if hint then
    handles.refuse('RB1072', 'the Transaction Service refused the request: ' .. result.message, hint, result.detail)
  end
  error(result, 0)
end

--- Returns the signed transactions from a nonce onwards, in order. It includes executed ones, in case the node lags.
--- @param account safe.Account
--- @param nonce integer
--- @return { nonce: integer, hash: string }[]
function service.queue(account, nonce)
  local queue = {}
  repeat
    local query = { nonce__gte = nonce, ordering = 'nonce', offset = #queue }
    local page = request(account, { method = 'GET', query = query, decode = 'json' })
    for _, entry in ipairs(page.results) do
      queue[#queue + 1] = { nonce = tonumber(entry.nonce), hash = entry.safeTxHash }
    end
  until #page.results == 0 or #queue >= page.count
  return queue
end

--- Signs a proposal, and returns the body for `post`.
--- @param account safe.Account
--- @param proposal safe.Proposal
--- @return table
function service.sign(account, proposal)
  local typed_data = transaction.typed_data(proposal)
  return handles.over(typed_data.message, {
    contractTransactionHash = proposal.hash,
    sender = eth.to_checksum_address(account.chain.sender),
    signature = account.chain:sign_typed_data(typed_data),
    origin = 'runbook ' .. run_id(),
  })
end

--- @param account safe.Account
--- @param body table
function service.post(account, body)
  local hash = body.contractTransactionHash
  request(account, {
    method = 'POST', json = body, expect = 201, as = 'safe.propose',
    intent = {
      built_in = true, text = 'propose Safe transaction ' .. hash,
      identity = hash, -- a signer may return another signature in each attempt
      url = url_of(account, 'multisig-transactions/' .. hash),
    },
  })
end

--- Resolves an interrupted `post`. The service stores each hash once, so a request that arrives late does no harm.
--- @param call table
--- @return table outcome
function service.probe(call)
  local response = http.get { url = call.intent.url, bearer = call.arguments.bearer, expect = { 200, 404 } }
  if response.status == 200 and response.value.trusted then -- owners do not see an unsigned proposal
    return outcome.done { status = 201 }
  end
  return outcome.not_done()
end

return service
