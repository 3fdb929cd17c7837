-- Who acts: the accounts of CoopHive. Their keys are secrets; an address always comes from its key.

local eth = require 'eth'
local fs = require 'fs'

local accounts = {}

accounts.NAMES = { 'admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory' }

--- @alias coophive.Accounts table<string, { address: string, key: string }>

-- The errors for a key that is absent, or too short for a secret.
local NO_SECRET = { RB1321 = true, RB1320 = true }

--- Returns an account of an env file, or nil if the file has no valid key for it.
--- @param file string
--- @param name string
--- @return { address: string, key: string }?
local function read_account(file, name)
  local variable = name:upper() .. '_PRIVATE_KEY'
  local is_read, found = pcall(fs.env, { file, names = { variable }, keep = { [name .. ' key'] = '/' .. variable } })
  if not is_read and not NO_SECRET[found.code] then
    error(found, 0)
  end
  local is_key, address = pcall(eth.address_of, is_read and found[variable] or '')
  return is_key and { address = address, key = found[variable] } or nil
end

--- @param file string
--- @return coophive.Accounts
local function read_env(file)
  if not fs.exists(file) then
    fail {
      ('%s does not exist'):format(file), hint = 'runbook run recipes/coophive/install, then run this recipe again',
      exit = 40, final = true,
    }
  end
  local people, invalid = {}, {}
  for _, name in ipairs(accounts.NAMES) do
    local account, variable = read_account(file, name), name:upper() .. '_ADDRESS'
    local stated = fs.env({ file, names = { variable } })[variable] or ''
    if not account then
      invalid[#invalid + 1] = name:upper() .. '_PRIVATE_KEY'
    elseif stated ~= '' and stated:lower() ~= account.address:lower() then
      fail {
        ('in %s, %s_PRIVATE_KEY belongs to %s, but %s is set to a different address')
          :format(file, name:upper(), account.address, variable),
        hint = 'correct the key or the address, then runbook resume',
      }
    end
    people[name] = account
  end
  if invalid[1] then
    fail {
      ('in %s, these keys are missing or are not 64 hex digits: %s'):format(file, table.concat(invalid, ', ')),
      hint = 'add the keys to the file, then runbook resume',
    }
  end
  return people
end

--- Reads the accounts from a checkout's .env, in every session.
--- Errors: RB1212: there is no such file (exit 40), or it lacks a key, or a key does not belong to its address
--- @param file string
--- @return coophive.Accounts
function accounts.of_env(file)
  local is_read, result = unpack(setup(function()
    return { pcall(read_env, file) } -- an error inside setup would also prevent a cancel
  end))
  if not is_read then
    error(result, 0)
  end
  return result
end

--- Returns the addresses of the named accounts, without duplicates.
--- @param people coophive.Accounts
--- @param names string[]
--- @return string[]
function accounts.addresses(people, names)
  local addresses, seen = {}, {}
  for _, name in ipairs(names) do
    local address = people[name].address
    if not seen[address] then
      addresses[#addresses + 1], seen[address] = address, true
    end
  end
  return addresses
end

--- Those of a folder with a file for each, made where they are missing and never written again.
--- Errors: RB1212, exit 40: a key is missing that is in use
--- @param folder string
--- @param has_contracts boolean whether the contracts stand that belong to them
--- @return table by name { address, key }
function accounts.of_folder(folder, has_contracts)
  step('add the keys to .gitignore', { on_replay = 'repeat' }, function()
    local file, rules = folder .. '/.gitignore', '\n*.key\n*.password\n'
    local old = fs.exists(file) and fs.read(file)
    if not old then
      fs.write(file, '*\n', { parents = true })
    elseif old ~= '*\n' and not old:find(rules, 1, true) then -- somebody's own: the folder has other files, too
      fs.write(file, old .. rules)
    end
  end)
  local people = {}
  for _, name in ipairs(accounts.NAMES) do
    local path = ('%s/%s.key'):format(folder, name)
    step(('generate the %s key'):format(name), { on_replay = 'repeat' }, function()
      if fs.exists(path) then
        return
      elseif has_contracts then
        fail {
          ('%s is missing, but the deployed contracts depend on that key'):format(path),
          hint = ('restore %s from your backup; then runbook resume'):format(folder), exit = 40,
        }
      end
      eth.random_key { path = path }
    end)
    local key = secret(name .. ' key', { file = path })
    people[name] = { address = eth.address_of(key), key = key }
  end
  return people
end

--- The text of a .env with the accounts that every chain of development knows, as `./stack print-env` writes it.
--- @return string
function accounts.of_development()
  local lines = {}
  for index, name in ipairs(accounts.NAMES) do
    local key = eth.derive_key {
      mnemonic = ('test '):rep(11) .. 'junk', path = ("m/44'/60'/0'/0/%d"):format(index - 1),
    }
    lines[#lines + 1] = ('export %s_ADDRESS=%s'):format(name:upper(), eth.address_of(key))
    lines[#lines + 1] = ('export %s_PRIVATE_KEY=%s'):format(name:upper(), key)
  end
  for _, line in ipairs {
    'INFURA_KEY=', 'LOG_LEVEL=info', 'NETWORK=geth', 'WEB3_RPC_URL=ws://localhost:8546', 'WEB3_CHAIN_ID=1337',
  } do
    lines[#lines + 1] = 'export ' .. line
  end
  return table.concat(lines, '\n') .. '\n'
end

--- What hardhat.config reads of them.
function accounts.variables(people)
  local variables = {}
  for name, one in pairs(people) do
    variables[name:upper() .. '_ADDRESS'] = one.address
    variables[name:upper() .. '_PRIVATE_KEY'] = one.key
  end
  return variables
end

return accounts
