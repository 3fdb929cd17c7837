-- Compares the signers of an OCR3 contract with the nodes, so that the nodes of another cluster do not take the
-- contract from a running DON.

local chainlink = require 'chainlink'
local data = require 'data'
local state = require 'state'

local signers = {}

--- @param list table[] nodes
--- @return string[]
function signers.urls(list)
  local urls = data.array {}
  for index, node in ipairs(list) do
    urls[index] = node.url
  end
  return urls
end

--- Records the URLs of the configured nodes, which the chain does not have. Call it in a step.
--- @param place crib.Place
--- @param contract string
--- @param list table[] nodes
function signers.record(place, contract, list)
  state.put(place.prefix .. 'signer_nodes', { contract = contract, urls = signers.urls(list) })
end

--- @param configured string[] the signers on the chain; a multichain signer contains the EVM key
--- @param oracles table[] the nodes' public keys
--- @return integer
local function count_replaced(configured, oracles)
  local text, count = table.concat(configured, ' '):lower(), #configured
  for _, keys in ipairs(oracles) do
    count = count - (text:find(keys.OCR2OnchainPublicKey:lower(), 1, true) and 1 or 0)
  end
  return count
end

--- If `oracles` replace most signers, returns the former signers that still respond. Call it in a step.
--- @param place crib.Place
--- @param ocr3 { address: string, signers?: string[] }
--- @param oracles table[] the public keys of the new signers
--- @param cluster table[] every node of this run. Such a node has lost its keys, and is not a former signer
--- @return string[] urls
function signers.displaced(place, ocr3, oracles, cluster)
  local configured, responding = ocr3.signers or {}, data.array {}
  local replaced = count_replaced(configured, oracles)
  if replaced <= #configured / 2 then
    return responding
  end
  log(('this run replaces %d of the %d signers of %s'):format(replaced, #configured, ocr3.address))
  local record, is_used = state.get(place.prefix .. 'signer_nodes') or {}, {}
  for _, node in ipairs(cluster) do
    is_used[node.url] = true
  end
  for _, url in ipairs(record.contract == ocr3.address and record.urls or {}) do
    if not is_used[url] then
      local responds, problem = pcall(chainlink.health, { url = url, timeout = '5s' })
      if responds then
        table.insert(responding, url)
      else
        log('a former signer does not respond: ' .. (problem --[[@as table]]).message)
      end
    end
  end
  return responding
end

return signers
