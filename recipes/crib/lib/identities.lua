-- Keeps a resumed run from paying or authorizing lost keys. A node creates new keys when its database is replaced,
-- which its peer ID shows.

local nodes = require 'nodes'

local identities = {}

local RESTART_HINT = 'run "runbook cancel @last", and start again without fresh_contracts, which keeps the contracts. '
  .. 'If you run the numbered recipes, begin with crib/01_deploy_contracts'

--- @type table<string, table> the nodes by peer ID
local recorded = {}

--- Notes a peer ID that an earlier session has recorded.
--- @param node table an entry of nodes.of
--- @param peer_id string
function identities.expect(node, peer_id)
  recorded[peer_id] = node
end

--- @param node table
--- @param peer_id string
--- @return boolean
local function has_peer_id(node, peer_id)
  for _, key in ipairs(nodes.api(node):p2p_keys { timeout = '10s' }) do
    if key.peer_id == peer_id then
      return true
    end
  end
  return false
end

--- @param node table
--- @param peer_id string
local function verify_node(node, peer_id)
  local is_read, result = pcall(has_peer_id, node, peer_id)
  if not is_read then -- an outage of one node does not hold up the work for the others
    local problem = result --[[@as table]]
    log(('cannot check that %s still has the keys that this run has read: %s'):format(node.name, problem.message))
  elseif not result then
    fail { -- the error of a loop repeats the message, but not the hint
      ('%s no longer has the keys that this run has read (peer ID %s). If its database was replaced, cancel the run '
        .. 'and start again'):format(node.name, peer_id),
      hint = RESTART_HINT,
      exit = 12,
    }
  end
end

--- Fails if a node has lost its recorded keys. Call it in each step that acts on keys. A check outside these steps
--- would also stop a parent recipe that has since replaced the nodes on purpose.
--- @param only? table checks only this node and the bootstrap nodes, whose keys its jobs contain
function identities.verify(only)
  for peer_id, node in pairs(recorded) do
    if not only or node.name == only.name or node.bootstrap then
      verify_node(node, peer_id)
    end
  end
end

return identities
