-- Starts or stops the local web application in docker, at http://localhost, for submitting jobs from a browser.
--
--   runbook run recipes/coophive/saas
--   runbook run recipes/coophive/saas -p action=stop

local accounts = require 'accounts'
local compose = require 'compose'
local deployment = require 'deployment'
local docker_daemon = require 'docker_daemon'
local fs = require 'fs'
local http = require 'http'
local node = require 'node'
local parameters = require 'parameters'

local p = recipe {
  name = 'coophive/saas', summary = 'Start or stop the web application',
  params = parameters.of({ 'coophive' }, { action = param.enum { 'start', 'stop', default = 'start' } }),
  needs = { compose = '*' }, lock = 'coophive',
}

local COMPOSE_FILE = 'docker-compose.runbook.yaml'
-- Earlier releases left this file in the checkout. Its name is reserved for a project's configuration.
local OLD_COMPOSE_FILE = 'runbook.yaml'

--- Which chain it is, and where containers reach it: the checkout's file says that for one machine alone.
local COMPOSE = [[
services:
  api: { environment: { WEB3_RPC_URL: "%s", WEB3_CHAIN_ID: "%d" } }
]]

if p.action == 'stop' then
  local project = compose.project { 'coopsaas', folder = p.coophive, files = { 'docker-compose.yaml' } }
  step('stop the web application', function()
    project:down()
  end)
  return
end

local people = accounts.of_env(p.coophive .. '/.env')
local known = deployment.known()
local address = step('find the Docker bridge address', function()
  docker_daemon.check()
  return node.bridge_address()
end)
step('write the compose override', function()
  local url = known.ws_url:gsub('//[^:/]+', '//' .. address)
  fs.write(p.coophive .. '/' .. COMPOSE_FILE, COMPOSE:format(url, known.chain_id))
  local old = p.coophive .. '/' .. OLD_COMPOSE_FILE
  if fs.exists(old) and fs.read(old):find '^services:\n  api: { environment: { WEB3_RPC_URL: [^\n]* } }\n$' then
    fs.remove(old)
  end
end)
local project = compose.project {
  'coopsaas', folder = p.coophive, files = { 'docker-compose.yaml', COMPOSE_FILE }, env = {
    SERVICE_MEDIATORS = people.mediator.address, SERVICE_SOLVER = people.solver.address,
    SOLVER_URL = ('http://%s:8080'):format(address), WEB3_CONTROLLER_ADDRESS = known.contracts.CoopHiveController,
    WEB3_PRIVATE_KEY = people.job_creator.key,
  },
}
step('start the web application', { timeout = '30m' }, function()
  project:up { build = true }
end)
wait_until('wait for the web application API', { -- its page does so before
  timeout = '5m',
  every = '5s',
  why = function()
    return 'the API works only if containers can reach the solver. For details, run: docker compose --project-name '
      .. 'coopsaas logs api'
  end,
}, function()
  return (pcall(http.get, 'http://127.0.0.1/api/v1/modules')) -- or the reason above would not be said
end)
output { page = 'http://localhost' }
