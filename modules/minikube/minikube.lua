--- Manages local Kubernetes clusters with minikube.
--- Program: minikube version --short (https://minikube.sigs.k8s.io/docs/start)
--- @class minikube
local M, handles = ...
M.preview = {}
local data, json, process, service = require 'data', require 'json', require 'process', require 'service'
local joined = handles.joined

-- As handles.explained takes them. What is not here is told in minikube's own sentence.
local MEANINGS = {
  { 'due to provider_docker_not_found', 'docker is not installed', 'run: apt-get install docker.io (for other systems, '
    .. 'see https://docs.docker.com/engine/install/); or select another driver with driver = "…"' },
  { 'newgrp', 'this user has no permission to use docker',
    'run: sudo usermod -aG docker $USER; log in again, then runbook resume' },
  { 'due to provider_docker_', 'docker is not responding', 'to start docker, run: systemctl start docker; to check it, '
    .. 'run: docker version' },
  { 'due to drv_docker_not_running', 'docker is not responding', 'to start docker, run: systemctl start docker; to '
    .. 'check it, run: docker version' },
  { 'due to drv_as_root', 'this driver cannot be used as root', 'run as a non-root user in the docker group' },
  { 'due to drv_not_detected', 'no usable driver was found', 'install docker; to list the other drivers, run: minikube '
    .. 'start --help' },
  { 'due to inet_', 'a required download failed', "check this machine's internet connection", true },
  { 'host is not running: state=', 'the cluster is stopped', 'minikube start; then runbook resume' },
  { 'control plane node must be running', 'the cluster is stopped', 'minikube start; then runbook resume' },
  { '" not found. run "minikube profile list"', 'there is no such cluster',
    'to list the clusters, run: minikube profile list' },
}

--- @class minikube.Options
--- @field profile? string cluster name; default: "minikube"
--- @field timeout? duration timeout for each command

local CAUSE = 'Exiting due to [%u%d_]+: ([^\n]+)'

--- Raises the error of a command, with the message from MEANINGS or else minikube's own.
local function raise(failure, command, may_repeat)
  local problem = handles.explained(failure, 'minikube ' .. command, MEANINGS, may_repeat)
  local output = table.concat((failure.detail or {}).lines or {}, '\n')
  local cause = output:match(CAUSE)
  if problem == failure and cause then
    problem.message = ('minikube %s: %s'):format(command, cause)
    problem.hint = output:match 'Suggestion: ([^\n]+)' or problem.hint
  end
  error(problem, 0)
end

local function command_line(options, arguments)
  return joined({ 'minikube', '--profile=' .. (options.profile or 'minikube') }, arguments)
end

--- Runs minikube in the words of process.run.
local function minikube(options, call)
  local words = command_line(options, call)
  local ended, result = pcall(process.run, handles.over(handles.over({ timeout = options.timeout }, call), words))
  if ended then
    return result
  end
  raise(result, call[1], call.reads or call.idempotent)
end

local LINES_IN_ERROR = 20

--- Runs `start` or `addons enable`. They can print so much after the cause of a failure that the error of process.run
--- would omit it.
local function provision(options, arguments)
  local result = minikube(options, joined({ idempotent = true, check = false }, arguments))
  if result.code == 0 then
    return
  end
  local output, lines = {}, data.array {}
  for line in (result.stdout .. '\n' .. result.stderr):gmatch '[^\n]+' do
    table.insert(output, line)
  end
  for index, line in ipairs(output) do
    if index > #output - LINES_IN_ERROR or line:find(CAUSE) then
      table.insert(lines, line)
    end
  end
  local command = handles.shell_line(command_line(options, arguments))
  raise({
    code = 'RB0612', message = ('%s exited with status %d'):format(command, result.code),
    detail = { command = command, exit = result.code, lines = lines },
  }, arguments[1], true)
end

local NO_PROFILE = 85 -- exit status

local function status_of(options)
  return minikube(options, { 'status', '--output=json', reads = true, quiet = true, check = false })
end

--- Whether all of the cluster runs. Of one whose start was cut off minikube says null, with status 0; or, if that was
--- near its end, that all runs and the kubeconfig does not know it.
local function is_running(status)
  local is_json, found = pcall(json.decode, status.stdout)
  if not is_json or type(found) ~= 'table' then
    return false
  end
  local nodes = found[1] and found or { found } -- a list only if there are several
  for _, node in ipairs(nodes) do
    local serves = node.Worker or node.APIServer == 'Running' and node.Kubeconfig == 'Configured'
    if node.Host ~= 'Running' or node.Kubelet ~= 'Running' or not serves then
      return false
    end
  end
  return true
end

--- @class minikube.start.Options: minikube.Options
--- @field cpus? integer number of CPUs
--- @field memory? string amount of memory, such as "4g"
--- @field disk? string disk size, such as "64g"
--- @field driver? string driver, such as "docker" or "kvm2"; default: chosen by minikube
--- @field kubernetes? string Kubernetes version: "v1.33.1"
--- @field addons? string[] addons to enable, such as { "ingress" }
--- @field flags? string[] extra arguments for minikube start

--- @class minikube.Cluster
--- @field context string kubeconfig context, for kubectl.cluster

-- Pairs of option and flag. For an existing cluster, minikube ignores the sizes but still validates them.
local SIZES = { { 'cpus', 'cpus' }, { 'memory', 'memory' }, { 'disk', 'disk-size' } }
local SETTINGS = { { 'driver', 'driver' }, { 'kubernetes', 'kubernetes-version' } }

local function flags_of(options, names)
  local flags = {}
  for _, pair in ipairs(names) do
    local value = options[pair[1]]
    if value then
      table.insert(flags, ('--%s=%s'):format(pair[2], tostring(value)))
    end
  end
  return flags
end

--- Whether the options may change a running cluster.
local function reconfigures(options)
  return options.kubernetes ~= nil or #(options.flags or {}) > 0
end

--- Starts a cluster, creating it if it does not exist. An existing cluster keeps its size. The options
--- kubernetes and flags also apply to a running cluster.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613
--- @param options? minikube.start.Options
--- @return minikube.Cluster
function M.start(options)
  local status = status_of(options)
  if not is_running(status) or reconfigures(options) then
    local sizes = status.code == NO_PROFILE and flags_of(options, SIZES) or {}
    provision(options, joined({ 'start' }, sizes, flags_of(options, SETTINGS), options.flags))
  end
  for _, addon in ipairs(options.addons or {}) do
    provision(options, { 'addons', 'enable', addon })
  end
  return { context = options.profile or 'minikube' }
end

function M.preview.start(options)
  local result = { context = options.profile or 'minikube' }
  if not is_running(status_of(options)) then
    return { changes = true, note = 'starts the cluster, and creates it if it does not exist', result = result }
  elseif reconfigures(options) then
    return { unknown = 'the cluster is running; its version and flags are not compared', result = result }
  elseif #(options.addons or {}) > 0 then
    return { unknown = 'the cluster is running; its addons are not compared', result = result }
  end
  return { changes = false, result = result }
end

--- As people type it: `minikube image ls` says docker.io/library/web:1 for "web:1", or localhost/web:1 with CRI-O.
local function short_name(name)
  name = name:gsub('^docker%.io/', ''):gsub('^library/', ''):gsub('^localhost/', '')
  return name:find ':[^/]*$' and name or name .. ':latest'
end

--- Those of the images that the cluster does not have.
local function missing_of(names, options)
  local there, missing = {}, {}
  for _, name in ipairs(minikube(options, { 'image', 'ls', reads = true, quiet = true, decode = 'lines' }).value) do
    there[short_name(name)] = true
  end
  for _, name in ipairs(names) do
    missing[#missing + 1] = not there[short_name(name)] and name or nil
  end
  return missing
end

--- Loads images into a cluster from the local Docker daemon. An image that is not available locally is pulled from its
--- registry. An image is loaded even if the cluster already has its name.
--- Effect: idempotent
--- Replay: reverts nothing
--- Errors: RB0612 · RB0611 · RB0613 · RB1404 an image was not loaded
--- @param names string[] image names, such as { "shop/api:1.4" }
--- @param options? minikube.Options
function M.images(names, options)
  for _, name in ipairs(names) do
    local result = minikube(options, { 'image', 'load', name, idempotent = true })
    if result.stderr:find('was not found; unable to add it to cache', 1, true) then -- the exit status is 0
      handles.refuse('RB1404', 'minikube image load: the image was not found locally or in its registry: ' .. name,
        ('build the image, or run: docker pull %s; then runbook resume'):format(name))
    end
  end
  -- It ends with 0 also where the cluster is stopped, or could not take the image.
  for _, name in ipairs(names[1] and missing_of(names, options) or {}) do
    if not name:find '@' and not name:find '%.t[ag][rz]' then -- a digest or an archive is never listed so
      handles.refuse('RB1404', ('minikube image load: %s was not loaded into the cluster'):format(name),
        'check that the cluster is running (minikube status) and has disk space (minikube ssh df), then runbook resume')
    end
  end
end

--- @class minikube.mount.Options: minikube.Options
--- @field to string mount point on the cluster's node: "/tmp/site"
--- @field name? string name of the background service; default: "minikube-mount"

--- @class minikube.Mount
--- @field name string name of the background service
--- @field log string path of the service's log

--- Mounts a local directory on the cluster's node and waits until it is mounted. The mount runs as a background service
--- of the run; stop it with service.stop.
--- Effect: idempotent
--- Replay: reverts nothing
--- Errors: RB0901 · RB0903 · RB0905 · RB0611
--- @param folder path local directory to mount
--- @param options minikube.mount.Options
--- @return minikube.Mount
function M.mount(folder, options)
  local is_started, started = pcall(service.start, {
    'minikube', '--profile=' .. (options.profile or 'minikube'), 'mount', folder .. ':' .. options.to,
    name = options.name or 'minikube-mount', restart = 'always',
    ready = { log = 'Successfully mounted', timeout = options.timeout },
  })
  if not is_started then
    raise(started, 'mount')
  end
  return { name = started.name, log = started.log }
end

--- Deletes a cluster and all its data. Succeeds if the cluster does not exist.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613
--- @param options? minikube.Options
function M.delete(options)
  minikube(options, { 'delete', idempotent = true })
end

--- @class minikube.run.Options: minikube.Options, command.Options
--- @field [integer] string the command and its arguments

--- @class minikube.Output
--- @field code integer exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without its trailing newline
--- @field value any stdout, parsed as specified by the decode option
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"

--- Runs any other minikube command.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param options minikube.run.Options
--- @return minikube.Output
function M.run(options)
  local call = handles.over(options)
  call.profile, call.remote = nil, true
  return minikube(options, call)
end

return M
