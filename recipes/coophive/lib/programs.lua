-- The programs of CoopHive: what each is told, and when it works. `services` starts them here, `production` as units.

local process = require 'process'

local programs = {}

--- In the order in which they are started.
programs.NAMES = { 'solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider' }

--- Where they keep jobs and their results on this machine.
programs.FOLDER = '/tmp/coophive'

--- Builds bin/coophive in a checkout, for the body of a step. The state of git is not in it: the same sources are the
--- same program, and nothing is started anew.
--- @param coophive string the checkout
function programs.build(coophive)
  process.run { 'mkdir', '-p', 'bin', cwd = coophive, idempotent = true }
  process.run {
    'go', 'build', '-buildvcs=false', '-o', 'bin/coophive', '.', cwd = coophive, env = { CGO_ENABLED = '0' },
    idempotent = true,
  }
end

--- Where a program of this machine is, and its hash, for the body of a step; nil where there is none.
--- @param program string a path, or a name on PATH
--- @return { path: string, hash: string }?
function programs.version(program)
  local found = process.run {
    'sh', '-c', 'sha256sum "$(readlink -f "$(command -v "$0")")"', program, reads = true, check = false, quiet = true,
  }
  local hash, path = found.text:match '^(%x+) [ *](.*)$'
  return hash and { path = path, hash = hash }
end

--- Whether there is a bacalhau, for the body of a step.
--- Errors: RB1212, exit 40: it is another one than CoopHive knows
--- @param program string a path, or a name on PATH
function programs.has_bacalhau(program)
  local said = process.run { 'sh', '-c', '"$0" version --client', program, reads = true, check = false }
  local is_fork = said.stdout:find('v0.0.0-xxxxxxx', 1, true) -- the build script of CoopHive's fork sets no version
  if said.code ~= 127 and not is_fork and not said.stdout:find('v1.0.3', 1, true) then
    fail {
      'CoopHive needs bacalhau 1.0.3, but the installed one reports: '
        .. (said.text ~= '' and said.text or said.stderr),
      hint = 'put that version first on PATH; then runbook resume', exit = 40,
    }
  end
  return said.code ~= 127
end

--- @param p table people, controller, genesis, ws_url, chain_id, solver_url, port (of the solver), gpu, folder
--- @return table by name { arguments, env, port, ready }: `ready` is the option of service.start, or 'steady' for a
---   program that does not report that it is ready
function programs.of(p)
  local function told(account, more)
    local env = {
      DATA_DIR = p.folder .. '/data',
      LOG_LEVEL = 'info',
      SERVICE_MEDIATORS = p.people.mediator.address,
      SERVICE_SOLVER = p.people.solver.address, -- the account: there is no solver contract
      WEB3_CHAIN_ID = tostring(p.chain_id),
      WEB3_CONTROLLER_ADDRESS = p.controller, -- without this and the URL they would use somebody else's chain
      WEB3_GENESIS = p.genesis, -- nobody reads it: on a new chain of the same id all programs have to begin anew
      WEB3_PRIVATE_KEY = p.people[account].key,
      WEB3_RPC_URL = p.ws_url,
    }
    for name, value in pairs(more or {}) do
      env[name] = value
    end
    return env
  end
  return {
    -- It listens once it is registered on the chain.
    solver = {
      arguments = { 'solver' },
      env = told('solver', {
        OFFER_GPU = p.gpu and '1' or nil, -- it does not read this: it has to begin anew, or it keeps the old offer
        SERVER_PORT = tostring(p.port),
        SERVER_URL = p.solver_url,
      }),
      port = p.port,
      ready = { http = ('http://127.0.0.1:%d/api/v1/deals'):format(p.port), timeout = '1m' },
    },
    mediator = { arguments = { 'mediator' }, env = told 'mediator', ready = 'steady' },
    -- With the solver's key: the contract takes jobs from that account alone.
    ['job-creator'] = { arguments = { 'jobcreator' }, env = told 'solver', ready = 'steady' },
    bacalhau = {
      arguments = {
        'serve', '--host', '127.0.0.1', -- else whoever reaches the machine has it run containers, and pays nothing
        '--node-type', 'compute,requester', '--peer', 'none', '--private-internal-ipfs=false',
        '--job-selection-accept-networked',
      },
      env = { BACALHAU_SERVE_IPFS_PATH = p.folder .. '/ipfs' },
      port = 1234,
      ready = { port = true, timeout = '1m' },
    },
    ['resource-provider'] = {
      arguments = { 'resource-provider' },
      env = told('resource_provider', { OFFER_GPU = p.gpu and '1' or '0' }),
      ready = 'steady',
    },
  }
end

return programs
