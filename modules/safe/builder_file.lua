-- The file format of the Transaction Builder, an app in the Safe web interface.
local builder_file, handles = ...
local eth, json = require 'runbook.eth', require 'json'

local NULL = {}

-- The app hashes JSON in which an object is the list of its sorted keys, followed by each value and a comma.
local function checksum_input(value)
  if value == NULL then
    return 'null'
  elseif type(value) ~= 'table' then
    return json.encode(value)
  end
  local keys, parts = {}, {}
  for key in pairs(value) do
    table.insert(keys, key)
  end
  table.sort(keys)
  for position, key in ipairs(keys) do
    parts[position] = checksum_input(value[key])
  end
  if #value > 0 then
    return ('[%s]'):format(table.concat(parts, ','))
  end
  return ('{["%s"]%s,}'):format(table.concat(keys, '","'), table.concat(parts, ','))
end

local function transactions_of(calls)
  local transactions = {}
  for position, call in ipairs(calls) do
    transactions[position] = { to = call.to, value = call.value, data = call.data }
  end
  return transactions
end

--- Returns the file's content. Without the checksum, the app would warn the owners that the file was modified.
--- @param proposal safe.Proposal
--- @param name string
--- @return string
function builder_file.content(proposal, name)
  local batch = {
    version = '1.0', chainId = tostring(proposal.chain_id), createdAt = math.floor(now() * 1000),
    transactions = transactions_of(proposal.calls),
    meta = { name = NULL, createdFromSafeAddress = proposal.safe }, -- the checksum does not cover the name
  }
  batch.meta = handles.over(batch.meta, {
    name = ('%s (Safe %s on chain %d)'):format(name, proposal.safe, proposal.chain_id),
    checksum = eth.keccak256(checksum_input(batch)),
  })
  return json.encode(batch) .. '\n'
end

--- Returns whether a file's content has exactly these calls.
--- @param content string
--- @param calls table[] encoded calls
--- @return boolean
function builder_file.has_calls(content, calls)
  local is_json, batch = pcall(json.decode, content)
  return is_json and type(batch) == 'table'
    and json.encode { batch.transactions } == json.encode { transactions_of(calls) }
end

return builder_file
