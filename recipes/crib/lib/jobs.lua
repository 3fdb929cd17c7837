-- One job on one node, whatever was there before: found by its id, which holds the hash of its text; else what has its
-- name, or its type and contract, is replaced; else it is created.

local at_every_start = require 'at_every_start'
local data = require 'data'
local nodes = require 'nodes'
local state = require 'state'

local jobs = {}

--- Options of a loop whose items read a node's jobs, and then make only the missing changes.
local CONVERGE_NODES = { key = 'name', jobs = 8, keep_going = true, on_replay = 'repeat' }

--- Of one text in one run.
local MOST_CORRECTIONS = 20

--- Of a text in TOML the value of a top-level key.
local function field(text, key)
  return ('\n' .. text):match('\n' .. key .. '%s*=%s*"([^"]*)"')
end

--- What is to be on a node.
--- @param text string the rendered spec
--- @param peer_id string of the node
--- @param role string 'bootstrap', 'oracle' or 'workflow'
--- @return table { external_id, text, name, type, contract }
function jobs.wanted(text, peer_id, role)
  return {
    external_id = require('jobspecs').external_job_id { peer_id = peer_id, role = role, text = text },
    text = text,
    name = field(text, 'name'),
    type = field(text, 'type'),
    contract = field(text, 'contractID'),
  }
end

local function is_same_thing(job, wanted)
  return wanted.contract and job.type == wanted.type
    and (job.contract_id or ''):lower() == wanted.contract:lower()
end

--- The job by its id, or the one whose place it takes.
local function find(list, wanted)
  local by_name, by_contract
  for _, job in ipairs(list) do
    if job.external_id == wanted.external_id then
      return job
    end
    by_name = by_name or (job.name == wanted.name and job)
    by_contract = by_contract or (is_same_thing(job, wanted) and job)
  end
  return nil, by_name or by_contract
end

--- Where the state says from which block a job's logs were replayed.
local function replay_key(place, external_id)
  return ('%sreplayed/%s'):format(place.prefix, external_id)
end

--- From which block a job's logs were replayed; nil if they were not. For setup or the body of a step.
function jobs.replayed(place, external_id)
  return state.get(replay_key(place, external_id))
end

--- Records the restart that replacing an oracle job requires. A node that already needs one would delete the old job
--- and then fail to create the new one.
local function prepare_replacement(node, job)
  local restarts = require 'restarts'
  if not restarts.is_oracle_job(node, job.id) then
    return
  elseif restarts.status(node) == 'needed' then
    fail {
      ('%s needs a restart before its oracle job can be replaced'):format(node.name),
      hint = 'restart the node, then resume',
    }
  end
  restarts.record(node, job.name)
end

--- Puts a job on a node, for the body of a step.
--- @param wanted table of wanted()
--- @return table { id, external_id, name, done = 'kept', 'created' or 'replaced', replayed = block, if any }
function jobs.put(place, node, wanted)
  local api = nodes.api(node)
  local same, other = find(api:jobs(), wanted)
  local key = replay_key(place, wanted.external_id)
  local job, done = same, 'kept'
  if not same then
    require('identities').verify(node)
    if state.get(key) then
      state.put(key, 0) -- whatever was replayed for a job of this id, the new one has not seen it
    end
    local text = require('jobspecs').posted(wanted.text, wanted.external_id)
    if other then
      prepare_replacement(node, other)
      job, done = api:replace_job { id = other.id, toml = text }, 'replaced'
    else
      job, done = api:create_job { toml = text }, 'created'
    end
  end
  return { id = job.id, external_id = job.external_id, name = wanted.name, done = done, replayed = state.get(key) }
end

--- The nodes that lack a job which they are to have, or what belongs to it. One that does not answer now is not among
--- them.
local function outdated(list, wanted_on)
  local found = {}
  for _, node in ipairs(list) do
    local lacks = nodes.if_it_answers(function()
      local wanted = wanted_on(node)
      return find(nodes.api(node):jobs(), wanted) == nil or wanted.is_unfinished
    end)
    found[#found + 1] = lacks and node or nil
  end
  return found
end

--- The nodes that have no such job yet. A step that is cut off finds its work done when it is tried again, so what the
--- run has written is known only by what there was before; and a node may be there only when the run is resumed.
--- @return table<string, boolean> by name; without nodes that do not answer
local function lacking(name, list, wanted_on)
  return each(name, list, { key = 'name', jobs = 8 }, function(node)
    return nodes.if_it_answers(function()
      return find(nodes.api(node):jobs(), wanted_on(node)) == nil
    end)
  end)
end

--- Has each node its job, a step for each. Where a resumed run has another text than before, because somebody has
--- corrected it, the nodes that are done get it, too.
--- @param names { check: string, put: string } the names of the two loops
--- @param wanted_on function|false of a node: what is to be there, as of wanted(), with is_unfinished = true if that is
---   not all; false: whatever is there
--- @param put function of a node, which puts it there and returns { done } as of put(); the body of its step
--- @return table results by name of the node
--- @return number how many jobs the run has written
function jobs.everywhere(names, list, wanted_on, put)
  local lacked = wanted_on and lacking(names.check, list, wanted_on) or {}
  local results, left = {}, list
  for correction = 0, MOST_CORRECTIONS do
    local title = correction == 0 and names.put or ('correction %d: %s'):format(correction, names.put)
    for key, result in pairs(each(title, left, CONVERGE_NODES, put)) do
      lacked[key] = lacked[key] or result.done ~= 'kept'
      results[key] = result
    end
    local is_outdated = jobs.set_of(at_every_start(function()
      local missing = {}
      for index, node in ipairs(wanted_on and outdated(list, wanted_on) or {}) do
        missing[index] = node.name
      end
      return missing
    end))
    left = {}
    for _, node in ipairs(list) do
      left[#left + 1] = is_outdated[node.name:lower()] and node or nil
    end
    if #left == 0 then
      local written = 0
      for _, was_lacking in pairs(lacked) do
        written = written + (was_lacking and 1 or 0)
      end
      return results, written
    end
  end
  fail { ('the job on %s keeps disappearing after it is created'):format(left[1].name), hint = "check the node's log" }
end

--- Has the node look at the chain again from a block on, for the body of a step.
function jobs.replay(place, node, external_id, chain_id, block)
  nodes.api(node):replay { block = block, chain_id = chain_id }
  state.put(replay_key(place, external_id), block)
end

--- An oracle job records this error while its node needs a restart, and keeps it afterwards.
local function is_resolved(node, job, problem)
  return tostring(problem.description):find '^runWithContractConfig: '
    and (require('metrics').committed_round(node, job.name) or 0) > 0
end

--- What went wrong in jobs, a sentence for each error.
--- @param list table of chainlink.jobs with with_errors = true
--- @param node? table the jobs' node, to omit errors that a restart has resolved
function jobs.errors(list, node)
  local sentences = {}
  for _, job in ipairs(list) do
    for _, problem in ipairs(job.errors) do
      if not (node and is_resolved(node, job, problem)) then
        sentences[#sentences + 1] = ('job %s, %s: %s (%s times)'):format(
          job.id, job.name, tostring(problem.description), tostring(problem.occurrences))
      end
    end
  end
  return data.array(sentences)
end

--- Of jobs those for a contract.
function jobs.of_contract(list, contract)
  local found = {}
  for _, job in ipairs(list) do
    found[#found + 1] = (job.contract_id or ''):lower() == contract:lower() and job or nil
  end
  return found
end

--- Asks the nodes what became of their jobs for a contract, a step for each, and says what is wrong.
--- @param list table nodes
--- @return number nodes without such a job, or whose job has had errors
--- @return string[] their names
function jobs.ailing(list, contract)
  -- A node that was just started answers a moment later than its pod says.
  local patiently = { key = 'name', jobs = 8, retry = { attempts = 8, initial = '1s', on = { 'RB3401' } } }
  local told = each('check OCR3 jobs', list, patiently, function(node)
    local there = jobs.of_contract(nodes.api(node):jobs { with_errors = true }, contract)
    local problems = jobs.errors(there, node)
    if #there == 0 then
      problems[1] = ('no job for %s. To create it, run: runbook run recipes/crib/02_deploy_jobspecs'):format(contract)
    end
    for _, problem in ipairs(problems) do
      log(problem)
    end
    return problems
  end)
  local names = {}
  for name, problems in pairs(told) do
    names[#names + 1] = #problems > 0 and name or nil
  end
  return #names, names
end

--- The contracts that jobs on the nodes are for, for the body of a step. A node that does not answer now is left out.
--- @return table how many nodes have a job for it, by address in small letters
--- @return number how many nodes answered
function jobs.contracts(list)
  local counts, answered = {}, 0
  for _, node in ipairs(list) do
    local there = nodes.if_it_answers(function()
      return nodes.api(node):jobs()
    end)
    local seen = {}
    for _, job in ipairs(there or {}) do
      seen[(job.contract_id or ''):lower()] = true
    end
    seen[''] = nil
    for contract in pairs(seen) do
      counts[contract] = (counts[contract] or 0) + 1
    end
    answered = answered + (there and 1 or 0)
  end
  return counts, answered
end

--- A set of texts, whatever their case, to tell jobs by.
--- @param ... table lists
function jobs.set_of(...)
  local set = {}
  for _, list in ipairs { ... } do
    for _, value in ipairs(list) do
      set[value:lower()] = true
    end
  end
  return set
end

return jobs
