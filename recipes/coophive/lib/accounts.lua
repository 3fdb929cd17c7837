-- Who acts: the accounts of CoopHive. Their keys are secrets; an address always comes from its key.

local eth = require 'eth'
local fs = require 'fs'
local process = require 'process'

local accounts = {}

accounts.NAMES = { 'admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory' }

-- The file is one for shells. This prints the names of what is no key, or is missing.
local FIND_WRONG = [=[
. "$FILE"
for name in $NAMES; do
  key=${name^^}_PRIVATE_KEY
  [[ ${!key:-} =~ ^(0x)?[[:xdigit:]]{64}$ ]] || echo "$key"
done
]=]

-- Only its keys and addresses are printed, as JSON.
local READ = [[
. "$FILE"
separator='{'
for name in $NAMES; do
  key=${name^^}_PRIVATE_KEY address=${name^^}_ADDRESS
  printf '%s"%s":{"key":"%s","address":"%s"}' "$separator" "$name" "${!key:-}" "${!address:-}"
  separator=,
done
echo '}'
]]

--- Those of the .env of a checkout.
--- Errors: RB1212: there is no such file (exit 40), or it lacks a key, or a key is not that of the address beside it
--- @param file string
--- @return table by name { address, key }
function accounts.of_env(file)
  return step('read the accounts', function()
    if not fs.exists(file) then
      fail {
        ('%s does not exist'):format(file), hint = 'runbook run recipes/coophive/install, then run this recipe again',
        exit = 40,
        final = true,
      }
    end
    local env, keep = { FILE = file, NAMES = table.concat(accounts.NAMES, ' ') }, {}
    local wrong = process.sh({ FIND_WRONG, env = env, reads = true, quiet = true }).text:gsub('\n', ', ')
    if wrong ~= '' then
      fail {
        ('in %s, these keys are missing or are not 64 hex digits: %s'):format(file, wrong),
        hint = 'add the keys to the file, then runbook resume',
      }
    end
    for _, name in ipairs(accounts.NAMES) do
      keep[name .. ' key'] = ('/%s/key'):format(name)
    end
    local found = process.sh({ READ, env = env, decode = 'json', keep = keep, reads = true, quiet = true }).value
    local people = {}
    for _, name in ipairs(accounts.NAMES) do
      local one, variable = found[name], name:upper()
      local address = eth.address_of(one.key)
      if one.address ~= '' and one.address:lower() ~= address:lower() then
        fail {
          ('in %s, %s_PRIVATE_KEY belongs to %s, but %s_ADDRESS is set to a different '
            .. 'address'):format(file, variable, address, variable),
          hint = 'correct the key or the address, then runbook resume',
        }
      end
      people[name] = { address = address, key = one.key }
    end
    return people
  end)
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
