-- The calls of kubectl that wait for pods, or reach into their containers.

local helpers = ...
local data, files = helpers.part 'data', helpers.part 'files'
local waiting, pods = helpers.part 'cluster/waiting', helpers.part 'cluster/pods'

local hidden_kinds = { Secret = true, ConfigMap = true }

--- The functions, by the names of their primitives.
--- @param asking test.Asking
--- @param options test.ClusterOptions
return function(asking, options)
  local world = asking.world
  local M = {}

  -- What a wait is about, and its words.
  local function goal_of(call, verb)
    if call.object then
      local kind, name = asking:named(call, verb)
      return kind, call.object, function()
        return { world:record(kind, call.namespace, name) }
      end
    elseif not call.kind or not call.selector then
      data.refuse('RB0308', 'kubectl wait: no objects are specified',
        'set object = "deployment/web", or kind = "pods" and selector = "app=web"')
    end
    return world.kinds:find(call.kind, verb), call.kind, function()
      return asking:all(call, verb)
    end
  end

  -- Those that are there now, until they are gone: what replaces them does not count.
  local function wait_for_end(call, aim, records)
    local timeout = data.seconds(call.timeout or '10m')
    local deadline = world.now + timeout
    for _, record in ipairs(records) do
      while world.records[record.key] == record do
        if world.now >= deadline then
          local finalizers = record.object.metadata.finalizers or data.at(record.object, 'spec', 'finalizers') or {}
          local why = record.gone_at and 'deletion is in progress; finalizer ' .. finalizers[1]
            or 'its deletion has not been requested'
          data.refuse('RB3109', ('waited %s for %s to be deleted: %s/%s: %s'):format(
            data.duration(timeout), aim, record.kind.name, record.object.metadata.name, why))
        end
        world:settle(math.min(world.now + math.max(2, timeout / 300), deadline))
      end
    end
    return data.list()
  end

  function M.wait(call)
    local ways = (call.condition and 1 or 0) + (call.jsonpath and 1 or 0) + (call.deleted and 1 or 0)
    if ways ~= 1 then
      data.refuse('RB0308', 'kubectl wait: specify exactly one of condition, jsonpath and deleted = true',
        'condition = "Available"; jsonpath = ".status.phase", value = "Running"')
    end
    local kind, words, records = goal_of(call, 'get')
    local aim = call.object or ('%s with %s'):format(call.kind, call.selector)
    if call.deleted then
      return wait_for_end(call, aim, records())
    elseif call.jsonpath and hidden_kinds[kind.kind] then
      data.refuse('RB0306', ('kubectl wait: jsonpath would expose the values of %s'):format((words:match '^[^/]+')),
        'use wait_until with kubectl.get, which redacts the values and can store a value as a secret')
    end
    local look = call.condition and waiting.has_condition(call.condition)
      or waiting.has_value(call.jsonpath, call.value)
    local found = waiting.wait {
      world = world,
      call = call,
      aim = aim .. (call.condition and ' to be ' .. call.condition
        or ' to have ' .. call.jsonpath .. (call.value == nil and '' or ' = ' .. tostring(call.value))),
      words = words,
      records = records,
      look = look,
    }
    local results = data.list()
    for index, one in ipairs(found) do
      results[index] = asking.identity(one.record)
      results[index].value = one.value
    end
    return results
  end

  function M.rollout_status(call)
    local _, words, records = goal_of(call, 'get')
    local found = waiting.wait {
      world = world,
      call = call,
      aim = 'the rollout of ' .. call.object,
      words = words,
      records = records,
      look = waiting.is_rolled_out(world),
    }
    local record = found[1].record
    local result = asking.identity(record)
    result.generation, result.replicas = record.object.metadata.generation, pods.counts(world, record).all
    return result
  end

  local function has_started(_, record)
    for _, pod in ipairs(record.kind.kind == 'Pod' and { record } or record.pods or {}) do
      if pods.pod_status(world, pod).phase ~= 'Pending' then
        return { done = true }
      end
    end
    return { done = record.kind.kind == 'Service', why = 'not running yet' }
  end

  -- The object that is meant, once a container of it runs; one that is not there is waited for only where its lines are
  -- followed.
  local function started(call, verb)
    local kind, words, records = goal_of(call, verb)
    if not records()[1] and not call.follow then
      asking.refuse_missing(verb, kind, words:match '/(.*)$')
    end
    return waiting.wait {
      world = world,
      call = call,
      aim = 'a container of ' .. words .. ' to run',
      words = words,
      records = records,
      look = has_started,
    }[1].record
  end

  -- What the test says that containers print: by the option's own word, the pod, or what keeps it.
  local function printed(call, record)
    local name = record and record.object.metadata.name
    local owner = record and record.owner
    local logs = options.logs or {}
    local said = logs[call.object or call.selector] or record and logs[record.kind.kind:lower() .. '/' .. name]
      or owner and logs[owner.kind.kind:lower() .. '/' .. owner.object.metadata.name] or ''
    return type(said) == 'function' and said(call) or said
  end

  function M.logs(call)
    if (call.object == nil) == (call.selector == nil) then
      data.refuse('RB0308', 'kubectl logs: specify either object or '
        .. 'selector', 'set object = "deployment/web" or selector = '
        .. '"app=web"')
    elseif call.until_line and not call.follow then
      data.refuse('RB0308', 'kubectl logs: until_line requires follow = true')
    end
    local asked = call
    if call.selector then
      asked = data.copy(call)
      asked.kind = 'pods'
    end
    local record
    if call.follow then
      record = started(asked, 'logs')
    else
      record = call.object and asking:one(call, 'logs') or asking:all(asked, 'logs')[1]
      local pod = record and (record.kind.kind == 'Pod' and record or (record.pods or {})[1])
      if pod and pods.pod_status(world, pod).phase == 'Pending' then
        data.refuse('RB3109', ('kubectl logs: the container is not running yet: container "%s" in pod "%s" is waiting '
          .. 'to start: %s'):format(pod.object.spec.containers[1].name, pod.object.metadata.name,
          pods.pod_status(world, pod).containerStatuses[1].state.waiting.reason),
          'wait for the pod with kubectl.wait, or set retry = 5 on the step')
      end
    end
    local lines = data.list()
    for line in printed(call, record):gmatch '[^\n]+' do
      lines[#lines + 1] = line
      if call.until_line and line:find(call.until_line, 1, true) then
        return { lines = lines, ended = 'line' }
      end
    end
    if call.until_line then
      data.refuse('RB3109', ('kubectl logs: no line contained "%s" within %s'):format(
        call.until_line, data.duration(data.seconds(call.timeout or '10m'))), nil, { lines = lines })
    end
    while call.tail and call.tail >= 0 and #lines > call.tail do
      table.remove(lines, 1)
    end
    return { lines = lines, ended = 'end' }
  end

  local decoders = { json = helpers.json.decode, yaml = helpers.yaml.decode }

  function decoders.lines(text)
    local lines = data.list()
    for line in (text:sub(-1) == '\n' and text or text .. '\n'):gmatch '([^\n]*)\n' do
      lines[#lines + 1] = line
    end
    return text == '' and data.list() or lines
  end

  -- Without the test's word for it the call is one that nobody answers.
  M.exec = options.exec and function(call)
    started(call, 'exec')
    if not call.reads and not call.idempotent then
      local command = ('%s/%s: %s'):format(call.namespace, call.object, table.concat(call.argv, ' '))
      world.commands[command] = (world.commands[command] or 0) + 1
    end
    local said = options.exec(call)
    if type(said) ~= 'table' then
      said = { stdout = said }
    end
    local result = { code = said.code or 0, stdout = said.stdout or '', stderr = said.stderr or '', ms = 0 }
    local is_success = data.is_expected_exit(call, result.code)
    if not is_success and call.check ~= false then
      data.refuse('RB3113', ('kubectl exec: in %s, %s exited with status %d'):format(
        call.object, table.concat(call.argv, ' '), result.code), nil,
        { exit = result.code, lines = decoders.lines(result.stdout .. result.stderr) })
    elseif call.decode and is_success then
      result.value = decoders[call.decode](result.stdout)
    end
    return result
  end or nil

  local function copied_file(source, destination)
    return destination:sub(-1) == '/' and destination .. source:match('[^/]*$') or destination
  end

  function M.cp(call)
    local kind, name = asking:named(call, 'cp')
    if (call.upload == nil) == (call.download == nil) then
      data.refuse('RB0308', 'kubectl cp: specify exactly one of upload and download',
        'kubectl.cp { "pod/web-1", path = "/etc/web.conf", upload = "web.conf" }')
    elseif kind.kind ~= 'Pod' then
      data.refuse('RB0306', ('kubectl cp: %s is not a pod'):format(call.object),
        'use object = "pod/web-1"; to find the pod names, call kubectl.list { "pods", selector = … }')
    end
    local pod = started(call, 'cp')
    pod.files = pod.files or {}
    if call.upload then
      local all = files.list(call, call.upload, true)
      if not all[1] then
        data.refuse('RB0801', ('kubectl cp: %s does not exist'):format(call.upload))
      end
      for _, file in ipairs(all) do
        local path = file == call.upload and copied_file(file, call.path) or call.path .. file:sub(#call.upload + 1)
        pod.files[path] = files.read(call, file)
      end
      return { uploaded = call.upload }
    end
    local content = pod.files[call.path] or (options.files or {})[call.path]
    if not content then
      data.refuse('RB0801', ('kubectl cp: %s:%s does not exist in the container'):format(name, call.path))
    end
    files.write(call, copied_file(call.path, call.download), content)
    return { downloaded = call.download }
  end

  local forwards = {}

  function M.port_forward(call)
    started(call, 'port-forward')
    local name = call.name or call.object:gsub('/', '-')
    local port = (options.ports or {})[call.object]
      or type(call.local_port) == 'number' and call.local_port
      or 40000 + tonumber(data.digits(name, 3), 16)
    forwards[name] = true
    return { name = name, pid = 1, port = port, address = '127.0.0.1:' .. port, log = name .. '.log' }
  end

  --- Ends what port_forward began.
  function M.stop(call)
    local is_forwarding = forwards[call.name] or false
    forwards[call.name] = nil
    return { stopped = is_forwarding }
  end

  return M
end
