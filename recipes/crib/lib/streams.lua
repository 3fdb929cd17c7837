-- The DON that watches prices: bridges to the adapters that know them, and for each feed a job on each node.

local at_every_start = require 'at_every_start'
local capability_ids = require 'capability_ids'
local data = require 'data'
local feeds = require 'feeds'
local fs = require 'fs'
local jobs = require 'jobs'
local jobspecs = require 'jobspecs'
local metrics = require 'metrics'
local nodes = require 'nodes'

local streams = {}

local LINK, NATIVE = 2, 3 -- among the feeds

--- Whether a DON offers prices.
function streams.is_meant(don)
  return capability_ids.trigger { don } ~= nil
end

--- Those of the feeds whose bridge a node lacks, or has to another address.
local function without_bridge(api, watched)
  local addresses, found = {}, data.array {}
  for _, bridge in ipairs(api:bridges()) do
    addresses[bridge.name] = bridge.bridge_url
  end
  for _, feed in ipairs(watched) do
    found[#found + 1] = addresses[feed.bridge] ~= feed.bridge_url and feed or nil
  end
  return found
end

--- Makes the bridges of feeds on nodes, a step for each node.
--- @return number how many were made or changed
function streams.put_bridges(list, watched)
  local put = each('create bridges', list, { key = 'name', jobs = 8 }, function(node)
    local api = nodes.api(node)
    local missing = step('list missing bridges', function()
      return without_bridge(api, watched)
    end)
    for _, feed in ipairs(missing) do
      api:put_bridge { name = feed.bridge, bridge_url = feed.bridge_url }
    end
    return #missing
  end)
  local changed = 0
  for _, count in pairs(put) do
    changed = changed + count
  end
  return changed
end

local function wanted_on(node, feed, options)
  local keys, role = options.keys[node.name], node.bootstrap and 'bootstrap' or 'oracle'
  local boot = options.boot
  local text = jobspecs.render(options.templates[role], {
    feed_name = feed.name,
    feed_id = feed.id,
    bridge = feed.bridge,
    verifier_address = options.contract,
    chain_id = options.chain_id,
    ocr_key_bundle_id = keys.OCR2BundleID or '',
    transmitter_id = (keys.CSAPublicKey or ''):gsub('^csa_', ''),
    bootstrapper_p2p_id = jobspecs.bootstrapper {
      peer_id = options.keys[boot.name].P2PPeerID, host = boot.host, port = options.p2p_port,
    },
    trigger_version = (options.trigger or capability_ids.DEFAULT_TRIGGER):match '@(.*)',
    -- For custom templates that also transmit to a Mercury server.
    link_feed_id = options.feeds[LINK].id,
    native_feed_id = options.feeds[NATIVE].id,
  })
  local wanted = jobs.wanted(text, keys.P2PPeerID, role)
  wanted.contract = nil -- the jobs of all feeds have it: it tells none of them
  return wanted
end

--- A replay has no effect while the job is not running, so an oracle without a round gets another one.
local function needs_replay(node, job, block)
  return job.replayed ~= block or not node.bootstrap and metrics.committed_round(node, job.name) == 0
end

--- Puts the jobs of feeds on nodes, a step for each node and feed.
--- @param options table feeds, boot, keys (by name of the node), contract = the verifier, chain_id, p2p_port,
---   trigger = the ID of the capability, blocks = the result of verifier.config_blocks
--- @return number how many were written
function streams.put_jobs(place, list, options)
  options.templates = at_every_start(function()
    return {
      bootstrap = fs.text(recipe_file 'templates/late/streams_bootstrap.toml'),
      oracle = fs.text(recipe_file 'templates/late/streams_oracle.toml'),
    }
  end)
  local written = 0
  for _, feed in ipairs(options.feeds) do
    local function wanted_there(node)
      return wanted_on(node, feed, options)
    end
    local key = feeds.key(feed)
    local names = { check = ('check for existing %s jobs'):format(key), put = ('create %s jobs'):format(key) }
    local _, count = jobs.everywhere(names, list, wanted_there, function(node)
      local job = jobs.put(place, node, wanted_there(node))
      local block = options.blocks and options.blocks[feed.id]
      if block and needs_replay(node, job, block) then -- the configuration is older than the job
        jobs.replay(place, node, job.external_id, options.chain_id, block)
      end
      return { done = job.done }
    end)
    written = written + count
  end
  if written > 0 then
    log(('on Chainlink 2.18, new feed jobs produce no reports until you run %s on the database of each of '
      .. 'their oracles'):format(recipe_file 'templates/late/start_feeds.sql'))
  end
  return written
end

return streams
