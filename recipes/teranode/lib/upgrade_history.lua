-- Each Cluster records its last upgrade, so that `roll_back` has the same target however often it runs.

local upgrade_history = {}

--- Holds a teranode.Upgrade as JSON. A rollback does not change it.
upgrade_history.ANNOTATION = 'runbook/last-upgrade'

--- @class teranode.Upgrade
--- @field number integer later upgrades have greater numbers; those of earlier releases have 0
--- @field image string

local function newest_record(miners, network)
  local newest
  for _, one in ipairs(miners) do
    local record = (not network or one.network == network) and one.upgrade
    if record and (not newest or record.number > newest.number) then
      newest = record
    end
  end
  return newest
end

--- Returns the record of an upgrade. Consecutive runs that bring one image to a network's miners are one upgrade.
--- @param all teranode.Miner[]
--- @param network string
--- @param image string
--- @return teranode.Upgrade
function upgrade_history.next(all, network, image)
  local last = newest_record(all, network)
  if last and last.image == image then
    return last
  end
  last = newest_record(all)
  return { number = last and last.number + 1 or 1, image = image }
end

--- Earlier releases recorded only the previous image. The last upgrade is then to the image that no miner has left.
local function infer_last(miners)
  local is_excluded, images, described = {}, {}, {}
  for _, one in ipairs(miners) do
    if one.previous then
      is_excluded[one.previous] = true
      table.insert(described, ('%s from %s to %s'):format(one.name, one.previous, one.image))
    end
  end
  for _, one in ipairs(miners) do
    if one.previous and not is_excluded[one.image] then
      is_excluded[one.image] = true
      table.insert(images, one.image)
    end
  end
  if #described > 0 and #images ~= 1 then
    fail {
      'cannot determine which upgrade was the last: ' .. table.concat(described, '; '), exit = 2, final = true,
      hint = 'select the miners to roll back with -p miners=NAMES',
    }
  end
  return images[1] and { number = 0, image = images[1] }
end

local function took_part(one, upgrade)
  if one.upgrade then
    return one.upgrade.number == upgrade.number and one.upgrade.image == upgrade.image
  end
  return one.previous and one.image == upgrade.image
end

--- Returns the last upgrade among these miners, and the miners that it changed.
--- @param miners teranode.Miner[]
--- @return teranode.Upgrade? upgrade nil if none of them was upgraded
--- @return teranode.Miner[] changed
function upgrade_history.last(miners)
  local last, changed = newest_record(miners) or infer_last(miners), {}
  for _, one in ipairs(miners) do
    if last and took_part(one, last) then
      table.insert(changed, one)
    end
  end
  return last, changed
end

return upgrade_history
