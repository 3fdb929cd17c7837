-- Brings miners to another image, one after another: the next one begins only when the last is healthy and on the chain
-- of all others. A miner that fails these checks is rolled back, and the remaining miners are left unchanged.

local cluster = require 'cluster'
local final_check = require 'final_check'
local hints = require 'hints'
local json = require 'json'
local miner = require 'miner'
local node = require 'node'
local starting = require 'starting'
local timeouts = require 'timeouts'
local transactions = require 'transactions'
local upgrade_history = require 'upgrade_history'

local upgrading = {}

local CHANGES = 'https://github.com/bsv-blockchain/teranode/blob/main/CHANGELOG.md'

-- Errors that show that a miner is unhealthy: a wait timed out, the chains differ, or a pod cannot start. Any other
-- error, such as an unreachable API server, shows nothing about the miner, so the run stops and can be resumed.
local UNHEALTHY = { RB1206 = true, RB1212 = true, RB3109 = true, RB3110 = true }

-- An annotation with the UUID of the step that last changed a Cluster's image.
local CHANGED_BY = 'runbook/image-changed-by'

-- The code of the error for an image that someone else has changed. That does not make the miner unhealthy.
local OTHER_IMAGE = 'other_image'

local function names_of(miners)
  local names = {}
  for index, one in ipairs(miners) do
    names[index] = one.name
  end
  return table.concat(names, ', ')
end

--- Runs a group of steps, and returns whether the miners passed them. If a miner is unhealthy, also returns the error.
--- Other errors are raised.
local function try_group(name, fn)
  local passed, problem = pcall(group, name, fn)
  if passed then
    return true
  elseif not UNHEALTHY[problem.code] or (problem.detail or {}).code == OTHER_IMAGE then
    error(problem, 0)
  end
  return false, problem
end

--- Returns a view of a miner that keeps `errors[name]` set to the error of its latest JSON-RPC call, or nil.
local function observed(one, errors)
  local view = setmetatable({}, { __index = one })
  function view.call(...)
    local responded, result = pcall(one.call, ...)
    if not responded then
      errors[one.name] = result
      error(result, 0)
    end
    errors[one.name] = nil
    return result
  end
  return view
end

--- Stops the run, resumably, if the comparison failed only because a miner outside the batch did not respond. That
--- shows nothing about the upgraded miners, and a rollback can make their stores unreadable. A resumed run that replays
--- the failure has no `errors`, and correctly continues the rollback that it had begun.
local function stop_if_other_is_down(batch, all, errors)
  for _, one in ipairs(batch) do
    if errors[one.name] then
      return
    end
  end
  for _, one in ipairs(all) do
    if errors[one.name] then
      fail {
        ('cannot compare the chain of %s, because %s is not responding. Nothing was rolled back: %s'):format(
          names_of(batch), one.name, errors[one.name].message),
        hint = ('check it with: %s. Once it responds, run: runbook resume'):format(hints.status(one)),
      }
    end
  end
end

--- Reads a miner's images again, because another upgrade may have finished since this run listed the miners.
local function read_images(one)
  local object = one.place:get(cluster.KIND .. '/' .. one.name)
  if not object then
    return one -- the patch reports that it is gone
  end
  local annotations = object.metadata.annotations or {}
  local previous = annotations[cluster.PREVIOUS]
  return { image = object.spec.image, previous = previous ~= '' and previous or nil, step_id = annotations[CHANGED_BY] }
end

--- Has miners run an image, and waits until they are healthy.
--- @param miners teranode.Miner[]
--- @param image_of fun(one: teranode.Miner, current: table): string, string?, teranode.Upgrade? the image, the one that
--- a rollback restores, and the upgrade to record. `current` has the miner's `image` and `previous` at that moment
--- @param patience string
--- @return table<string, string?> images by miner
local function bring_to(miners, image_of, patience)
  return each('change the image', miners, {
    key = 'name', jobs = #miners, timeout = '2h', on_replay = 'repeat',
  }, function(one)
    local current, step_id = read_images(one), uuid()
    local image, previous, record = image_of(one, current)
    if current.step_id == step_id and current.image ~= image then -- a repeated patch would overwrite that change
      fail {
        ('the image of %s was changed to %s after this run had set it to %s'):format(one.name, current.image, image),
        hint = 'the miner keeps that image. To replace it, run this recipe again',
        code = OTHER_IMAGE, exit = 12, final = true,
      }
    end
    local annotations = {
      [cluster.PREVIOUS] = previous or '', [upgrade_history.ANNOTATION] = record and json.encode(record),
      [CHANGED_BY] = step_id,
    }
    transactions.configure(one)
    one.place:patch {
      cluster.KIND .. '/' .. one.name, type = 'merge', patch = {
        metadata = { annotations = annotations }, spec = { image = image },
      },
    }
    if not one.is_stopped then
      miner.bring_up(one, one.list, patience)
    end
    return image
  end)
end

--- Looks whether miners are on the chain of all others. On regtest the first of them makes a block, which the others
--- have to reach: so they also agree about what is valid. Elsewhere nobody knows when the next block comes: they must
--- have the same one at the height that all have. `errors` is filled as described at `observed`.
local function compare_chains(miners, all, patience, errors)
  local compared, is_in = {}, {}
  for _, list in ipairs { miners, all } do
    for _, one in ipairs(list) do
      if not is_in[one.name] and not one.is_stopped and one.network == miners[1].network then
        compared[#compared + 1], is_in[one.name] = observed(one, errors), true
      end
    end
  end
  if miners[1].network == 'regtest' then
    return compared[1] and starting.wait_for_blocks(compared, patience)
  end
  step('compare the chains', { retry = timeouts.retry(patience) }, function()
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

--- Stops the run unless the miners of public networks keep up with their peers. compare_chains cannot show that,
--- because it compares only blocks that a miner already has. The cause may be elsewhere, so nothing is rolled back.
local function check_sync(miners, patience)
  for _, one in ipairs(miners) do
    local first, at
    if one.network ~= 'regtest' and not one.is_stopped then
      node.wait_for({ one }, one.name .. ' syncs with its peers', { timeout = patience, every = '10s' }, function()
        local blocks = node.height(one).blocks
        first, at = first or blocks, at or now()
        local count, best = node.peers(one, at)
        local problem = count == 0 and 'it has no peers' or ('it is at height %d of %d'):format(blocks, best)
        return blocks > first or count > 0 and blocks >= best,
          ('%s. To roll back, first cancel this run. For details, run: %s'):format(problem, hints.blockchain_log(one))
      end)
    end
  end
end

--- Returns a batch to its previous image. Ends the run if it is still unhealthy. `problem` is why the upgrade failed.
local function roll_back(batch, target_of, problem, patience)
  local names, first = names_of(batch), batch[1]
  local recovered, remaining = try_group(names .. ' back', function()
    local images = bring_to(batch, function(one, current)
      if current.image ~= target_of(one, current) then -- it no longer runs the failed image
        return current.image, current.previous
      end
      local image = current.previous or one.image
      return image, image == one.image and one.previous or nil
    end, patience)
    first.image = images[first.name] or first.image -- for the report
  end)
  if recovered then
    return
  end
  local hint = hints.blockchain_log(first)
  if first.network == 'regtest' then
    hint = ("an older version may be unable to read a newer version's data. To remove the miner, run: %s. Then run the "
      .. 'environment recipe to recreate the miner, which syncs from the other miners'):format(
      hints.cluster_recipe(first.place, 'remove_miner -p miner=' .. first.name))
  end
  fail {
    ('%s did not become healthy with the new image (%s), and is still unhealthy after the rollback: %s'):format(names,
      problem.message, remaining.message),
    hint = hint, final = true,
  }
end

--- Upgrades a batch of miners, and returns whether they passed. If not, rolls them back and also returns the error.
local function upgrade(batch, all, target_of, p, compares_chains)
  local errors = {}
  local passed, problem = try_group(names_of(batch), function()
    bring_to(batch, target_of, p.patience)
    if compares_chains then
      compare_chains(batch, all, p.patience, errors)
    end
  end)
  if not passed then
    stop_if_other_is_down(batch, all, errors)
    roll_back(batch, target_of, problem, p.patience)
  end
  return passed, problem
end

--- Waits for the miners whose Cluster already names the wanted image, but whose pods do not all run it: a cancelled
--- run may have left them so.
local function finish_rollouts(miners, patience)
  for _, one in ipairs(miners) do
    local is_finished = one.is_stopped or step('check the pods of ' .. one.name, function()
      return miner.runs_its_image(one)
    end)
    if not is_finished then
      step('finish the rollout of ' .. one.name, { timeout = '2h', on_replay = 'repeat' }, function()
        miner.bring_up(one, one.list, patience)
      end)
    end
  end
end

--- Brings miners to other images.
--- @param all teranode.Miner[] of miner.find
--- @param chosen teranode.Miner[] those of them that are upgraded
--- @param image_of fun(one: teranode.Miner): string
--- @param p { together: boolean?, patience: string } together: all at once, for a version with other rules for blocks
--- @param undone? teranode.Upgrade the upgrade that this run rolls back
function upgrading.run(all, chosen, image_of, p, undone)
  local function target_of(one, current)
    if undone then
      return image_of(one), nil, undone
    end
    local previous = current.image ~= image_of(one) and current.image or current.previous
    return image_of(one), previous, upgrade_history.next(all, one.network, image_of(one))
  end
  local waiting, unchanged = {}, {}
  for _, one in ipairs(chosen) do
    if one.image ~= image_of(one) then
      waiting[#waiting + 1] = one
      log(('%s: from %s to %s'):format(one.name, one.image, image_of(one)))
    else
      unchanged[#unchanged + 1] = one
    end
  end
  if not undone or #waiting == 0 then -- a miner that is still unhealthy must not block the rollback of the others
    finish_rollouts(unchanged, p.patience)
  end
  if #waiting == 0 and undone then
    return log(('nothing to do: the last upgrade, to %s, is already rolled back. To install another version, run: %s')
      :format(undone.image, hints.cluster_recipe(chosen[1].place, 'upgrade -p image=IMAGE -p miners=NAMES')))
  elseif #waiting == 0 then
    return log('nothing to do: the miners already run this image')
  end
  log('Newer versions migrate the stores, and an older version may be unable to start with migrated stores. If the '
    .. 'versions have different consensus rules, use -p together=true. See ' .. CHANGES)
  local share_a_chain, difference = try_group('run pre-upgrade checks', function()
    compare_chains(waiting, all, p.patience, {})
  end)
  if not share_a_chain then -- the comparison after each batch could not pass either, so it is skipped
    gate('approve upgrading unhealthy miners', {
      text = ('The miners are not on the same chain: %s. If you approve, their chains are '
        .. 'not compared after the upgrade.'):format(difference.message),
    })
  end
  while #waiting > 0 do
    local batch
    if p.together then
      batch, waiting = waiting, {}
    else
      batch = { table.remove(waiting, 1) }
    end
    local passed, problem = upgrade(batch, all, target_of, p, share_a_chain)
    if not passed then
      local outcome = ('%s rolled back to %s'):format(names_of(batch), batch[1].image)
      if #waiting > 0 then
        outcome = ('%s; %s left unchanged'):format(outcome, names_of(waiting))
      end
      fail { ('%s: %s'):format(outcome, problem.message), final = true }
    end
    if not undone then
      check_sync(batch, p.patience)
    end
  end
  if undone then
    finish_rollouts(unchanged, p.patience)
    check_sync(chosen, p.patience)
  end
  transactions.check(chosen, p.patience)
  final_check.miners(chosen, p.patience, image_of)
end

return upgrading
