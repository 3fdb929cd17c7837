-- What everybody sees of CoopHive beside the solver: the web application and the faucet, in docker on a host of their
-- own.

local eth = require 'eth'
local fs = require 'fs'
local hosts = require 'hosts'
local process = require 'process'
local proxy = require 'proxy'

local public = {}

local COMPOSE_FILE = 'docker-compose.runbook.yaml'

--- Over the checkout's own file, which says what is right on a developer's machine alone.
local COMPOSE = [[
services:
  api: { environment: { WEB3_RPC_URL: "%s", WEB3_CHAIN_ID: "%d" } }
  postgres: { ports: !reset [] }
  gradio: { ports: !reset [], entrypoint: uvicorn main:app --host 0.0.0.0 --port 7860 }
  frontend: { ports: !reset [], volumes: !reset [] }
  faucet:
    build: ../eth-faucet
    restart: always
    ports: [ "8085:8080" ]
    command: [ --faucet.amount=%d, --faucet.tokenamount=100, --faucet.minutes=1440, --proxycount=1 ]
    environment: { WEB3_PROVIDER: "%s", PRIVATE_KEY: "${FAUCET_PRIVATE_KEY}", TOKEN_ADDRESS: "%s" }
]]

--- The Keycloak token that is committed in the checkout. It is public, so it is replaced.
local KNOWN_TOKEN = '5ca0fc03-d625-456e-bca7-8e732309165f'

--- Passwords that are made once, beside the keys.
local function passwords(folder)
  local made = {}
  for _, name in ipairs { 'postgres', 'keycloak', 'token' } do
    local what = name == 'token' and 'keycloak token' or name .. ' password'
    local path = ('%s/%s.password'):format(folder, name)
    step('generate the ' .. what, { on_replay = 'repeat' }, function()
      if not fs.exists(path) then
        eth.random_key { path = path }
      end
    end)
    made[name] = secret(name .. ' password', { file = path })
  end
  return made
end

--- Brings what git has of a checkout to a host, as it is now.
local function bring_sources(host, from, to)
  step(('bring %s to %s'):format(from:match '([^/]+)/?$', host.name), { timeout = '20m' }, function()
    local folder = fs.temp()
    process.sh {
      'git -C "$FROM" ls-files -z | tar -C "$FROM" --null -T - -c | tar -C "$TO" -x',
      env = { FROM = from, TO = folder }, idempotent = true,
    }
    -- Beside the old ones, which stay until all are there; over them, a file that was renamed would be there twice.
    host:run { 'rm', '-rf', to .. '.new', idempotent = true }
    host:copy_to(folder, to .. '.new')
    fs.remove(folder, { recursive = true }) -- else each run would keep a copy
    host:run { 'sh', '-c', '[ ! -e "$0.new" ] || { rm -rf "$0"; mv "$0.new" "$0"; }', to, idempotent = true }
  end)
end

--- Brings up both, and waits until they answer.
--- @param host ssh.Host
--- @param p table parameters coophive, eth_faucet, app_folder, keys, url, ws_url, rpc_url, saas_url, faucet_ether
--- @param people table of accounts.lua
--- @param known table of deployment.remember
function public.up(host, p, people, known)
  local made, folder = passwords(p.keys), p.app_folder .. '/saas'
  local settings = table.concat({
    'SERVER_URL=' .. p.saas_url, 'KEYCLOAK_FRONTEND_URL=' .. p.saas_url .. '/auth/', 'SOLVER_URL=' .. p.url,
    'WEB3_PRIVATE_KEY=' .. people.job_creator.key, 'FAUCET_PRIVATE_KEY=' .. people.faucet.key,
    'WEB3_CONTROLLER_ADDRESS=' .. known.contracts.CoopHiveController, 'SERVICE_SOLVER=' .. people.solver.address,
    'SERVICE_MEDIATORS=' .. people.mediator.address, 'POSTGRES_ADMIN_PASSWORD=' .. made.postgres,
    'KEYCLOAK_ADMIN_PASSWORD=' .. made.keycloak, 'KEYCLOAK_TOKEN=' .. made.token, 'FRONTEND_TARGET=deploy-frontend',
    'FRONTEND_ENTRYPOINT=', 'FRONTEND_INTERNAL_PORT=80',
  }, '\n') .. '\n'
  bring_sources(host, p.coophive, folder)
  bring_sources(host, p.eth_faucet, p.app_folder .. '/eth-faucet')
  step('start the web application and the faucet', { timeout = '1h' }, function()
    local realm = fs.read(p.coophive .. '/realm.json'):gsub(KNOWN_TOKEN:gsub('%-', '%%-'), made.token)
    host:run { 'chmod', '700', folder, idempotent = true }
    host:write { folder .. '/realm.json', realm, mode = '0644' } -- for Keycloak's user in its container
    host:write { folder .. '/.env', settings, mode = '0600' }
    host:write {
      folder .. '/' .. COMPOSE_FILE,
      COMPOSE:format(p.ws_url, p.chain_id, p.faucet_ether, p.rpc_url, known.contracts.CoopHiveToken),
      mode = '0600', -- the URLs may contain an API key
    }
    host:run {
      'docker', 'compose', '--project-name', 'coopsaas', '--project-directory', folder, '--file',
      folder .. '/docker-compose.yaml', '--file', folder .. '/' .. COMPOSE_FILE, 'up', '--detach', '--build',
      idempotent = true,
    }
  end)
  local look = 'docker compose --project-name coopsaas logs %s (on the host ' .. host.name .. ')'
  proxy.wait('wait for the web application', p.saas_url .. '/api/v1/modules', '5m',
    'the API may start later than the web page. For details, run: ' .. look:format 'api')
  wait_until('wait for the faucet', {
    timeout = '1m',
    every = '2s',
    why = function()
      return 'the faucet exits if it cannot reach the chain. For details, run: ' .. look:format 'faucet'
    end,
  }, function()
    return hosts.ask(host, 8085, '/api/info'):find('"account"', 1, true)
  end)
end

return public
