-- The secrets of a node, so that they stay out of what is shown to others. A shell reads them: Lua and the journal see
-- none.

local process = require 'process'

local secrets = {}

-- Settings that everybody may read. All others are taken for secrets, and so is each value with a login in a URL.
local HARMLESS = table.concat({
  '^(SETTINGS_CONTEXT', 'network', 'clientName', 'listen_mode', 'logLevel', 'DATADIR', 'dataFolder', 'rpc_user',
  'KAFKA_(SCHEMA|HOSTS|PARTITIONS_.*|REPLICATION_FACTOR|BLOCKS.*|INVALID_.*|LEGACY_INV|REJECTEDTX|SUBTREES|TXMETA)',
  'KAFKA_VALIDATORTXS', 'block(maxsize|MinedCacheMaxMB)', 'excessiveblocksize', 'minminingtxfee', 'txMetaCacheMaxMB',
  'coinbase_arbitrary_text', 'p2p_(peer_id|static_peers|dht_mode|port|allow_.*|share_.*|bootstrap.*|listen_.*)',
  '[A-Za-z_0-9]*(_PORT|Address|Addresses|ListenAddress|_url|_address))$',
}, '|')

-- Reads settings.env and local.env. `show` prints them without secrets, `secrets` prints these: each value, its parts,
-- and the password of a URL, also as it is meant; `short` prints the names of those that are too short to be found.
local READ = [==[
cat "$NODE/settings.env" "$NODE/local.env" | awk -v harmless="$HARMLESS" -v what="$WHAT" '
function decoded(text,   at, found) {
  while ((at = match(text, /%[0-9A-Fa-f][0-9A-Fa-f]/))) {
    found = found substr(text, 1, at - 1) sprintf("%c", number(substr(text, at + 1, 2)))
    text = substr(text, at + 3)
  }
  return found text
}
function number(hex) {
  hex = toupper(hex)
  return 16 * (index("0123456789ABCDEF", substr(hex, 1, 1)) - 1) + index("0123456789ABCDEF", substr(hex, 2, 1)) - 1
}
function tell(text) { if (length(text) >= 6) print text }
/^[A-Za-z_][A-Za-z_0-9.]*=/ {
  key = substr($0, 1, index($0, "=") - 1)
  value = substr($0, index($0, "=") + 1)
  if (value ~ /^\047.*\047$/ || value ~ /^".*"$/) value = substr(value, 2, length(value) - 2)
  has_login = match(value, /:\/\/[^\/]*@/)
  login = substr(value, RSTART + 3, RLENGTH - 4)
  is_secret = (has_login || key !~ harmless) && value !~ /^(true|false|[0-9.]*)$/
  if (what == "show") {
    scheme = value ~ /^[a-z]+:\/\// ? substr(value, 1, index(value, "/") + 1) : ""
    print key "=" (is_secret ? scheme "(left out)" : value)
  } else if (is_secret && what == "short") {
    if (length(has_login ? substr(login, index(login, ":") + 1) : value) < 6) print key
  } else if (is_secret) {
    tell(value)
    if (has_login) { tell(substr(login, index(login, ":") + 1)); tell(decoded(substr(login, index(login, ":") + 1))) }
    else { count = split(value, parts, /[|, ]+/); for (i = 1; i <= count; i++) tell(parts[i]) }
  }
}'
]==]

local function read(one, what, options)
  options[1] = READ
  options.env, options.reads, options.quiet = { NODE = one.folder, HARMLESS = HARMLESS, WHAT = what }, true, true
  options.decode = 'lines'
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
