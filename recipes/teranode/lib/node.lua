-- A node that runs, whatever runs it: what its folder says of it, its health pages, its state machine and its height.

local fs = require 'fs'
local hints = require 'hints'
local http = require 'http'
local json = require 'json'
local jsonrpc = require 'jsonrpc'
local process = require 'process'

local node = {}

--- @class teranode.Node what FOLDER/NAME/node.json says
--- @field name string
--- @field folder string its own
--- @field way 'processes'|'units'|'compose' the file of lib/ that runs it
--- @field network string
--- @field services string[] names, in the order of lib/services.lua
--- @field definitions? teranode.Service[] of these services; default: those of lib/services.lua
--- @field settings? table<string, string> node-wide settings from its teranode.Configuration
--- @field health table<string, string> by service: where its health page is, as http://127.0.0.1:8000
--- @field rpc? string URL
--- @field asset? string URL of the API and the dashboard
--- @field propagation? string URL to which wallets send transactions
--- @field processes? table<string, string[]> services by process; each has one of its own if absent
--- @field project? string the compose project of a node in containers
--- @field prefix? string the prefix of its compose services; empty for a single node
--- @field cli string[] the words before `getfsmstate`
--- @field run? fun(call: table): table instead of process.run, where teranode-cli runs elsewhere
--- @field call? fun(method: string, params: any[], options: table?): any instead of HTTP, for JSON-RPC

--- The user of JSON-RPC.
node.USER = 'teranode'

local RPC = [[
#!/bin/sh
# Calls JSON-RPC of the Teranode node %s: rpc getmininginfo, or rpc generate 10
method=${1:?a method} words=
shift
for word; do
  case $word in true | false | null) ;; '' | *[!0-9]*) word="\"$word\"" ;; esac
  words="$words${words:+,}$word"
done
printf 'user = "%s:%%s"\n' "$(cat '%s/rpc_password')" |
  curl --silent --show-error --config - --data "{\"id\":\"rpc\",\"method\":\"$method\",\"params\":[$words]}" %s
]]

--- Writes down what `status`, `logs`, `stop` and `clean` need, for the body of a step; and a script for JSON-RPC.
--- @param one teranode.Node
function node.write(one)
  fs.write(one.folder .. '/node.json', json.encode(one) .. '\n', { parents = true })
  if one.rpc then
    fs.write(one.folder .. '/rpc', RPC:format(one.name, node.USER, one.folder, one.rpc), { mode = '0755' })
  end
end

--- Returns where people, wallets and miners find a node: what a recipe that has started it puts out.
--- @param one teranode.Node
--- @return table<string, string>
function node.addresses(one)
  return {
    dashboard = one.asset, api = one.asset and one.asset .. '/api/v1', transactions = one.propagation, rpc = one.rpc,
    login = one.rpc and ('%s, with the password in %s/rpc_password'):format(node.USER, one.folder),
    next = 'runbook run recipes/teranode/status',
  }
end

--- Returns the nodes in a folder, for the body of a step.
--- @param folder string
--- @return teranode.Node[]
function node.all(folder)
  local found = {}
  for _, pattern in ipairs { '*/node.json', '*/*/node.json' } do -- several in one compose project lie a folder deeper
    for _, path in ipairs(fs.glob(pattern, { root = folder })) do
      found[#found + 1] = json.decode(fs.read(folder .. '/' .. path))
    end
  end
  return found
end

--- Returns the nodes that people mean. Where there is none the run ends, and says what to type.
--- @param folder string
--- @param name? string all if absent
--- @return teranode.Node[]
function node.find(folder, name)
  return step('find the nodes', function()
    local found, names = {}, {}
    for _, one in ipairs(fs.exists(folder) and node.all(folder) or {}) do
      names[#names + 1] = one.name
      if not name or one.name == name then
        found[#found + 1] = one
      end
    end
    if #names == 0 then
      fail {
        'no node was started from ' .. folder, final = true,
        hint = 'to start a node, run: runbook run recipes/teranode/binary. If your nodes are in another directory, add '
          .. '-p folder=DIR',
      }
    elseif #found == 0 then
      fail { ('there is no node "%s"'):format(name), hint = 'available: ' .. table.concat(names, ', '), final = true }
    end
    return found
  end)
end

--- Returns the names of a node's processes, in the order of its services.
--- @param one teranode.Node
--- @param service? string that of this one alone
--- @return string[]
function node.processes(one, service)
  local names, is_listed = {}, {}
  for _, its in ipairs(one.services) do
    local name = (not one.processes or one.processes[its]) and its or 'teranode'
    if (not service or its == service) and not is_listed[name] then
      names[#names + 1], is_listed[name] = name, true
    end
  end
  if #names == 0 then
    fail {
      ('%s has no service "%s"'):format(one.name, service), hint = 'available: ' .. table.concat(one.services, ', '),
      final = true,
    }
  end
  return names
end

--- Returns a password, 32 bytes in hex, for the body of a step. It is made once, and kept in the node's folder.
--- @param one teranode.Node
--- @param name? string of its file: 'rpc_password', that of JSON-RPC, if absent
--- @return string a secret
function node.password(one, name)
  local path = ('%s/%s'):format(one.folder, name or 'rpc_password')
  if not fs.exists(path) then
    process.sh {
      'umask 077; mkdir -p "${FILE%/*}"; od -An -v -tx1 -N32 /dev/urandom | tr -d " \\n" >"$FILE.new"\n'
        .. 'mv "$FILE.new" "$FILE"',
      env = { FILE = path }, idempotent = true, quiet = true,
    }
  end
  return secret(('%s of %s'):format(name or 'rpc_password', one.name), { file = path })
end

--- Calls a method of JSON-RPC, for the body of a step. The node answers three clients at most: call one after another.
--- @param one teranode.Node
--- @param method string
--- @param params? any[]
--- @param options? table reads, idempotent
--- @return any
function node.rpc(one, method, params, options)
  if one.call then
    return one.call(method, params or {}, options)
  end
  return jsonrpc.call {
    url = one.rpc, method = method, params = params or {}, basic = { user = node.USER, password = node.password(one) },
    reads = not options or options.reads, idempotent = options and options.idempotent, timeout = '20s',
  }
end

--- Returns the height and the hash of the newest block, for the body of a step; nil where no service tells it.
--- @param one teranode.Node
--- @return { blocks: integer, hash: string }?
function node.height(one)
  if one.rpc then -- getblockchaininfo and getbestblockhash are cached for ten seconds
    local blocks = node.rpc(one, 'getmininginfo').blocks
    return { blocks = blocks, hash = node.rpc(one, 'getblockhash', { blocks }) }
  elseif one.asset then
    local best = http.get(one.asset .. '/api/v1/bestblockheader/json', { decode = 'json' }).value
    return { blocks = best.height, hash = best.hash }
  end
end

-- Connected Teranode peers send their status every ten seconds.
local LONGEST_SILENCE = 60

--- getpeerinfo also lists the Teranode peers that are gone, and those from the cache file of an earlier start.
local function is_connected(peer, at)
  if not peer.peerid then -- a peer of the legacy service
    return true
  elseif peer.lastsend then
    return at - peer.lastsend <= LONGEST_SILENCE
  end
  return (peer.addr or ''):find '^/' ~= nil -- version 0.11 lists only connected peers, by multiaddress
end

--- Returns the number of connected peers and their greatest height; zeros without rpc. Call it inside a step.
--- @param one teranode.Node
--- @param at? number the current time, or the start of a wait (default: now)
--- @return integer count
--- @return integer best
function node.peers(one, at)
  local count, best = 0, 0
  at = at or now()
  for _, peer in ipairs((one.rpc or one.call) and node.rpc(one, 'getpeerinfo') or {}) do
    if is_connected(peer, at) then
      count, best = count + 1, math.max(best, peer.currentheight or 0, peer.startingheight or 0)
    end
  end
  return count, best
end

-- Without these settings, teranode-cli retries for 45 seconds if the node is down.
local NO_RETRIES = { blockchain_maxRetries = '0', grpc_max_retries = '1' }

--- Runs teranode-cli. For a local node, a timeout is returned as a failed command. For a miner, it is raised, and
--- the step is retried (lib/timeouts.lua).
--- @param options table reads or idempotent, for process.run; its words follow those of the node
local function cli(one, options)
  local call = { check = false, quiet = true, timeout = '20s', reads = options.reads, idempotent = options.idempotent }
  for _, words in ipairs { one.cli, options } do
    for _, word in ipairs(words) do
      call[#call + 1] = word
    end
  end
  if one.run then
    return one.run(call)
  end
  if options.reads then
    call.env = NO_RETRIES
  end
  local finished, result = pcall(process.run, call)
  if finished then
    return result
  elseif result.code ~= 'RB0613' then
    error(result, 0)
  end
  return { code = 1, stdout = '', stderr = 'no response within ' .. call.timeout }
end

--- Returns the state of the node's state machine, for the body of a step; nil while it does not answer.
--- @param one teranode.Node
--- @return string? 'IDLE', 'RUNNING', 'LEGACYSYNCING', 'CATCHINGBLOCKS'
function node.state(one)
  return cli(one, { 'getfsmstate', reads = true }).stdout:match 'state: *(%u+)'
end

-- How a node leaves IDLE on a public network differs by version: until 0.15 by the first; newer ones refuse the last
-- while they are far behind. A refusal changes nothing.
local TARGETS = { 'legacysyncing', 'catchingblocks', 'running' }

--- Has the state machine leave IDLE, for the body of a step. Where it has left already it stays as it is. On regtest it
--- has to be RUNNING, since nobody has blocks that it could catch up with.
--- @param one teranode.Node
--- @return string its state
function node.leave_idle(one)
  local is_regtest, state, said = one.network == 'regtest', node.state(one), ''
  for _, target in ipairs(is_regtest and { 'running' } or TARGETS) do
    if state == 'RUNNING' or not is_regtest and state and state ~= 'IDLE' then
      return state
    end
    local answer = cli(one, { 'setfsmstate', '--fsmstate', target, idempotent = true })
    said, state = answer.stderr .. answer.stdout, node.state(one)
  end
  if not state or state == 'IDLE' then
    fail {
      ('the state machine of %s did not leave IDLE: %s'):format(one.name, said:match '([^\n]+)\n*$' or 'no output'),
      hint = ('check the log with: %s; then runbook resume %s'):format(hints.blockchain_log(one), run_id()),
    }
  end
  return state
end

--- Moves the state machine to IDLE before a stop, if the node responds and allows it. Call it inside a step.
--- @param one teranode.Node
function node.rest(one)
  local state = node.state(one)
  if not state or state == 'IDLE' then
    return
  end
  if cli(one, { 'setfsmstate', '--fsmstate', 'idle', idempotent = true }).code ~= 0 then
    log(('%s did not go from %s to IDLE; stopping it anyway'):format(one.name, state))
  end
end

--- Gathers what a health page finds unwell: the innermost, with their reasons.
local function gather(page, reasons)
  local is_inner = false
  for _, part in ipairs(page.services or page.dependencies or {}) do
    is_inner = gather(part, reasons) or is_inner
  end
  if not is_inner and page.resource and tostring(page.status) ~= '200' then
    local reason = page.error ~= '<nil>' and page.error or page.message
    reasons[#reasons + 1] = ('%s: %s'):format(page.resource, reason or 'status ' .. tostring(page.status))
    is_inner = true
  end
  return is_inner
end

local function excerpt(text)
  return (text:gsub('%s+', ' '):sub(1, 300))
end

--- Returns whether the body of a health page reports readiness, and if not, the reason.
local function read_body(text, flag)
  local is_json, page = pcall(json.decode, text)
  if not is_json or type(page) ~= 'table' then -- Teranode does not escape quotes in its error messages
    return text:find '"status": *"200"' ~= nil and not text:find '"status": *"503"', excerpt(text)
  end
  for _, part in ipairs(flag and page.services or {}) do
    if tostring(part.service):lower() == flag then
      page = part
    end
  end
  if tostring(page.status) == '200' then
    return true, ''
  end
  local reasons = {}
  gather(page, reasons)
  return false, reasons[1] and table.concat(reasons, ', ') or 'status ' .. tostring(page.status)
end

--- Interprets a health page. Teranode 0.11 responds with HTTP status 200 even if it is not ready, so both the HTTP
--- status and the body must report readiness.
--- @param text string the body; '' if there was no response
--- @param flag? string selects one service's part of the page, if several share a process
--- @param failure? string how the request failed, such as 'HTTP status 503'
--- @return boolean is_ready
--- @return string reason why it is not ready
function node.read_health(text, flag, failure)
  if text == '' then
    return false, failure or 'its health page does not answer'
  end
  local is_ready, reason = read_body(text, flag)
  if is_ready and failure then
    local is_process_ready, cause = read_body(text)
    if is_process_ready then
      return false, failure
    end
    return false, ('%s for its process: %s'):format(failure, cause)
  end
  return is_ready, reason
end

--- Requests a health page. Call it inside a step.
--- @param one teranode.Node
--- @param service string
--- @return string body '' if there was no response
--- @return string? failure set if the HTTP status is not 200
function node.health_page(one, service)
  local responded, response = pcall(http.get, one.health[service] .. '/health/readiness', {
    expect = { 200, 503 }, decode = 'text', timeout = '10s',
  })
  local body, status = '', (response.detail or {}).status
  if responded then
    body, status = response.value or response.base64 or response.body or '', response.status
  end
  if status and status ~= 200 then
    return body, 'HTTP status ' .. status
  end
  return body
end

--- Asks a health page, for the body of a step.
--- @param one teranode.Node
--- @param service string
--- @return boolean is_ready
--- @return string why it is not
function node.health(one, service)
  local body, failure = node.health_page(one, service)
  return node.read_health(body, nil, failure)
end

--- Waits until each of a list has been as it should be once, one after another.
--- @param list any[]
--- @param title string of the step
--- @param times { timeout: string, every: string }
--- @param look fun(one: any): boolean, string whether it is, and why not
function node.wait_for(list, title, times, look)
  local reason, next_one = 'not checked yet', 1
  wait_until(title, {
    timeout = times.timeout,
    every = times.every,
    why = function()
      return reason
    end,
  }, function()
    while list[next_one] do
      local is_there, why = look(list[next_one])
      if not is_there then
        reason = why
        return false
      end
      next_one = next_one + 1
    end
    return true
  end)
end

return node
