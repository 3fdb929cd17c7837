-- A library that recipes share, with this project's host inventory. It is not a recipe: loading it runs no steps.

local process = require 'process'

local hosts = {}

function hosts.all(region)
  return { region .. '-1', region .. '-2' }
end

--- Checks the hosts, with one step per host.
function hosts.check(names)
  return each('check', names, { jobs = 2 }, function(name)
    return process.run { 'echo', name .. ' is fine', decode = 'lines', reads = true }.value[1]
  end)
end

return hosts
