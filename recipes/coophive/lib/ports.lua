-- Finds other programs on the stack's ports. Such a program would pass the readiness check of the one being started.

local http = require 'http'
local service = require 'service'

local ports = {}

--- @param port integer|string
--- @return boolean
local function is_in_use(port)
  local responds, result = pcall(http.get, { url = ('http://127.0.0.1:%s/'):format(port), timeout = '5s' })
  if responds then
    return true
  end
  local code = (result --[[@as Error]]).code
  if not code:find '^RB070[1-6]' then
    error(result, 0)
  end
  return code ~= 'RB0701' -- the other five follow a successful connection
end

--- Whether an earlier attempt of the step has started the program.
--- @param name string
--- @return boolean
local function is_started(name)
  local is_known, status = pcall(service.status, name)
  if not is_known and (status --[[@as Error]]).code ~= 'RB0904' then
    error(status, 0)
  end
  return is_known and status.supervised
end

--- Fails if another program uses the port of a readiness check. Call it inside the step that starts the program.
--- Errors: RB1212, exit 12
--- @param program { name: string, ready: { port: integer?, http: string? }? } the options of service.start
function ports.check_free(program)
  local ready = program.ready or {}
  local port = ready.port or (ready.http or ''):match ':(%d+)/'
  if not port or is_started(program.name) or not is_in_use(port) then
    return
  end
  local failure = {
    ('%s needs port %s, which is used by a program that this project did not start'):format(program.name, port),
    hint = ('if you started the stack in another directory, run: runbook cancel @last, and work there. Otherwise stop '
      .. 'that program (to find it, run: ss -ltnp sport = :%s), then runbook resume'):format(port),
    exit = 12,
  }
  if program.name == 'chain' then
    failure.hint = failure.hint .. '. To use it as the chain, run: runbook resume -p node=running'
  end
  fail(failure)
end

return ports
