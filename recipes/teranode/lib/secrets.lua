-- Finds the secrets among a node's settings, and removes them from text that is shown to others.

local process = require 'process'

local secrets = {}

-- Settings that everybody may read. All others are taken for secrets, and so is each value with a login in a URL.
local HARMLESS = table.concat({
  '^(SETTINGS_CONTEXT', 'network', 'clientName', 'listen_mode', 'logLevel', 'DATADIR', 'dataFolder', 'rpc_user',
  'LD_LIBRARY_PATH',
  'KAFKA_(SCHEMA|HOSTS|PARTITIONS_.*|REPLICATION_FACTOR|BLOCKS.*|INVALID_.*|LEGACY_INV|REJECTEDTX|SUBTREES|TXMETA)',
  'KAFKA_VALIDATORTXS', 'block(maxsize|MinedCacheMaxMB)', 'excessiveblocksize', 'minminingtxfee', 'txMetaCacheMaxMB',
  'coinbase_arbitrary_text', 'p2p_(peer_id|static_peers|dht_mode|port|allow_.*|share_.*|bootstrap.*|listen_.*)',
  'p2p_advertise_addresses', '[A-Za-z_0-9]*(_PORT|Address|Addresses|ListenAddress|_url|_address))$',
}, '|')

local READ = [[
{ sed "$EDIT" "$NODE/settings.env"; [ ! -e "$NODE/local.env" ] || cat "$NODE/local.env"; } |
  awk -v harmless="$HARMLESS" -v what="$WHAT" -f "$PROGRAM"]]

--- Runs templates/find_secrets.awk on a node's settings, and returns its lines. That file describes `what`.
--- `edit` is a sed script for the generated settings.
local function read(one, what, options, edit)
  local harmless = HARMLESS
  for key in pairs(one.settings or {}) do -- an overrides file cannot contain credentials
    harmless = ('%s|^%s$'):format(harmless, key)
  end
  options[1] = READ
  options.env = {
    NODE = one.folder, HARMLESS = harmless, WHAT = what, PROGRAM = recipe_file 'templates/find_secrets.awk',
    EDIT = edit or '',
  }
  options.reads, options.quiet, options.decode = true, true, 'lines'
  return process.sh(options).value
end

--- Has runbook mask the secrets of a node in all that programs say from now on, for the body of a step.
--- @param one teranode.Node
function secrets.mask(one)
  local short = read(one, 'short', {})
  if #short > 0 then
    fail {
      ('%s of %s is shorter than 6 characters, so it cannot be redacted from the logs')
        :format(table.concat(short, ', '), one.name),
      hint = 'set a longer value in local.env; then runbook resume', exit = 40,
    }
  end
  read(one, 'secrets', { keep = { '' } })
end

--- Returns the values to redact from a node's log, longest first. Unlike `mask`, it does not store them with the run.
--- Call it inside a step, and never return them from it.
--- @param one teranode.Node
--- @return string[]
function secrets.values(one)
  local values = read(one, 'secrets', {}, '/^miner_wallet_private_keys=/d') -- redacted by name; see lib/node_log.lua
  table.sort(values, function(a, b)
    return #a > #b
  end)
  return values
end

--- Returns the settings of a node without its secrets, for the body of a step.
--- @param one teranode.Node
--- @return string
function secrets.settings(one)
  return table.concat(read(one, 'show', {}), '\n')
end

--- Whether a name is that of a secret.
local function is_telling(key)
  for _, word in ipairs { 'pass', 'secret', 'private', 'token', 'api_?key', '^pk%d', 'shared_key' } do
    if key:lower():find(word) then
      return true
    end
  end
  return false
end

--- Returns a text without what is masked, and without what looks like a secret that no setting of ours has: the program
--- writes all its settings into its log when it starts, as KEY[context]=VALUE.
--- @param text string
--- @return string
function secrets.clean(text)
  local cleaned = (text:gsub('rbsecret%-%x+', '(left out)'):gsub('://[^/%s@]*@', '://(left out)@'))
  cleaned = cleaned:gsub('([%w_]+)(%[?[%w_.]*%]?=)([^\n]+)', function(key, sign)
    return is_telling(key) and key .. sign .. '(left out)' or nil
  end)
  return (cleaned:gsub('([%w_]+)("?: *"?)([^"%s,]+)', function(key, sign)
    return is_telling(key) and key .. sign .. '(left out)' or nil
  end))
end

return secrets
