-- Jobs, from the order to the result.

local deals = require 'deals'
local eth = require 'eth'
local fs = require 'fs'
local health = require 'health'
local http = require 'http'
local json = require 'json'
local process = require 'process'
local programs = require 'programs'
local service = require 'service'
local state = require 'state'

local jobs = {}

local SOLVER = 'http://127.0.0.1:8080'
local LOOK = "to find each program's log, run: runbook run recipes/coophive/status"

--- A value of an input as text. What is none stays as it was typed, in JSON: Lua would round a long number.
local function text_of(value)
  return type(value) == 'string' and value or value == nil and 'null' or json.encode(value)
end

--- An input as the program takes it. One with a second = is read as a line of CSV, and so stands in quotes. Others lose
--- the quotes at their ends, unless they are in such a line.
local function argument(name, value)
  local text = name .. '=' .. text_of(value)
  local quoted = '"' .. text:gsub('"', '""') .. '"'
  return text:find '=.*=' and quoted or text:find '"$' and quoted .. ',=' or text
end

--- What the solver knows, for the body of a step.
local function ask_solver(path)
  local answers, found = pcall(http.get, ('%s/api/v1/%s'):format(SOLVER, path), { decode = 'json' })
  if not answers then
    fail {
      'the solver is not responding: ' .. found.message,
      hint = 'runbook run recipes/coophive/services; then runbook resume ' .. run_id(),
    }
  end
  return found.value
end

--- Whether the solver answers, and knows no job that somebody has ever ordered.
local function has_no_offer(address)
  local answers, offers = pcall(ask_solver, 'job_offers?job_creator=' .. address)
  return answers and #offers == 0
end

--- Fails if a program is disconnected: a job would lock its deposit and never finish.
local function check_connections()
  local disconnection = health.disconnection()
  if disconnection then
    fail { disconnection, hint = 'runbook run recipes/coophive/services; then runbook resume ' .. run_id() }
  end
end

--- Fails if the contracts were replaced after this run looked them up. An unfinished job does not block a redeploy.
--- @param known table of deployment.known
local function check_contracts(known)
  local current = state.get 'coophive/contracts/geth'
  local controller = current and current.contracts.CoopHiveController
  if controller ~= known.contracts.CoopHiveController then
    fail {
      'the contracts were replaced or removed after this run started, so the job would be paid to the old ones',
      hint = 'run this recipe again', exit = 12, final = true,
    }
  end
end

--- Returns the reason for a wait if a program was disconnected after the job was ordered.
local function describe_outage()
  local disconnection = health.disconnection()
  return disconnection and disconnection .. '. Cancel this run, run recipes/coophive/services, and submit the job again'
end

--- Waits until no other job runs and a provider is free. A job that is ordered while another one runs is never done,
--- and keeps its provider: the gas for the provider's agreement is reckoned while its deposit of the other job is out,
--- and does not suffice when that is back.
--- Errors: RB1212: there is such a job, or the solver does not answer
--- @param p table parameter deadline
function jobs.wait_for_turn(p)
  local is_running, seen = deals.watcher(1), nil
  wait_until('wait for a free provider', {
    timeout = p.deadline,
    every = '1s',
    why = function()
      return seen
    end,
  }, function()
    check_connections()
    for _, deal in ipairs(ask_solver 'deals') do
      if is_running(deal) then
        seen = ('the job of deal %s is running'):format(deal.id)
        return false
      elseif deal.state == deals.NEGOTIATING then
        fail {
          ('the deal %s is stuck: it never reached the agreed state, and it is blocking its resource '
            .. 'provider'):format(deal.id),
          hint = 'runbook run recipes/coophive/services -p restart=solver; then runbook resume ' .. run_id(),
        }
      end
    end
    seen = 'no provider is free. For details, run: runbook run recipes/coophive/status'
    return #ask_solver 'resource_offers?not_matched=true' > 0
  end)
end

--- The first or last bytes of what a job has written, by `head` or `tail`, for the body of a step. They need not be
--- text, and what is none is replaced: else the result of a job that is paid for could not be kept.
local function read_bytes(program, count, file)
  return process.run({ program, '-c', tostring(count), file, reads = true, quiet = true }).stdout
end

--- What a job has made, for the body of a step.
--- Errors: RB1212: it has failed. "job completed" is said of such a job, too
--- @return table { deal, folder, stdout, files }: files, if any, as paths in the folder
local function read_result(deal)
  local folder = ('%s/data/downloaded-files/%s'):format(programs.FOLDER, deal)
  local code = '0'
  if fs.exists(folder .. '/exitCode') then -- unlike the solver's result, the files survive its restart
    code = fs.read(folder .. '/exitCode'):match '%d+' or code
  else
    local result = ask_solver(('deals/%s/result'):format(deal))
    if result.error and result.error ~= '' then
      fail {
        'the job failed: ' .. result.error, final = true,
        hint = 'the reason is in the log of resource-provider, after "Got bacalhau job ID"; ' .. LOOK,
      }
    end
  end
  if code ~= '0' then
    fail {
      ('the job exited with code %s: %s'):format(code, read_bytes('tail', 1000, folder .. '/stderr')),
      hint = "the job's output is in " .. folder, final = true,
    }
  end
  local stdout, files = read_bytes('head', 10000, folder .. '/stdout'), fs.glob('*/**/*', { root = folder })
  log(stdout)
  return { deal = deal, folder = folder, stdout = stdout, files = files[1] and files }
end

--- Returns the hint for an error message of `coophive run`.
local function hint_for(message)
  if message:find 'no solver found' then
    return 'the solver is not registered with the current contracts. Run: runbook run recipes/coophive/services'
  elseif message:find 'module' then
    return 'check the module name. For example, cowsay:v0.0.1 refers to the tag v0.0.1 of '
      .. 'github.com/coophive/coophive-module-cowsay'
  end
  return LOOK
end

--- Runs a module by CoopHive's own program. That is a service, so a job that is paid for outlives this session; and it
--- stays when it has ended, so that a resume reads its last words.
--- @param p table parameters coophive, module, inputs, deadline
--- @param known table of deployment.known
--- @return table of read_result
function jobs.run(p, people, known)
  step('submit the job', { on_replay = 'repeat' }, function()
    check_contracts(known)
    check_connections()
    local env = programs.of({
      people = people, controller = known.contracts.CoopHiveController, genesis = known.genesis, ws_url = known.ws_url,
      chain_id = known.chain_id, solver_url = SOLVER, port = 8080, folder = programs.FOLDER,
    }).mediator.env
    env.WEB3_PRIVATE_KEY = people.job_creator.key
    local words = {
      'sh', '-c', '"$@"; echo "ended with $?"; exec tail -f /dev/null', 'job', p.coophive .. '/bin/coophive', 'run',
      p.module, name = 'job', env = env,
    }
    for name, value in pairs(p.inputs) do
      words[#words + 1] = '-i'
      words[#words + 1] = argument(name, value)
    end
    state.put('coophive/running/job', { module = p.module }) -- first, so that `stop` finds it after any crash
    service.start(words)
  end)
  finally(function()
    service.stop 'job'
  end)
  local deal = wait_until('wait for the job', {
    timeout = p.deadline,
    every = '1s',
    why = function()
      local said = service.logs('job', { lines = 1 })[1] or ''
      return describe_outage() or said:match 'Deal agreed.*%a' or said:match 'Results .*%a'
        or said:find 'Reconnecting' and 'lost the connection to the solver; reconnecting'
        or 'no provider has agreed yet. A provider needs tokens, and also a GPU if the module requires one. For '
          .. 'details, run: runbook run recipes/coophive/status'
    end,
  }, function()
    local lines = service.logs('job', { lines = 20 })
    local said = table.concat(lines, '\n')
    local status = said:match 'ended with (%d+)$' -- what somebody typed may say so, too
    local deal = status == '0' and said:match 'downloaded%-files/(%w+)'
    if status and not deal then
      local words = (lines[#lines - 1] or 'no output'):gsub(' opts={.*', '') -- all that the program was told
      fail { 'the job did not run: ' .. words, hint = hint_for(words), final = true }
    end
    if not status and said:find 'Reconnecting' and has_no_offer(people.job_creator.address) then
      fail {
        'the solver restarted and lost the job, which will never finish',
        hint = 'submit the job again: runbook run recipes/coophive/run_job', final = true,
      }
    end
    if not status and not service.status('job').running then
      fail {
        "the job's client was stopped before it received the result", final = true,
        hint = 'the job may still complete. Running this recipe again submits and pays for another job',
      }
    end
    return deal
  end)
  return step('read the result', function()
    return read_result(deal)
  end)
end

--- Rejects the parameters that an on-chain job would lose.
--- @param p table parameters module, inputs
function jobs.check_on_chain_inputs(p)
  local function reject(message, remedy)
    fail { message, hint = remedy .. ', or run the job without on_chain', exit = 2, final = true }
  end
  if p.module ~= 'cowsay:v0.0.1' then
    reject('the contract ExampleClient chooses the module of an on-chain job', 'omit the module parameter')
  elseif p.inputs.Message == nil then
    reject('an on-chain job needs the input Message', [[pass -p 'inputs={"Message":"moo"}']])
  elseif text_of(p.inputs.Message):find '=' then
    reject('the job creator drops a message that contains "="', 'remove the "="')
  end
  for name in pairs(p.inputs) do
    if name ~= 'Message' then
      reject('an on-chain job receives only the input Message', 'remove the input ' .. name)
    end
  end
end

--- Has the example contract order a cowsay job; the job creator sees it on the chain, and submits its result there.
--- @param p table parameters module, inputs, deadline
--- @return table of read_result, with the job's number as `job` and the content ID of its result as `result`
function jobs.run_on_chain(p, people, known)
  local contracts = known.contracts
  local chain = eth.chain { url = known.rpc_url, key = people.job_creator.key, chain_id = known.chain_id }
  local ordered = step('submit the job on chain', { on_replay = 'repeat' }, function()
    check_contracts(known)
    check_connections()
    local deposit = chain:call { 'getRequiredDeposit() returns (uint256)', to = contracts.CoopHiveOnChainJobCreator }
    if deposit == 0 then
      fail {
        'the job creator has never run on this chain, so the job would not be processed',
        hint = 'runbook run recipes/coophive/services, then run this recipe again', final = true,
      }
    end
    chain:send { 'approve(address,uint256)', { people.solver.address, deposit }, to = contracts.CoopHiveToken }
    return chain:send { 'runCowsay(string)', { text_of(p.inputs.Message) }, to = contracts.ExampleClient }
  end)
  local job = step('read the job ID', function()
    for _, one in ipairs(chain:logs {
      'JobCreated(uint256 id, string message)', address = contracts.ExampleClient, from_block = ordered.block,
      to_block = ordered.block,
    }) do
      if one.hash == ordered.hash then
        return one.arguments.id
      end
    end
  end)
  local function find_completion()
    for _, event in ipairs(chain:logs {
      'JobCompleted(uint256 id, string dealId, string dataId)', address = contracts.ExampleClient,
      from_block = ordered.block,
    }) do
      if event.arguments.id == job then
        return event.arguments
      end
    end
    return nil
  end
  local content_id = wait_until('wait for the job result', {
    timeout = p.deadline,
    every = '1s',
    why = function()
      return describe_outage() or 'no result has been submitted yet. Jobs ordered while the job creator was down are '
        .. 'never processed. For details, run: runbook run recipes/coophive/status'
    end,
  }, function()
    local completion = find_completion()
    return completion and completion.dataId -- empty if bacalhau could not run the job
  end)
  return step('read the result', function()
    local completion = find_completion() or fail { 'the chain no longer has the result of the job', final = true }
    local result = read_result(completion.dealId)
    result.job, result.result = tostring(job), content_id
    return result
  end)
end

return jobs
