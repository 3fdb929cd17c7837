-- How nodes know each other: each has a key, and its id follows from the public half of that.

local crypto = require 'crypto'
local process = require 'process'

local peers = {}

--- For scripts: new_key prints a new key as the program reads it, the private half and then the public one, 64 bytes in
--- hex.
peers.NEW_KEY = [[
hex() { od -An -v -tx1 | tr -d ' \n'; }
half() { printf '%s\n' "$key" | openssl pkey -outform DER "$@" | tail -c 32 | hex; }
new_key() { key=$(openssl genpkey -algorithm ed25519) && half && half -pubout; }
]]

local KEY = peers.NEW_KEY .. [[
umask 077
if [ ! -s "$FILE" ]; then
  mkdir -p "${FILE%/*}"
  new_key >"$FILE.new"
  mv "$FILE.new" "$FILE"
fi
tail -c 64 "$FILE"
]]

--- Returns the id that others know a node by.
--- @param public string the public half of its key (ed25519), in hex
--- @return string "12D3KooW…"
function peers.id(public)
  return crypto.base58_encode('002408011220' .. public)
end

--- Returns the key of a node, for the body of a step. It is made once, and kept in a file for its owner alone.
--- @param name string of the node
--- @param file string
--- @return { private: string, id: string } the private half is a secret
function peers.key(name, file)
  local public = process.sh({ KEY, env = { FILE = file }, idempotent = true, quiet = true }).text
  return { private = secret('peer key of ' .. name, { file = file }), id = peers.id(public) }
end

--- Returns the settings that connect a node to the other nodes of its private network.
--- @param key { private: string?, id: string } the node's key
--- @param members { host: string, port: integer, id: string }[] all nodes, including this one
--- @return table<string, string>
function peers.settings(key, members)
  local values = { p2p_private_key = key.private, p2p_peer_id = key.id, p2p_allow_private_ips = 'true' }
  local others = {}
  for _, member in ipairs(members) do
    local kind = member.host:find '^[%d.]+$' and 'ip4' or 'dns4'
    local address = ('/%s/%s/tcp/%d'):format(kind, member.host, member.port)
    if member.id == key.id then
      values.p2p_advertise_addresses = address -- without it, the node listens on a random port
    else
      others[#others + 1] = address .. '/p2p/' .. member.id
    end
  end
  if #others > 0 then -- an empty list would select public IPFS servers
    values.p2p_static_peers = table.concat(others, ' | ')
    values.p2p_bootstrap_peers = values.p2p_static_peers -- some versions ignore the static peers
  end
  return values
end

--- Introduces nodes to each other, for the body of a step: each gets the settings by which it finds the others.
--- @param nodes teranode.Node[]
--- @param values table<string, string>[] settings of each, which get more
--- @param place_of fun(index: integer): string, integer the host and the port where the others find a node
function peers.introduce(nodes, values, place_of)
  local keys, members = {}, {}
  for index, one in ipairs(nodes) do
    local host, port = place_of(index)
    keys[index] = peers.key(one.name, one.folder .. '/p2p_key')
    members[index] = { host = host, port = port, id = keys[index].id }
  end
  for index, own in ipairs(keys) do
    for key, value in pairs(peers.settings(own, members)) do
      values[index][key] = value
    end
  end
end

return peers
