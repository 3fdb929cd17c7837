-- What accounts have and get: filled up to an amount, never paid twice.

local accounts = require 'accounts'
local eth = require 'eth'
local jsonrpc = require 'jsonrpc'

local money = {}

local TOKEN = { 'balanceOf(address) returns (uint256)', 'transfer(address,uint256) returns (bool)' }

--- Returns the first unlocked account of the node that is not one of CoopHive's.
local function find_funding_account(chain, people)
  local ours = {}
  for _, one in pairs(people) do
    ours[one.address:lower()] = true
  end
  for _, account in ipairs(jsonrpc.call(chain.options.url, 'eth_accounts')) do
    if not ours[account:lower()] then
      return account
    end
  end
end

--- Returns the ether that the admin must receive before it can top up the accounts. Call it inside a step.
--- @param chain eth.Chain of the admin
--- @param addresses string[]
--- @param target bigint
--- @return bigint? nil if it has enough
function money.admin_shortfall(chain, addresses, target)
  local missing = eth.ether(1) - chain:balance(chain.sender) -- for gas
  for _, address in ipairs(addresses) do
    local balance = chain:balance(address)
    if balance * 2 < target then
      missing = missing + target - balance
    end
  end
  return missing > 0 and missing + eth.ether(9) or nil
end

--- Pays the admin from the unlocked account of a development node. Call it inside a step.
--- @param chain eth.Chain of the admin
--- @param people coophive.Accounts
--- @param amount bigint
function money.fund_admin(chain, people, amount)
  local funder = find_funding_account(chain, people) or fail {
    ('the admin %s needs %s ether, and the node has no unlocked account that could send the funds')
      :format(chain.sender, amount:format 'ether'),
    hint = 'send that amount to the admin, then run this recipe again', final = true,
  }
  eth.transfer {
    to = chain.sender, value = amount, account = funder, url = chain.options.url, chain_id = chain.options.chain_id,
  }
end

--- Tops up an account that has less than half of the target. Call it inside a step.
--- After `clean`, chain:top_up could take geth's new chain, with the same genesis block, for a lagging replica.
--- @param chain eth.Chain
--- @param address string
--- @param target bigint
function money.top_up_ether(chain, address, target)
  local balance = chain:balance(address)
  if balance * 2 < target then
    chain:transfer { to = address, value = target - balance }
  end
end

--- Tops up an account that has less than half of the target in tokens. Call it inside a step.
--- @param chain eth.Chain
--- @param token string the token's address
--- @param address string
--- @param target bigint
function money.top_up_tokens(chain, token, address, target)
  local coin = chain:contract(TOKEN, token)
  local balance = coin:balanceOf(address)
  if balance * 2 < target then
    coin.send:transfer(address, target - balance)
  end
end

--- Waits until somebody has given each account what it needs, and says whenever it changes which of them lack how much.
--- @param wanted table wei by name of account
function money.wait(chain, people, wanted)
  local lacking, said = {}, ''
  wait_until('wait for funds', {
    timeout = '7d',
    every = '5s',
    why = function()
      return ('waiting for ether: %s (runbook logs lists the addresses)'):format(table.concat(lacking, ', '))
    end,
  }, function()
    local lines = {}
    lacking = {}
    for _, name in ipairs(accounts.NAMES) do
      local missing = wanted[name] and wanted[name] - chain:balance(people[name].address) or 0
      if missing > 0 then
        lacking[#lacking + 1] = ('%s %s'):format(name, missing:format 'ether')
        lines[#lines + 1] = ('%s needs another %s ether at the address '
          .. '%s'):format(name, missing:format 'ether', people[name].address)
      end
    end
    if table.concat(lines) ~= said then
      said = table.concat(lines)
      for _, line in ipairs(lines) do
        log(line)
      end
    end
    return #lines == 0
  end)
end

--- What an account has.
--- @param known table of deployment.known
--- @return bigint ether, in wei
--- @return bigint tokens
local function holdings(known, address)
  return eth.balance { address, url = known.rpc_url },
    eth.call { TOKEN[1], { address }, to = known.contracts.CoopHiveToken, url = known.rpc_url }
end

--- Refuses programs that could not pay, for the body of a step: they hang, or let jobs wait, without a word.
--- @param known table of deployment.known
function money.check(known, people)
  local lacking = {}
  for _, name in ipairs { 'solver', 'mediator', 'resource_provider', 'job_creator' } do
    local ether, tokens = holdings(known, people[name].address)
    if ether < eth.ether '0.01' then
      lacking[#lacking + 1] = name .. ' has no ether'
    end
    if tokens < eth.ether(10) and name ~= 'mediator' then
      lacking[#lacking + 1] = name .. ' has no tokens'
    end
  end
  if #lacking > 0 then
    fail {
      table.concat(lacking, '; '),
      hint = 'top up the accounts, then run this recipe again. To top them up, run: '
        .. (known.boot or 'runbook run recipes/coophive/boot'),
      final = true,
    }
  end
end

--- Returns a table of each account's balances. Call it inside a step.
--- @param known table of deployment.known
--- @param people coophive.Accounts
--- @return string
function money.describe(known, people)
  local lines = {}
  for index, name in ipairs(accounts.NAMES) do
    local address = people[name].address
    local ether, tokens = holdings(known, address)
    lines[index] = ('\n%-18s %s %22s ether %12s tokens'):format(name, address, ether:format 'ether', tokens:format(18))
  end
  return table.concat(lines)
end

return money
