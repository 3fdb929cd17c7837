-- Put shared code in lib/ next to the recipes, and `require` it by name. A library can define steps,
-- which belong to the calling run. If you edit a library file, the next resume reports the change.
--
--   runbook run examples/16_lib.lua

local hosts = require 'hosts'

local inventory = step('list the hosts', function()
  return hosts.all('eu')
end)

local checked = hosts.check(inventory)

output { hosts = #inventory, first = checked[inventory[1]] }
