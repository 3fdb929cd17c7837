-- The blocks as the dashboard shows them.

local http = require 'http'
local node = require 'node'

local dashboard = {}

--- Returns the newest blocks, the highest first, for the body of a step.
--- @param one teranode.Node
--- @return { height: integer, hash: string, miner: string }[]
function dashboard.blocks(one)
  return http.get(one.asset .. '/api/v1/lastblocks', { query = { n = '10' }, decode = 'json' }).value
end

--- Returns where people see a block.
--- @param one teranode.Node
--- @param block { hash: string }
--- @return string URL
function dashboard.page(one, block)
  return ('%s/viewer/block/?hash=%s'):format(one.asset, block.hash)
end

--- Mines one block on regtest, and waits until the dashboard shows it.
--- @param one teranode.Node
--- @param label string describes the block in the step names, such as 'your first block'
--- @return { height: integer, hash: string, miner: string }
function dashboard.make_block(one, label)
  local before = step('read the height before ' .. label, function()
    return node.height(one).blocks
  end)
  step('mine ' .. label, { on_replay = 'repeat' }, function()
    if node.height(one).blocks == before then
      node.rpc(one, 'generate', { 1 }, { idempotent = true })
    end
  end)
  return wait_until(('wait for %s in the dashboard'):format(label), { timeout = '1m', every = '500ms' }, function()
    for _, block in ipairs(dashboard.blocks(one)) do
      if block.height == before + 1 then
        return { height = block.height, hash = block.hash, miner = block.miner }
      end
    end
  end)
end

return dashboard
