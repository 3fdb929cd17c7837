-- The chain of the user's own manifests and keys: those of kaleido-project and quorum-tools, which do not work as they
-- are. Each correction has a name, by which it can be left out.

local crypto = require 'crypto'
local data = require 'data'
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local minikube = require 'minikube'
local process = require 'process'
local state = require 'state'
local webapp = require 'webapp'
local yaml = require 'yaml'

local given = {}

given.IMAGES = { 'jpmorganchase/quorum:latest', 'jpmorganchase/constellation:latest', 'test/racecourse:latest' }

--- Of the StatefulSet of a node, which one it is: "node-set-3" is 3.
local function number_of(object)
  return object.kind == 'StatefulSet' and tonumber(object.metadata.name:match '^node%-set%-(%d+)$') or nil
end

local function backend_of(old)
  return old and { service = { name = old.serviceName, port = { number = old.servicePort } } }
end

-- What is done to an object, and what it may need besides. `facts` has `id`, the public half of the bootnode's key, and
-- `range`, how addresses of Services begin.
local CORRECTIONS = {
  -- The address of the bootnode has the key of the author.
  { 'bootnode-key', function(object, facts)
    local container = number_of(object) and object.spec.template.spec.containers[1] or {}
    for _, words in pairs { container.command, container.args } do
      for index, word in ipairs(words) do
        words[index] = word:gsub('enode://%x+@', 'enode://' .. facts.id .. '@')
      end
    end
  end },
  -- Nodes ask the bootnode by UDP.
  { 'udp', function(object)
    if object.kind == 'Service' and object.metadata.name == 'bootnode-service' then
      object.spec.ports[1].protocol = 'UDP'
    end
  end },
  -- Nodes have no address that stays, and no Service has the port of raft: no block is ever made.
  { 'addresses', function(object, facts)
    local number = number_of(object)
    return number and {
      apiVersion = 'v1', kind = 'Service', metadata = { name = 'node-' .. number },
      spec = {
        clusterIP = facts.range .. (100 + number), publishNotReadyAddresses = true,
        selector = { ['statefulset.kubernetes.io/pod-name'] = object.metadata.name .. '-0' },
        ports = {
          { name = 'rpc', port = 8545 }, { name = 'websocket', port = 8546 }, { name = 'constellation', port = 9000 },
          { name = 'peers', port = 30303 }, { name = 'raft', port = 50400 },
        },
      },
    }
  end },
  -- Each node knows its own account alone, and the web application was sent to another one each time.
  { 'one-node', function(object)
    if object.kind == 'Service' and object.metadata.name == 'node-service' then
      object.spec.selector = { ['statefulset.kubernetes.io/pod-name'] = 'node-set-1-0' }
    end
  end },
  -- Kubernetes 1.22 has no Ingress of extensions/v1beta1, and all paths were sent to /.
  { 'ingress', function(object)
    if object.apiVersion ~= 'extensions/v1beta1' then
      return
    end
    local spec, notes = object.spec, object.metadata.annotations or {}
    object.apiVersion = 'networking.k8s.io/v1'
    notes['nginx.ingress.kubernetes.io/rewrite-target'] = nil
    spec.defaultBackend, spec.backend = backend_of(spec.backend), nil
    for _, rule in ipairs(spec.rules or {}) do
      for _, path in ipairs(rule.http.paths) do
        path.pathType, path.backend = 'Prefix', backend_of(path.backend)
      end
    end
  end },
}

given.CORRECTIONS = {}
for index, correction in ipairs(CORRECTIONS) do
  given.CORRECTIONS[index] = correction[1]
end

-- In which order they are applied, after all others.
local ORDER = {
  PersistentVolume = 1, PersistentVolumeClaim = 2, Service = 3, StatefulSet = 4, Deployment = 5, Ingress = 6,
}

-- Of what is waited for.
local WORKLOADS = { StatefulSet = true, Deployment = true, DaemonSet = true }

--- The corrected manifests of a folder.
--- @param folder string
--- @param facts table
--- @param left_out table<string, true> corrections
--- @return table[]
local function objects_of(folder, facts, left_out)
  local objects = {}
  for _, file in ipairs(fs.glob('*.yaml', { root = folder })) do
    -- One port has two numbers: kubectl takes the last, and we refuse it.
    local text = fs.text(folder .. '/' .. file):gsub('(containerPort: %d+)\n%s+containerPort: %d+', '%1')
    for _, object in pairs(yaml.decode_all(text)) do -- an empty document is a null, at which ipairs would end
      if not data.is_null(object) then
        objects[#objects + 1] = object
        for _, correction in ipairs(CORRECTIONS) do
          objects[#objects + 1] = not left_out[correction[1]] and correction[2](object, facts) or nil
        end
      end
    end
  end
  table.sort(objects, function(a, b)
    local first, second = ORDER[a.kind] or 0, ORDER[b.kind] or 0
    return first < second or first == second and a.metadata.name < b.metadata.name
  end)
  return objects
end

local FOLDER = '.runbook/kaleido-files'
local ARCHIVE = '/data/kaleido-files.tar' -- on the cluster's machine

local function take_files_back()
  fs.remove(FOLDER, { recursive = true })
end

--- Copies the files of quorum-tools to where the nodes look for them.
--- @param p table parameters files, profile
--- @param count integer how many nodes
--- @param range? string how addresses of Services begin; those in the files stay if absent
local function bring_files(p, count, range)
  step('prepare the node files', function()
    take_files_back() -- of a copy that was cut off, with other addresses
    fs.copy(p.files, FOLDER, { parents = true })
    for number = 1, range and count or 0 do
      for _, name in ipairs {
        'ethereum/static-nodes.json', 'ethereum/permissioned-nodes.json', 'constellation/tm.conf',
      } do
        local path = ('%s/qdata_%d/%s'):format(FOLDER, number, name)
        -- 172.13.0.2 and .3 were the two containers of the first node, .4 and .5 those of the second …
        fs.write(path, (fs.read(path):gsub('172%.13%.0%.(%d+)', function(last)
          return range .. (100 + math.floor(tonumber(last) / 2))
        end)))
      end
    end
  end)
  local folders = {}
  for number = 0, count do
    folders[number + 1] = 'qdata_' .. number
  end
  local function on_machine(command)
    minikube.run { 'ssh', '--', command, profile = p.profile, idempotent = true }
  end
  step('upload the node files', function()
    process.run { cwd = FOLDER, idempotent = true, 'tar', '-cf', 'files.tar', unpack(folders) }
    minikube.run { 'cp', FOLDER .. '/files.tar', ARCHIVE, profile = p.profile, idempotent = true }
  end)
  each('extract the node files', folders, { retry = 5 }, function(folder)
    on_machine(('sudo tar -xof %s -C /data %s'):format(ARCHIVE, folder))
  end)
  step('remove temporary files', function()
    on_machine('sudo rm -f ' .. ARCHIVE)
    take_files_back()
  end)
end

--- Runs a group whose name describes its input, so that a resume applies a corrected input. If the input returns to an
--- earlier version, the name gets a number, because the group of that version has already finished.
--- @param key string of the project state, which has the number of times that this run has used each name
--- @param name string
--- @param body fun()
local function versioned_group(key, name, body)
  if step_path() ~= '' then -- each call by a parent recipe has its own groups
    key = key .. '/' .. step_path()
  end
  local record = setup(function()
    return state.get(key) or {}
  end)
  if record.run ~= run_id() then
    record = { run = run_id(), uses = {} }
  end
  if record.latest ~= name then
    record.latest, record.uses[name] = name, (record.uses[name] or 0) + 1
  end
  group(record.uses[name] == 1 and name or ('%s (%d)'):format(name, record.uses[name]), function()
    step('record the version', function()
      state.put(key, record)
    end)
    body()
  end)
end

--- Brings the chain up.
--- @param cluster kubectl.Cluster
--- @param p table parameters manifests, files, without, profile
--- @param range string how addresses of Services begin
--- @return string[] names of the nodes' StatefulSets
--- @return string where the web application finds a node
function given.up(cluster, p, range)
  finally(take_files_back) -- a run that is cancelled leaves no keys behind
  local facts = { range = range, id = eth.public_key(secret('bootnode key', { file = p.files .. '/qdata_0/nodekey' })) }
  local left_out, names, workloads = {}, {}, {}
  for _, name in ipairs(p.without) do
    left_out[name] = true
  end
  -- Each time, since people correct them. What fails is raised outside, or the run could not be cancelled.
  local are_read, objects = unpack(setup(function()
    return { pcall(objects_of, p.manifests, facts, left_out) }
  end))
  if not are_read then
    error(objects, 0)
  end
  for _, object in ipairs(objects) do
    names[#names + 1] = number_of(object) and object.metadata.name or nil
    if WORKLOADS[object.kind] then
      workloads[#workloads + 1] = ('%s/%s'):format(object.kind:lower(), object.metadata.name)
    end
  end
  -- Before the pods: without files they crash, and wait longer each time.
  local files = ('files of %d nodes%s'):format(#names, left_out.addresses and ', as they are' or '')
  versioned_group(('kaleido/%s/files'):format(p.profile), files, function()
    bring_files(p, #names, not left_out.addresses and range)
  end)
  step('make released volumes available', { on_replay = 'repeat' }, function()
    for _, object in ipairs(objects) do
      local name = 'persistentvolume/' .. object.metadata.name
      local volume = object.kind == 'PersistentVolume' and cluster:get(name)
      if volume and (volume.status or {}).phase == 'Released' then -- it waits for a claim that is deleted
        cluster:patch(name, { spec = { claimRef = data.null } })
      end
    end
  end)
  webapp.wait_for_ingress(cluster)
  local manifests = 'manifests ' .. crypto.sha256(json.encode(objects)):sub(1, 8)
  versioned_group(('kaleido/%s/manifests'):format(p.profile), manifests, function()
    step('apply the supplied manifests', { retry = 5 }, function()
      return cluster:apply { objects = objects, all_namespaces = true }
    end)
    each('wait for the workloads', workloads, { jobs = #workloads }, function(name)
      return cluster:rollout_status { name, timeout = '10m' }
    end)
  end)
  return names, 'http://node-service:8545'
end

return given
