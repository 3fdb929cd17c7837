-- What AWS allows a new account is less than a cluster needs, and more takes AWS hours or days.

local quotas = {}

-- The skeleton is not known yet, so this counts the clients of the documented one: eight c5.2xlarge.
local CLIENT_PROCESSORS = 64

-- Five core nodes or three, and beside them monitoring and routing: each has a public address.
local function needs_of(core_nodes)
  return { addresses = core_nodes + 2, processors = core_nodes * 4 + 4 + 2 + CLIENT_PROCESSORS }
end

local function limits_of(account)
  local addresses = account:call({
    'ec2', 'describe-account-attributes', input = { AttributeNames = { 'vpc-max-elastic-ips' } }, reads = true,
  }).value.AccountAttributes[1].AttributeValues[1].AttributeValue
  local used = account:call({ 'ec2', 'describe-addresses', reads = true }).value.Addresses
  local processors = account:call({
    'service-quotas', 'get-service-quota', input = { ServiceCode = 'ec2', QuotaCode = 'L-1216C47A' }, reads = true,
    missing = { 'NoSuchResourceException' },
  }).value
  return { addresses = tonumber(addresses) - #used, processors = processors and processors.Quota.Value }
end

--- Says what the account lacks for machines, and how to ask AWS for it.
--- @param account aws.Account
--- @param core_nodes integer
function quotas.check(account, core_nodes)
  step('check EC2 quotas', function()
    local needed, allowed = needs_of(core_nodes), limits_of(account)
    for _, quota in ipairs {
      { 'addresses', 'L-0263D0A3', 'the servers need %d public addresses' },
      { 'processors', 'L-1216C47A', "the servers and plutus-ops' eight c5.2xlarge clients need %d vCPUs" },
    } do
      local kind, code, need = unpack(quota)
      if allowed[kind] and allowed[kind] < needed[kind] then
        log(("%s, but the account's quota allows %d. An increase can take days, so request it "
          .. 'now:\n  aws service-quotas request-service-quota-increase --profile %s --region %s --service-code ec2 '
          .. '--quota-code %s --desired-value %d'):format(need:format(needed[kind]), allowed[kind],
          account.env.AWS_PROFILE, account.region, code, needed[kind] * 2))
      end
    end
  end)
end

return quotas
