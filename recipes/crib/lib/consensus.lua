-- Checks that a DON commits OCR3 rounds. Job errors and health checks do not show this.

local data = require 'data'
local jobs = require 'jobs'
local metrics = require 'metrics'
local nodes = require 'nodes'
local restarts = require 'restarts'
local time = require 'time'

local consensus = {}

local LONGEST_PAUSE = 15 -- seconds
local POLLS_BEFORE_REPLAY = 3
local REPLAY_STEP = 'replay the logs on idle oracles'
local NEEDS_RESTART = 'needs a restart, because its oracle job was deleted or replaced'

--- @class crib.Consensus
--- @field state 'running'|'stopped'|'not checked' 'running' if any oracle commits rounds, which takes a quorum
--- @field problems string[]
--- @field nodes string[] the names of the nodes that have a problem
--- @field replayed? string[] the names of the nodes that were asked to replay the logs again

--- The logs that contain the DON's configuration.
--- @class crib.ConfigurationLogs
--- @field chain_id integer
--- @field block? number

--- @param default string a duration
--- @return string declaration of the parameter consensus_timeout
function consensus.timeout_parameter(default)
  return param.duration { default = default, may_change = true, help = 'how long to wait for a committed round' }
end

--- @param node table
--- @param contract string
--- @return string?
local function oracle_job_name(node, contract)
  for _, job in ipairs(jobs.of_contract(nodes.api(node):jobs(), contract)) do
    if job.type == 'offchainreporting2' then
      return job.name
    end
  end
end

--- @param node table
--- @param contract string
--- @param previous? number the node's round at the previous poll
--- @return { state?: string, problem?: string, round?: number, may_recover?: boolean }
local function observe(node, contract, previous)
  local job_name = oracle_job_name(node, contract)
  if not job_name then
    return {}
  elseif restarts.status(node) == 'needed' then
    return { state = 'stopped', problem = NEEDS_RESTART }
  end
  local round = metrics.committed_round(node, job_name)
  if not round then
    return { state = 'not checked' }
  elseif previous and previous > 0 and round > previous then -- a rise from 0 may be a round restored from the database
    return { state = 'running' }
  end
  local problem = 'commits no OCR3 rounds; check its log, or restart it'
  return { state = 'stopped', problem = problem, round = round, may_recover = true }
end

--- Returns a function that counts a node's polls without any round, and then replays the logs on it and on the
--- bootstrap node. An earlier replay had no effect if the job was not running.
--- @param list table[]
--- @param logs? crib.ConfigurationLogs without them, nothing is replayed
--- @return fun(node: table, round?: number)
--- @return string[] replayed the names of the nodes so far
local function replayer(list, logs)
  local idle_polls, replayed = {}, data.array {}
  local function replay(node)
    nodes.if_it_answers(function()
      nodes.api(node):replay(logs --[[@as table]])
      table.insert(replayed, node.name)
    end)
  end
  return function(node, round)
    idle_polls[node.name] = round == 0 and (idle_polls[node.name] or 0) + 1 or 0
    if logs and logs.block and idle_polls[node.name] == POLLS_BEFORE_REPLAY then
      log(('%s has not committed a round yet; replaying the configuration logs again'):format(node.name))
      if #replayed == 0 then
        replay(nodes.boot(list))
      end
      replay(node)
    end
  end, replayed
end

--- Returns a function that polls the nodes. Its second result is true if a later poll may find fewer problems.
--- @param list table[]
--- @param contract string
--- @param logs? crib.ConfigurationLogs
--- @return fun(): crib.Consensus, boolean
local function poller(list, contract, logs)
  local seen = {}
  local replay_if_idle, replayed = replayer(list, logs)
  return function()
    local result = { state = 'stopped', problems = data.array {}, nodes = data.array {} }
    local may_recover, states = false, {}
    for _, node in ipairs(list) do
      local found = seen[node.name] or {}
      if found.state ~= 'running' then
        found = nodes.if_it_answers(function()
          return observe(node, contract, found.round)
        end) or { state = 'not checked', problem = 'is unreachable', may_recover = true }
        seen[node.name] = found
        replay_if_idle(node, found.round)
      end
      if found.state then
        states[found.state] = true
      end
      if found.problem then
        table.insert(result.problems, ('%s %s'):format(node.name, found.problem))
        table.insert(result.nodes, node.name)
      end
      may_recover = may_recover or found.may_recover == true
    end
    if states.running then
      result.state = 'running'
    elseif states['not checked'] and not states.stopped then
      result.state = 'not checked'
    elseif not states.stopped then
      result.problems[1] = ('no node has an oracle job for %s'):format(contract)
    end
    result.replayed = replayed[1] and replayed
    return result, may_recover
  end
end

--- @param result crib.Consensus
local function log_if_not_checked(result)
  if result.state == 'not checked' then
    log "consensus was not checked: the oracles' /metrics is not readable"
  end
end

--- Polls until every oracle has committed a round or the timeout has passed. For the body of a step.
--- It sleeps instead of calling wait_until, which polls only once in a dry run and would leave every plan incomplete.
--- @param list table[] nodes; those without an oracle job for the contract are ignored
--- @param contract string the OCR3 contract
--- @param timeout string
--- @param logs? crib.ConfigurationLogs to replay on oracles without a round
--- @return crib.Consensus
function consensus.measure(list, contract, timeout, logs)
  local poll, remaining, count = poller(list, contract, logs), time.duration(timeout), 0
  local result, may_recover = poll()
  while may_recover and remaining > 0 do
    local pause = math.ceil(math.min(2 ^ count, LONGEST_PAUSE, remaining))
    remaining, count = remaining - pause, count + 1
    sleep(('wait for a round (%d)'):format(count), ('%ds'):format(pause))
    result, may_recover = poll()
  end
  log_if_not_checked(result)
  return result
end

--- Measures in a step unless the timeout is 0, and logs the problems.
--- A restart that cannot be verified is requested only once.
--- @param list table[] the nodes of the DON
--- @param contract string the OCR3 contract
--- @param timeout string
--- @param logs? crib.ConfigurationLogs to replay on oracles without a round
--- @return crib.Consensus
function consensus.check(list, contract, timeout, logs)
  if time.duration(timeout) == 0 then
    return { state = 'not checked', problems = {}, nodes = {} }
  end
  local checked = step('check consensus', { on_replay = 'repeat' }, function()
    local result, unverifiable = consensus.measure(list, contract, timeout, logs), {}
    for _, node in ipairs(nodes.taking_part(list, false)) do
      if restarts.status(node) == 'unknown' then
        unverifiable[node.name] = true
        table.insert(result.problems, ('%s %s, unless it has restarted since'):format(node.name, NEEDS_RESTART))
        table.insert(result.nodes, node.name)
      end
    end
    for _, problem in ipairs(result.problems) do
      log(problem)
    end
    if result.replayed and result.problems[1] then
      log 'after you restart an oracle, run this recipe again to replay its logs'
    end
    return { result = result, unverifiable = unverifiable }
  end)
  for _, node in ipairs(list) do
    if checked.unverifiable[node.name] then
      step('clear the restart request for ' .. node.name, function()
        restarts.forget(node)
      end)
    end
  end
  return checked.result
end

--- Waits in a step until every oracle commits rounds, and fails after the timeout.
--- @param list table[] the nodes of the DON
--- @param contract string the OCR3 contract
--- @param timeout string
--- @param logs? crib.ConfigurationLogs to replay on oracles without a round
--- @return string state 'running' or 'not checked'
function consensus.wait(list, contract, timeout, logs)
  local advice = ''
  if logs then
    step(REPLAY_STEP, { on_replay = 'repeat' }, function()
      consensus.measure(list, contract, '3s', logs) -- long enough for POLLS_BEFORE_REPLAY
    end)
    advice = (". After a restart, run: runbook resume --rerun '%s'"):format(REPLAY_STEP)
  end
  local poll, problems = poller(list, contract), ''
  return wait_until('wait for consensus', {
    timeout = timeout,
    every = '2s',
    why = function()
      return problems .. advice
    end,
  }, function()
    local result, may_recover = poll()
    problems = table.concat(result.problems, '; ')
    if problems == '' then
      log_if_not_checked(result)
      return result.state
    elseif not may_recover then
      fail(problems)
    end
  end)
end

return consensus
