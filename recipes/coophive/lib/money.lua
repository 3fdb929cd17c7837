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

--- Gives the admin what the others lack, and something for gas, from the unlocked account that each node of development
--- has. Where the admin has it, nothing is sent.
function money.give_to_admin(chain, people, names, amount)
  return step('fund the admin', { on_replay = 'repeat' }, function()
    local needed = eth.ether(1)
    for _, name in ipairs(names) do
      local balance = chain:balance(people[name].address)
      if balance * 2 < amount then
        needed = needed + amount - balance
      end
    end
    if chain:balance(people.admin.address) < needed then
      local rich = find_funding_account(chain, people)
      if not rich then
        fail {
          ('the admin %s needs %s ether, and the node has no unlocked account that could send the funds'):format(
            people.admin.address, needed:format 'ether'),
          hint = 'send that amount to the admin, then runbook resume',
        }
      end
      eth.top_up {
        to = people.admin.address, target = needed + eth.ether(9), below = needed, account = rich,
        url = chain.options.url, chain_id = chain.options.chain_id,
      }
    end
  end)
end

--- Fills up each account that has less than half, from the chain's sender.
--- @param names string[] of accounts
function money.give_ether(chain, people, names, amount)
  return each('fund accounts', names, { jobs = 6 }, function(name)
    return chain:top_up { to = people[name].address, target = amount }.sent
  end)
end

--- The same with CoopHive's token.
--- @param token string its address
function money.give_tokens(chain, token, people, names, amount)
  local coin = chain:contract(TOKEN, token)
  return each('transfer tokens', names, { jobs = 6, on_replay = 'repeat' }, function(name)
    local balance = coin:balanceOf(people[name].address)
    local is_poor = balance * 2 < amount
    if is_poor then
      coin.send:transfer(people[name].address, amount - balance)
    end
    return is_poor
  end)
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

--- What each account has, as a table for people.
--- @param known table of deployment.known
--- @return string
function money.show(known, people)
  return step('read balances', function()
    local lines = {}
    for _, name in ipairs(accounts.NAMES) do
      local address = people[name].address
      local ether, tokens = holdings(known, address)
      lines[#lines + 1] = ('\n%-18s %s %22s ether %12s tokens'):format(name, address, ether:format 'ether',
        tokens:format(18))
    end
    return table.concat(lines)
  end)
end

return money
