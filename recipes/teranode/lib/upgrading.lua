-- Brings miners to another image, one after another: the next one begins only when the last is healthy and on the chain
-- of all others. One that does not get there goes back to what it ran, and those behind it are not touched.

local cluster = require 'cluster'
local miner = require 'miner'
local node = require 'node'
local starting = require 'starting'

local upgrading = {}

local CHANGES = 'https://github.com/bsv-blockchain/teranode/blob/main/CHANGELOG.md'

-- What says that a miner is not well: it was waited for in vain, or crashes. After any other error, such as an API that
-- cannot be reached, nobody knows; the run ends, and resume goes on.
local UNWELL = { RB1206 = true, RB1212 = true, RB3109 = true, RB3110 = true }

local function names_of(miners)
  local names = {}
  for index, one in ipairs(miners) do
    names[index] = one.name
  end
  return table.concat(names, ', ')
end

--- Calls a function that has steps in it. Returns why a miner is not well after it; nil if all are.
local function problem_of(name, fn)
  local is_done, problem = pcall(group, name, fn)
  if not is_done and not UNWELL[problem.code] then
    error(problem, 0)
  end
  return not is_done and problem.message or nil
end

--- Has miners run an image, and waits until they are healthy.
--- @param miners teranode.Miner[]
--- @param image_of fun(one: teranode.Miner): string, string? the image, and the one before that
--- @param patience string
local function bring_to(miners, image_of, patience)
  each('change the image', miners, { key = 'name', jobs = #miners, timeout = '2h' }, function(one)
    local image, previous = image_of(one)
    one.place:patch {
      cluster.KIND .. '/' .. one.name, type = 'merge', patch = {
        metadata = { annotations = { [cluster.PREVIOUS] = previous or '' } }, spec = { image = image },
      },
    }
    if not one.is_stopped then
      miner.bring_up(one, one.list, patience)
    end
  end)
end

--- Looks whether miners are on the chain of all others. On regtest the first of them makes a block, which the others
--- have to reach: so they also agree about what is valid. Elsewhere nobody knows when the next block comes: they must
--- have the same one at the height that all have.
local function compare_chains(miners, all)
  local compared, is_in = {}, {}
  for _, list in ipairs { miners, all } do
    for _, one in ipairs(list) do
      if not is_in[one.name] and not one.is_stopped and one.network == miners[1].network then
        compared[#compared + 1], is_in[one.name] = one, true
      end
    end
  end
  if miners[1].network == 'regtest' then
    return compared[1] and starting.wait_for_blocks(compared)
  end
  step('compare the chains', function()
    local common, hash = math.huge, nil
    for _, one in ipairs(compared) do
      common = math.min(common, node.height(one).blocks)
    end
    for _, one in ipairs(compared) do
      local its = node.rpc(one, 'getblockhash', { common })
      hash = hash or its
      if its ~= hash then
        fail(('%s and %s have different blocks at height %d'):format(compared[1].name, one.name, common))
      end
    end
  end)
end

--- Brings some miners to another image, or back.
--- @return string? outcome nil if they are well with it
--- @return string? problem why they went back
local function upgrade(batch, all, image_of, p, was_well)
  local names = names_of(batch)
  local problem = problem_of(names, function()
    bring_to(batch, function(one)
      return image_of(one), one.image
    end, p.patience)
    if was_well then -- else they could not pass
      compare_chains(batch, all)
    end
  end)
  if not problem then
    return nil
  end
  local still = problem_of(names .. ' back', function()
    bring_to(batch, function(one)
      return one.image, one.previous
    end, p.patience)
  end)
  if still then
    local anew = "an older version may be unable to read a newer version's data. To remove the miner, run: runbook run "
      .. 'recipes/teranode/remove_miner -p miner=%s. Then run the environment recipe to recreate the miner, which '
      .. 'syncs from the other miners'
    local look = 'kubectl --namespace %s logs deployment/blockchain'
    fail {
      ('%s did not become healthy with the new image (%s), and is still unhealthy after the rollback: '
        .. '%s'):format(names, problem, still),
      hint = (batch[1].network == 'regtest' and anew or look):format(batch[1].name), final = true,
    }
  end
  return ('%s rolled back to %s'):format(names, batch[1].image), problem
end

--- Brings miners to other images.
--- @param all teranode.Miner[] of miner.find
--- @param chosen teranode.Miner[] those of them that are upgraded
--- @param image_of fun(one: teranode.Miner): string
--- @param p { together: boolean?, patience: string } together: all at once, for a version with other rules for blocks
function upgrading.run(all, chosen, image_of, p)
  local waiting = {}
  for _, one in ipairs(chosen) do
    if one.image ~= image_of(one) then
      waiting[#waiting + 1] = one
      log(('%s: from %s to %s'):format(one.name, one.image, image_of(one)))
    end
  end
  if #waiting == 0 then
    return log('nothing to do: the miners already run this image')
  end
  log('Newer versions migrate the stores, and an older version may be unable to start with migrated stores. If the '
    .. 'versions have different consensus rules, use -p together=true. See ' .. CHANGES)
  local unwell = problem_of('before', function()
    compare_chains(waiting, all)
  end)
  if unwell then
    gate('upgrade miners that are not well', { text = 'They do not share a chain now: ' .. unwell })
  end
  while waiting[1] do
    local batch = p.together and waiting or { table.remove(waiting, 1) }
    waiting = p.together and {} or waiting
    local outcome, problem = upgrade(batch, all, image_of, p, not unwell)
    if outcome then
      local others = #waiting > 0 and ('; %s left unchanged'):format(names_of(waiting)) or ''
      fail { ('%s%s: %s'):format(outcome, others, problem), final = true }
    end
  end
end

return upgrading
