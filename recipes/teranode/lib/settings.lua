-- What a node is told: the settings of its network, and the file that holds them. The program takes each setting from
-- the environment first, by its own name.

local crypto = require 'crypto'
local fs = require 'fs'
local node = require 'node'

local settings = {}

--- Fees are in BSV for each kB, sizes in bytes.
local NETWORKS = {
  mainnet = { minminingtxfee = '0.00000100' },
  testnet = { minminingtxfee = '0.00000001' },
  teratestnet = {
    minminingtxfee = '0.00000001',
    blockmaxsize = '1073741824',
    excessiveblocksize = '1073741824',
    legacy_config_ConnectPeers = '57.130.17.176:38333', -- no DNS name leads to this network
  },
  regtest = {
    minminingtxfee = '0',
    listen_mode = 'full',
    p2p_share_private_addresses = 'false', -- otherwise Teranode announces 0.0.0.0, which is invalid, and exits
    p2p_allow_private_ips = 'true',
    p2p_bootstrapAddresses = '', -- read by older versions
    p2p_bootstrap_peers = 'none', -- logged and ignored; an empty list would select public IPFS servers
  },
}

--- Returns the settings that a network needs, by key. On a public network the node only listens.
--- @param network string
--- @return table<string, string>
function settings.of(network)
  local found = {
    SETTINGS_CONTEXT = 'docker.m', -- the context of public nodes: no service starts unless it is named
    network = network,
    listen_mode = 'listen_only',
    p2p_listen_addresses = '0.0.0.0',
    useLocalValidator = 'true', -- replaces gRPC calls to the validator, but not its topic: see lib/transactions.lua
    p2p_dht_mode = 'off', -- else it asks hundreds of strangers, which some providers take for an attack
    blockmaxsize = '4294967296',
    excessiveblocksize = '10737418240',
  }
  for key, value in pairs(NETWORKS[network]) do
    found[key] = value
  end
  return found
end

-- What goes through the queue. By the same names, nodes that share one would read each other's blocks from it.
local TOPICS = {
  'BLOCKS', 'BLOCKS_FINAL', 'INVALID_BLOCKS', 'INVALID_SUBTREES', 'LEGACY_INV', 'REJECTEDTX', 'SUBTREES', 'TXMETA',
  'VALIDATORTXS',
}

--- Writes a private key as wallets do.
--- @param key string 32 bytes in hex
--- @return string
function settings.wallet_key(key)
  local text = ('80%s01'):format(key)
  local sum = crypto.sha256 { crypto.sha256 { text, hex = true }, hex = true }
  return crypto.base58_encode(text .. sum:sub(1, 8))
end

--- Returns the settings of a node, for the body of a step: those of its network, its logins, stores and queue.
--- @param one teranode.Node
--- @param p { blockchain_store: string?, utxostore: string?, queue: string? } files and memory of its own if absent
--- @return table<string, string>
function settings.own(one, p)
  local values = settings.of(one.network)
  values.clientName = one.name
  values.rpc_user, values.rpc_pass = node.USER, node.password(one)
  values.grpc_admin_api_key = node.password(one, 'admin_key') -- the same for all processes of a node
  -- What its blocks pay. Without one it is the program's own, which stands in public files.
  values.miner_wallet_private_keys = settings.wallet_key(node.password(one, 'wallet_key'))
  values.blockchain_store = p.blockchain_store or 'sqlite:///blockchain'
  values.utxostore = p.utxostore or 'sqlite:///utxostore'
  values.KAFKA_SCHEMA = p.queue and 'kafka' or 'memory'
  if p.queue then
    values.KAFKA_HOSTS, values.KAFKA_REPLICATION_FACTOR = p.queue, '1'
    for _, topic in ipairs(TOPICS) do
      values['KAFKA_' .. topic] = ('%s-%s'):format(topic:lower():gsub('_', '-'), one.name)
    end
  end
  return values
end

local LOCAL = "# Settings of yours, each as KEY='value'. They win over settings.env, and nobody else writes here.\n"

--- Writes the settings of a node into its folder, for the body of a step, in a form that a shell, systemd, docker
--- compose and the program itself read alike. What the user has written into local.env stays.
--- @param one teranode.Node
--- @param values table<string, string> secrets too
function settings.write(one, values)
  local lines = {}
  for key, value in pairs(values) do
    if value:find "['\n]" then
      fail {
        ('the setting %s contains a single quote or a newline, which settings.env cannot '
          .. 'represent'):format(key), exit = 2,
        final = true,
        hint = 'in a URL, encode a single quote as %27',
      }
    end
    lines[#lines + 1] = ("%s='%s'\n"):format(key, value)
  end
  table.sort(lines)
  local heading = '# Settings of the Teranode node %s, made by runbook. Write yours into local.env.\n'
  fs.write(one.folder .. '/settings.env', heading:format(one.name) .. table.concat(lines),
    { mode = '0600', parents = true })
  if not fs.exists(one.folder .. '/local.env') then
    fs.write(one.folder .. '/local.env', LOCAL, { mode = '0600' })
  end
end

return settings
