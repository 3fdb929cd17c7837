-- Makes sure that a miner on Kubernetes processes the transactions that it accepts. In the operator's settings context,
-- propagation writes them to a Kafka topic that only the validator service reads, regardless of useLocalValidator. If
-- the topic's setting is empty, propagation validates them itself. That is already the default for local nodes.

local cluster = require 'cluster'
local data = require 'data'
local definitions = require 'definitions'
local hints = require 'hints'

local transactions = {}

local TOPIC = 'kafka_validatortxsConfig'
local CONFIG_MAP = 'configmap/teranode-config'

-- Does not print the value, which may contain credentials.
local DESCRIBE_TOPIC = ('case ${%s-default} in "") echo empty ;; *) echo set ;; esac'):format(TOPIC)

local function has_validator(one)
  return definitions.named(one.list, 'validator') ~= nil
    or one.place:get(cluster.KIND .. '/' .. one.name).spec.validator.enabled
end

local function read_topic(one)
  return one.place:get(CONFIG_MAP).data[TOPIC]
end

--- Turns the topic off in the ConfigMap of a miner without a validator. A user's value stays. Call it inside a step.
--- @param one teranode.Miner
function transactions.configure(one)
  if not read_topic(one) and not has_validator(one) then
    one.place:patch { object = CONFIG_MAP, type = 'merge', patch = { data = { [TOPIC] = '' } } }
  end
end

local function reject_topic(name)
  fail {
    ('%s sets %s, but has no validator service to read that topic, so it would lose transactions'):format(name, TOPIC),
    hint = 'remove the setting, or add the validator service in teranode.yaml; then run environment or mainnet again',
    exit = 2, final = true,
  }
end

--- Ends the run if the user's settings send transactions to a topic that none of the services reads.
--- @param one teranode.Miner
--- @param settings table<string, any> node-wide
--- @param defaults? table<string, string> those that `settings` override
function transactions.check_settings(one, settings, defaults)
  if (settings[TOPIC] or (defaults or {})[TOPIC] or '') ~= '' and not definitions.named(one.list, 'validator') then
    reject_topic(one.name)
  end
end

local function is_running(pod)
  local container = (pod.status.containerStatuses or {})[1]
  return container and container.state.running and not pod.metadata.deletionTimestamp
end

--- Returns the running propagation pods in which the setting is `state`: 'set', also by default, or 'empty'.
local function find_pods(one, state, patience)
  return wait_until('inspect the propagation pods', { timeout = patience, every = '2s' }, function()
    local names = data.array {}
    for _, pod in ipairs(one.place:list { 'pods', selector = 'app=propagation' }) do
      local call = { 'sh', '-c', DESCRIBE_TOPIC, object = 'pod/' .. pod.metadata.name, reads = true, timeout = '20s' }
      if is_running(pod) and one.place:exec(call).stdout == state .. '\n' then
        table.insert(names, pod.metadata.name)
      end
    end
    return names
  end)
end

local function bypass_topic(one, patience)
  transactions.configure(one)
  if read_topic(one) ~= '' then
    reject_topic(one.name)
  end
  for _, name in ipairs(find_pods(one, 'set', patience)) do
    log(('restarting %s with an empty %s, because %s has no validator service'):format(name, TOPIC, one.name))
    one.place:delete('pod/' .. name)
    one.place:rollout_status { 'deployment/propagation', timeout = patience }
  end
end

--- Restores Teranode's default for a miner that has got a validator. Pods that bypass the topic lose nothing.
local function use_topic(one, patience)
  if read_topic(one) == '' then
    one.place:patch { object = CONFIG_MAP, type = 'json', patch = { { op = 'remove', path = '/data/' .. TOPIC } } }
  end
  if find_pods(one, 'empty', patience)[1] then
    local restart = hints.cluster_recipe(one.place, ('restart -p miner=%s -p service=propagation'):format(one.name))
    log(('to send the transactions of %s to its validator through Kafka, run: %s'):format(one.name, restart))
  end
end

--- Corrects the ConfigMap of each started miner, and restarts the propagation pods that would lose transactions.
--- @param miners teranode.Miner[]
--- @param patience string
--- @param settings? table<string, any> the user's node-wide settings; without them, no value is removed
function transactions.check(miners, patience, settings)
  each('check transaction routing', miners, {
    key = 'name', jobs = #miners, timeout = '2h', on_replay = 'repeat',
  }, function(one)
    if not has_validator(one) then
      bypass_topic(one, patience)
    elseif settings and not settings[TOPIC] then
      use_topic(one, patience)
    end
  end)
end

return transactions
