-- The named and CREATE2 deployments of a mock chain.

local helpers = ...
local data, eth = helpers.part 'data', require 'eth'

local factory = '0x4e59b44847b379578588920cA78FbF26c0B4956C'

local function fields_of(source)
  return { address = source.address, hash = source.hash, block = source.block, block_hash = source.block_hash,
    from = source.from, nonce = source.nonce }
end

local function reused(source)
  local result = fields_of(source)
  result.reused, result.status, result.gas_used, result.fee, result.logs = true, 1, bigint(0), bigint(0), data.list()
  return result
end

local function salt_of(call)
  local digits = call.salt:match '^0x(%x+)$'
  if not digits or #digits > 64 then
    data.refuse('RB0306', 'option "salt" must be 0x and 1 to 64 hex digits')
  end
  return '0x' .. ('0'):rep(64 - #digits) .. digits:lower()
end

--- @param ledger test.Ledger
--- @param existing? table<string, string> addresses by name
--- @return table
return function(ledger, existing)
  local M, by_name = {}, {} -- lists of records, the newest first
  for name, address in pairs(existing or {}) do
    by_name[name] = { { address = eth.to_checksum_address(address) } }
  end

  --- Returns the result of eth.deploy.
  --- @param call table
  --- @param code table stands for the init code
  --- @param send fun(create2?: table): table sends the transaction
  --- @return table
  function M.deploy(call, code, send)
    if call.redeploy and not call.name then
      data.refuse('RB0306', 'option "redeploy" requires the option "name"')
    elseif not call.name and not call.salt then
      return send()
    end
    local salt, hash = call.salt and salt_of(call), eth.keccak256(helpers.json.encode(code))
    local fingerprint = ('%s %s %s'):format(hash, salt or '', tostring(bigint(call.value or 0)))
    local records = by_name[call.name] or {}
    local current = records[1]
    if current and current.fingerprint == fingerprint then
      return reused(current)
    elseif current and not call.redeploy then
      data.refuse('RB1020', ('"%s" at %s differs from this deployment'):format(call.name, current.address))
    end
    local address = salt and eth.create2_address { from = factory, salt = salt, init_code_hash = hash }
    local result
    if address and ledger:contract(address) then
      result = reused { address = address }
    else
      result = send(address and { factory = factory, address = address })
      result.reused = false
    end
    if call.name then
      table.insert(records, 1, fields_of(result))
      records[1].fingerprint, by_name[call.name] = fingerprint, records
    end
    return result
  end

  --- Returns the result of eth.deployed.
  --- @param call table
  --- @return table?
  function M.deployed(call)
    local records = by_name[call.name]
    if not records then
      return nil
    end
    local result = fields_of(records[1])
    result.earlier = data.list()
    for index = 2, #records do
      result.earlier[index - 1] = records[index].address
    end
    return result
  end

  return M
end
