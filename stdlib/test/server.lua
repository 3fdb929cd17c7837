-- Serves mocks to the sessions that are started with --mocks, so that the mocks keep their state between sessions.
-- The other end is engine/testing/served_mocks.cc.
local raw, answers, tested_run = ...

local M = {}

---@param run table holds the mocks, and the responses that they have given
---@param request table see engine/testing/call_message.h
---@return table response
local function response_to(run, request)
  if request.kind == 'session' then
    run.project.sessions = run.project.sessions + 1
    return { answered = answers.answered(run.answers) }
  end
  request.at, run.missing = now() * 1000, {}
  local response = tested_run.reply[request.kind](run, request)
  if #run.missing > 0 then
    error(answers.advice(run.missing), 0)
  end
  return response
end

--- Serves the mocks until the process is stopped. An error in a mock fails the call that it was handling.
---@param project string absolute path of the project directory, which contains .runbook
---@param calls table the mocks, as in test.Options, but without test.real
function M.serve(project, calls)
  local run = tested_run.new({ home = project }, { calls = calls })
  run.folder, run.changes = project, 0
  while true do
    local request = raw.receive { state = project .. '/.runbook' }
    local ok, response = pcall(response_to, run, request)
    if not ok then
      local message = ('the mock of %s failed: %s'):format(request.name, response.message or response)
      response = { error = { message = message } }
    end
    raw.respond { response = response }
  end
end

return M
