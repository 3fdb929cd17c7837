-- Checks for the recipes that stop or remove nodes. They change nothing. Call these functions inside a step.

local hints = require 'hints'
local process = require 'process'

local teardown = {}

-- A response on a port would not identify the node, because the nodes of all networks have the same default ports.
local FIND_PROCESSES = [[
for file in $(grep -lsxF teranode.run /proc/[0-9]*/comm); do
  if grep -qszxF -e "DATADIR=$NODE/data" -e "dataFolder=$NODE/data" "${file%comm}environ"; then
    basename "${file%comm}"
  fi
done]]

--- Returns the argument of `fail` if a node still has processes, such as those of `start/teranode`.
local function remaining_processes(one)
  if one.way == 'containers' then -- Compose also stops the containers that were started manually
    return nil
  end
  local found = process.sh { script = FIND_PROCESSES, env = { NODE = one.folder }, reads = true, quiet = true }
  return found.text ~= '' and {
    message = one.name .. ' is still running, in a process that this project did not start', exit = 12, final = true,
    hint = ('stop it with: kill %s; then run this recipe again'):format((found.text:gsub('\n', ' '))),
  }
end

--- Fails if a stopped node is still running.
--- @param one teranode.Node
function teardown.check_stopped(one)
  local failure = remaining_processes(one)
  if failure then
    fail(failure)
  end
end

--- Fails if a process still uses the node's data.
--- @param one teranode.Node
function teardown.check_unused(one)
  local failure = remaining_processes(one)
  if failure then
    failure.message = failure.message .. '. Its data was not removed'
    fail(failure)
  end
end

--- Fails if a miner's Cluster is not the one that the approval described.
--- @param one teranode.Miner
--- @param approved? string its UID at that time
--- @param current? string nil if the Cluster is gone
function teardown.check_same_miner(one, approved, current)
  if current and approved ~= current then
    fail {
      message = one.name .. ' was deleted and created again after this run listed its disks', exit = 12, final = true,
      hint = 'to remove the new miner, run this recipe again',
    }
  end
end

--- Lists the volumes in a namespace that stays. Helm keeps those of StatefulSets, and others may not be the miner's.
--- @param one teranode.Miner
--- @param claims table[] its PersistentVolumeClaims
function teardown.report_volumes(one, claims)
  local names = {}
  for _, claim in ipairs(claims) do
    if not claim.metadata.deletionTimestamp then
      table.insert(names, claim.metadata.name)
    end
  end
  if names[1] then
    log(('the namespace %s still has volumes. If only the miner used them, run: %s')
      :format(one.name, hints.kubectl(one, 'delete pvc ' .. table.concat(names, ' '))))
  end
end

return teardown
