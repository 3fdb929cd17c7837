-- The job that runs a workflow: the same text on all nodes that take part.

local at_every_start = require 'at_every_start'
local capability_ids = require 'capability_ids'
local contracts = require 'contracts'
local feeds = require 'feeds'
local fs = require 'fs'
local job_format = require 'job_format'
local jobs = require 'jobs'
local jobspecs = require 'jobspecs'
local keys = require 'keys'
local nodes = require 'nodes'

local workflows = {}

local STAND_IN = '0x1234567890abcdef1234567890abcdef12345678'

--- Parameters that say what a workflow is, for parameters.of.
function workflows.parameters()
  return {
    workflow = param.path {
      required = false,
      help = "TOML file with the workflow's job spec (default: a built-in workflow that writes feed prices to "
        .. 'target_address)',
    },
    workflow_owner = param.address { default = STAND_IN, help = 'owner of the built-in workflow' },
    feeds = param.list {
      required = false,
      help = "feed ids for the built-in workflow (default: BTC, LINK and the chain's native coin)",
    },
    write_target = capability_ids.write_target_parameter(),
    target_address = param.address {
      required = false,
      help = 'contract that the built-in workflow writes to (default: the one deployed with receiver=true)',
    },
  }
end

--- The contract that is written to, without a file. A stand-in takes no report.
local function target_of(p, place)
  local address = p.target_address or contracts.address(place, p.artefacts, 'receiver')
  if not address then
    log('no contract will receive the reports. Set -p target_address=0x…, or deploy a receiver by passing -p '
      .. 'receiver=true to the 01_deploy_contracts or provision recipe')
  end
  return address or STAND_IN
end

local function trigger_of(list)
  local trigger = capability_ids.trigger(list)
  if not trigger then
    log(('the built-in workflow will not run, because no DON provides its trigger, %s. Provision several '
      .. 'DONs, or pass your own workflow with -p workflow=FILE'):format(capability_ids.DEFAULT_TRIGGER))
  end
  return trigger
end

local function read(p, place, era, list)
  local own = recipe_file(('templates/%s/workflow.toml'):format(era))
  local text = p.workflow and job_format.apply(fs.text(p.workflow))
    or jobspecs.workflow {
      template = fs.text(own),
      owner = p.workflow_owner,
      feeds = p.feeds or feeds.ids(feeds.KEYSTONE),
      write_target = capability_ids.write_target(p, list),
      trigger = trigger_of(list),
      address = target_of(p, place),
    }
  local job = jobs.wanted(text, '', 'workflow')
  if job.type ~= 'workflow' or not job.name then
    fail {
      ('%s is not a valid workflow job spec'):format(p.workflow or own),
      hint = 'the spec must have type = "workflow" and name = "…"',
      exit = 2,
    }
  end
  return text
end

--- The text of the job, as it is now: a resumed run reads what was corrected.
--- @param p table parameters of workflows.parameters, artefacts
--- @param place table of contracts.place
--- @param first_era? boolean for nodes of June 2024
--- @param list? table the cluster's DONs, if it has several
function workflows.text(p, place, first_era, list)
  return at_every_start(function()
    return read(p, place, first_era and 'seed' or 'late', list)
  end)
end

--- Puts the job on nodes, a step for each.
--- @param place table of contracts.place
--- @return table { written, jobs = external ids by name of the node }
function workflows.put(place, list, text)
  local function wanted_on(node)
    return jobs.wanted(text, keys.peer_id { node = node.name, p2p = nodes.api(node):p2p_keys() }, 'workflow')
  end
  local names = { check = 'check for existing workflow jobs', put = 'create workflow jobs' }
  local put, written = jobs.everywhere(names, list, wanted_on, function(node)
    local job = jobs.put(place, node, wanted_on(node))
    return { external_id = job.external_id, done = job.done }
  end)
  local ids = {}
  for name, job in pairs(put) do
    ids[name] = job.external_id
  end
  return { written = written, jobs = ids }
end

return workflows
