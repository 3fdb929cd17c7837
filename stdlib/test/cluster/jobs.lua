-- The mock of kubectl.run_job.

local helpers = ...
local data, waiting = helpers.part 'data', helpers.part 'cluster/waiting'

local is_complete = waiting.has_condition 'Complete'

--- @param object table a Job
--- @return { done: boolean?, why: string }
local function has_finished(object)
  local progress = is_complete(object)
  return { done = progress.done or progress.over, why = progress.why }
end

--- @param asking test.Asking
--- @param options test.ClusterOptions
--- @param kubectl table<string, function> the other mocked primitives
--- @return fun(call: table): table
return function(asking, options, kubectl)
  local world = asking.world
  local kind = world.kinds:find('job', 'create')
  local unreported = {} -- by step and declared name: the Job that a new attempt attaches to
  local started = {} -- by declared name: the number of Jobs

  local function manifest_of(call)
    if (not asking.has_manifests(call)) == (call.cronjob == nil) then
      data.refuse('RB0306', 'kubectl run_job: specify either a manifest or a CronJob')
    elseif call.cronjob then
      local asked = { object = 'cronjob/' .. call.cronjob, context = call.context, namespace = call.namespace }
      local job = data.copy(asking:one(asked, 'create').object.spec.jobTemplate)
      job.apiVersion, job.kind, job.metadata = 'batch/v1', 'Job', job.metadata or {}
      job.metadata.name, job.metadata.generateName = nil, call.cronjob .. '-'
      return job
    end
    local manifests = asking:manifests(call, 'create')
    local job = manifests[1].object
    local name = data.at(job, 'metadata', 'name') or data.at(job, 'metadata', 'generateName')
    if #manifests ~= 1 or job.kind ~= 'Job' or not name then
      data.refuse('RB0306', 'kubectl run_job: the manifest must contain exactly one Job, with a name or a generateName')
    end
    return job
  end

  local function start(call, manifest, declared)
    local job = data.copy(manifest)
    started[declared] = (started[declared] or 0) + 1
    job.metadata.name = job.metadata.name or declared .. data.digits(declared .. started[declared], 8)
    local existing = world:record(kind, call.namespace, job.metadata.name)
    if existing and not has_finished(world:shown(existing)).done then
      data.refuse('RB3105', ('job/%s has not finished, and this call did not start it'):format(job.metadata.name))
    elseif existing then
      world:remove(existing)
    end
    if data.at(job, 'spec', 'template', 'spec', 'restartPolicy') == 'Never' then
      job.spec.backoffLimit = job.spec.backoffLimit or 0
    end
    kubectl.apply { objects = { job }, server_side = true, context = call.context, namespace = call.namespace }
    local counter = ('%s/job/%s'):format(call.namespace, declared)
    world.commands[counter] = (world.commands[counter] or 0) + 1
    return { manifest = manifest, record = world:record(kind, call.namespace, job.metadata.name) }
  end

  local function fail(call, record, declared)
    local log = (options.logs or {})[call.cronjob and 'cronjob/' .. call.cronjob or 'job/' .. declared] or ''
    if type(log) == 'function' then
      log = log(call)
    end
    local lines = data.list()
    for line in log:gmatch '[^\n]+' do
      lines[#lines + 1] = line
    end
    local name, pod = record.object.metadata.name, record.pods[1].object
    data.refuse('RB3114', ('job/%s failed (BackoffLimitExceeded): container %s of pod %s exited with code 1'):format(
      name, pod.spec.containers[1].name, pod.metadata.name), nil, { job = name, exit = 1, lines = lines })
  end

  return function(call)
    asking:check_place(call, 'create')
    local manifest = manifest_of(call)
    local declared = manifest.metadata.name or manifest.metadata.generateName
    local key = ('%s %s/%s'):format(call.step, call.namespace, declared)
    if unreported[key] and not data.equal(unreported[key].manifest, manifest) then
      world:remove(unreported[key].record)
      unreported[key] = nil
    end
    unreported[key] = unreported[key] or start(call, manifest, declared)
    local record = unreported[key].record
    local name = 'job/' .. record.object.metadata.name
    local job = waiting.wait {
      world = world,
      call = call,
      aim = name,
      words = name,
      records = function() return { record } end,
      look = has_finished,
    }[1].object
    unreported[key] = nil
    if not is_complete(job).done then
      fail(call, record, declared)
    end
    local result = asking.identity(record)
    result.succeeded = job.status.succeeded or 0
    return result
  end
end
