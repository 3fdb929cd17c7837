-- Shows the balance of each account. Read-only.
--
--   runbook run recipes/coophive/balances

local accounts = require 'accounts'
local deployment = require 'deployment'
local money = require 'money'
local parameters = require 'parameters'

local p = recipe {
  name = 'coophive/balances', summary = 'Show the balance of each account', params = parameters.of { 'coophive' },
}

local people = accounts.of_env(p.coophive .. '/.env')
local known = deployment.known()
local balances = step('read balances', function()
  return money.describe(known, people)
end)
output { balances = balances }
