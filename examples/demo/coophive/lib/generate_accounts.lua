-- Generates the seven accounts of CoopHive and writes them to the .env file of the demo's checkout.

local crypto = require 'crypto'
local eth = require 'eth'
local fs = require 'fs'

recipe { summary = 'Generate the accounts of the coophive demo' }

local NAMES = { 'ADMIN', 'FAUCET', 'SOLVER', 'MEDIATOR', 'RESOURCE_PROVIDER', 'JOB_CREATOR', 'DIRECTORY' }

local keys = each('generate the keys', NAMES, function(name)
  return crypto.random { 32, keep = name .. ' key' }
end)

output(step('write the accounts', function()
  local lines, addresses = {}, {}
  for index, name in ipairs(NAMES) do
    local key = '0x' .. keys[name]
    addresses[name] = eth.address_of(key)
    lines[index] = ('export %s_ADDRESS=%s\nexport %s_PRIVATE_KEY=%s\n'):format(name, addresses[name], name, key)
  end
  fs.write('../project/coophive/.env', table.concat(lines), { mode = '0600' })
  return { admin = addresses.ADMIN }
end))
