-- Stops the local stack, and verifies the result. The project's state lists only what this project has started, while
-- the ports and the checkout are shared with every other project on the machine.

local http = require 'http'
local jsonrpc = require 'jsonrpc'
local node = require 'node'
local programs = require 'programs'
local running = require 'running'
local state = require 'state'

local teardown = {}

local CHAIN = 'http://127.0.0.1:8545'
local SOLVER = 'http://127.0.0.1:8080'

-- A closed port, an error status, a dropped connection, and a response that is not JSON-RPC.
local NOT_THE_SERVER = { RB0701 = true, RB0704 = true, RB0706 = true, RB0712 = true }

--- Stops what this project has started, including the client of an unfinished job.
function teardown.stop()
  local names = { 'faucet', node.NAME }
  for _, name in ipairs(programs.NAMES) do
    table.insert(names, 1, name)
  end
  each('stop', { 'job', unpack(names) }, { on_replay = 'repeat' }, running.stop)
end

local function is_chain(url)
  return jsonrpc.call { url = url, method = 'web3_clientVersion', reads = true, timeout = '10s' } ~= nil
end

local function is_solver(url)
  local response = http.get { url = url .. '/api/v1/resource_offers?active=true', timeout = '10s' }
  local body = response.base64 and '' or response.body or ''
  return body:find '^%[' ~= nil or body:find '^null' ~= nil
end

--- Describes a server that may still be running. Returns nil if the port is closed, or has an unrelated program.
--- @param name string
--- @param url string
--- @param is_server fun(url: string): boolean
--- @return string?
local function describe(name, url, is_server)
  local responds, result = pcall(is_server, url)
  if responds then
    return result and ('a %s that this project did not start still responds at %s'):format(name, url) or nil
  end
  local problem = result --[[@as Error]]
  if NOT_THE_SERVER[problem.code] then
    return nil
  end
  return ('cannot check whether a %s still runs at %s: %s'):format(name, url, problem.message)
end

--- Returns a final failure if a chain or a solver still responds. Call it inside a step, after teardown.stop.
--- @param rpc_url? string the chain to check if this project has not booted one
--- @return { [1]: string, hint: string, exit: integer, final: boolean }? the argument of `fail`
function teardown.failure(rpc_url)
  local booted, deployed = node.parameters() or {}, state.get 'coophive/contracts/geth' or {}
  local found = {}
  if booted.node == 'running' then
    log 'the chain is left as it is, because it was booted with node=running'
  else
    found[1] = describe('chain', booted.rpc_url or deployed.rpc_url or rpc_url or CHAIN, is_chain)
  end
  found[#found + 1] = describe('solver', SOLVER, is_solver)
  if #found == 0 then
    return nil
  end
  return {
    table.concat(found, '; '), exit = 12, final = true,
    hint = 'run this recipe in the directory where you ran boot and services. If you started the program yourself, '
      .. 'stop it first (to find it, run: ss -ltnp)',
  }
end

return teardown
