-- Checks that the deployer can pay for a run.

local funding = {}

local function ether(amount)
  return bigint(amount):format 'ether' .. ' ether'
end

--- Fails if the sender cannot top up the transmitters, or has nothing for gas. Call it in a step.
--- @param chain eth.Chain
--- @param oracles table[] the public keys of the nodes to fund
--- @param options { target: any, below: any, deploys: boolean }
function funding.check(chain, oracles, options)
  local missing = bigint(0)
  for _, oracle in ipairs(oracles) do
    local balance = chain:balance(oracle.EthAddress)
    if balance < options.below then
      missing = missing + options.target - balance
    end
  end
  local balance = chain:balance(chain.sender)
  if balance <= missing and (options.deploys or missing > 0) then
    fail {
      ('%s has %s, but needs %s for %d transmitters, plus gas'):format(
        chain.sender, ether(balance), ether(missing), #oracles),
      hint = ('send %s plus gas to the account, then resume'):format(ether(missing - balance)),
    }
  end
end

return funding
