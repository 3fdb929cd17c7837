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
output { balances = money.show(deployment.known(), people) }
