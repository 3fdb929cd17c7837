-- What the stand-in for a cluster answers: run by stand_ins_test.cc.
local test, fs = require 'stand_ins', require 'fs'

local web = {
  apiVersion = 'apps/v1',
  kind = 'Deployment',
  metadata = { name = 'web' },
  spec = {
    replicas = 2,
    selector = { matchLabels = { app = 'web' } },
    template = {
      metadata = { labels = { app = 'web' } },
      spec = { containers = { { name = 'web', image = 'site/web:1' } } },
    },
  },
}

local function cluster_with(options)
  options = options or {}
  options.namespaces = options.namespaces or { 'web' }
  local defaults = { context = 'admin', namespace = 'web', at = 1790000000 }
  return test.new('cluster', 'kubectl', options, defaults)
end

local function with_image(image)
  local changed = require('json').decode(require('json').encode(web))
  changed.spec.template.spec.containers[1].image = image
  return changed
end

step('what is applied is created, unchanged, then configured', function()
  local cluster = cluster_with()
  test.equal(cluster.apply { objects = { web } },
    { { kind = 'deployment.apps', namespace = 'web', name = 'web', outcome = 'created' } })
  test.equal(cluster.apply { objects = { web } }[1].outcome, 'unchanged')
  test.equal(cluster.apply { objects = { with_image 'site/web:2' } }[1].outcome, 'configured')
  test.equal(cluster.get { object = 'deploy/web' }.metadata.generation, 2)
  test.equal(cluster.get { object = 'deploy/nope' }, nil)
end)

step('pods are ready some seconds after an apply', function()
  local cluster = cluster_with()
  cluster.apply { objects = { web } }
  test.equal(#cluster.list { kind = 'pods', selector = 'app=web' }, 2)
  test.equal(cluster.get { object = 'deployment/web' }.status.readyReplicas, nil)
  test.equal(cluster.get { object = 'deployment/web', at = 1790000010 }.status.readyReplicas, 2)
end)

step('a wait ends when it is there, and the time has gone on', function()
  local cluster = cluster_with()
  cluster.apply { objects = { web } }
  test.equal(cluster.wait { object = 'deployment/web', condition = 'Available' },
    { { kind = 'deployment.apps', namespace = 'web', name = 'web' } })
  test.equal(cluster.rollout_status { object = 'deployment/web' },
    { kind = 'deployment.apps', namespace = 'web', name = 'web', generation = 1, replicas = 2 })
end)

step('an image that cannot be pulled is given up, and the old pods stay', function()
  local cluster = cluster_with { objects = { web }, broken = { 'web:2.0' } }
  web.metadata.namespace = nil -- runbook: ignore
  cluster.apply { objects = { with_image 'site/web:2.0' }, namespace = 'default' }
  local failed = cluster.rollout_status { object = 'deployment/web', namespace = 'default' }
  test.failed(failed, 'RB3110', 'gave up waiting for the rollout of deployment/web: pod web-')
  test.failed(failed, 'RB3110', 'cannot pull image "site/web:2.0" (ImagePullBackOff, tolerated for 2m00s)')
  test.failed(cluster.rollout_status { object = 'deployment/web', namespace = 'default', timeout = '30s' }, 'RB3109',
    'waited 30.0s for the rollout of deployment/web: pod web-')
  test.equal(cluster.get { object = 'deployment/web', namespace = 'default' }.status.readyReplicas, 2)
end)

step('a crashing container is given up after its restarts', function()
  local cluster = cluster_with { crashing = { 'web:3' } }
  cluster.apply { objects = { with_image 'site/web:3' } }
  test.failed(cluster.wait { object = 'deployment/web', condition = 'Available' }, 'RB3110',
    'container web crashed (exit code 1, Error); restart 5 of 5 since the wait began')
end)

step('a job completes, and one that crashes fails in the end', function()
  local cluster = cluster_with { crashing = { 'bad' } }
  local function job(name, image)
    return {
      apiVersion = 'batch/v1',
      kind = 'Job',
      metadata = { name = name },
      spec = {
        backoffLimit = 1,
        template = { spec = { restartPolicy = 'Never', containers = { { name = 'm', image = image } } } },
      },
    }
  end
  cluster.apply { objects = { job('migrate', 'good'), job('fail', 'bad') } }
  test.equal(#cluster.wait { object = 'job/migrate', condition = 'Complete' }, 1)
  test.equal(cluster.list { kind = 'pods', selector = 'job-name=migrate' }[1].status.phase, 'Succeeded')
  test.failed(cluster.wait { object = 'job/fail', condition = 'Complete' }, 'RB3110',
    'gave up waiting for job/fail to be Complete: the job has failed: Failed: BackoffLimitExceeded')
  test.failed(cluster.apply { objects = { job('migrate', 'other') } }, 'RB3106',
    'kubectl apply: spec.template of the Job migrate is immutable')
end)

step('a restart makes new pods, and an undo takes a template back', function()
  local cluster = cluster_with()
  cluster.apply { objects = { web } }
  cluster.apply { objects = { with_image 'site/web:2' } }
  test.equal(cluster.rollout_restart { object = 'deployment/web' }.generation, 3)
  test.equal(cluster.state()['web/deployment.apps/web'].restarts, 1)
  local undone = cluster.rollout_undo { object = 'deployment/web' }
  test.equal({ undone.from, undone.to }, { 3, 1 })
  test.equal(cluster.get { object = 'deploy/web' }.status.readyReplicas, 2)
  test.failed(cluster.rollout_undo { object = 'deployment/web' }, 'RB3104', 'had no working revision')
  test.equal(cluster.rollout_undo { object = 'deployment/web', revision = 2 }.to, 2)
  test.equal(cluster.rollout_undo { object = 'deployment/web', revision = 'previous' }.to, 4)
  test.equal(cluster.get { object = 'deploy/web' }.spec.template.spec.containers[1].image, 'site/web:1')
  test.failed(cluster.rollout_undo { object = 'deployment/web', revision = 9 }, 'RB3104', 'has no revision 9')
  test.failed(cluster.rollout_restart { object = 'pod/web' }, 'RB3104', 'pod/web does not exist in namespace web')
end)

step('a rollback reverts only the changes of its own run', function()
  local cluster = cluster_with { broken = { 'web:3' } }
  local function undo(call)
    call.object = 'deployment/web'
    return cluster.rollout_undo(call)
  end
  cluster.apply { objects = { web }, run = 1 }
  cluster.rollout_status { object = 'deployment/web' }
  test.failed(undo { run = 2 }, 'RB3104', 'has recorded no change')
  test.equal(undo { run = 2, step = 'on_fail' }.to, 1)
  test.equal(undo { run = 2, follows_failure = true }.to, 1)
  local stopped = with_image 'site/web:1'
  stopped.spec.replicas = 0
  cluster.apply { objects = { stopped }, run = 2, step = 'stop' }
  cluster.patch { object = 'deployment/web', patch = { metadata = { labels = { a = 'b' } } }, run = 2, step = 'label' }
  test.equal(undo { run = 2, step = 'undo/label' }.fields, nil)
  test.equal(undo { run = 2, step = 'undo/stop' }.fields, { '/spec/replicas' })
  test.equal(cluster.get { object = 'deploy/web' }.status.readyReplicas, 2)
  cluster.apply { objects = { with_image 'site/web:3' }, run = 3 }
  test.failed(cluster.rollout_status { object = 'deployment/web' }, 'RB3110')
  cluster.apply { objects = { with_image 'site/web:4' }, run = 4 }
  test.failed(undo { run = 3 }, 'RB3107', 'has not recorded as its own')
  test.equal(undo { run = 4 }.to, 1)
end)

step('a change that would not hold, or would remove more than it names, fails', function()
  local cluster = cluster_with { kinds = { 'Widget.example.com' } }
  local held = { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'held', finalizers = { 'a/b' } } }
  local function delete(version, kind)
    return cluster.delete { objects = { held, { apiVersion = version, kind = kind, metadata = { name = 'a' } } } }
  end
  cluster.apply { objects = { held } }
  test.failed(delete('example.com/v1', 'Wigdet'), 'RB3112', 'nothing was deleted')
  test.equal(#delete('removed.example.com/v1', 'Gadget'), 1)
  test.failed(cluster.apply { objects = { held } }, 'RB3111', 'is being deleted')
  cluster.create_secret { name = 'db', data = { user = 'a', password = 'b' }, type = 'Opaque' }
  test.failed(cluster.create_secret { name = 'db', data = { password = 'c' }, type = 'Opaque' }, 'RB3107', ': user.')
  cluster.create_secret { name = 'db', data = { password = 'c' }, type = 'Opaque', replace = true }
  test.equal(cluster.state()['web/secret/db'].data, { password = 'Yw==' })
end)

step('a folder is applied, and what lies deeper only if that is said', function()
  local cluster = cluster_with()
  local manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\n'
  fs.write('more/a.yaml', manifest:format 'a' .. '---\n' .. manifest:format 'b', { parents = true })
  fs.write('more/deep/c.yaml', manifest:format 'c', { parents = true })
  fs.write('more/README.md', 'no manifest')
  test.equal(#cluster.apply { file = 'more' }, 2)
  test.equal(#cluster.apply { file = 'more', recursive = true }, 3)
  test.equal(#cluster.delete { file = 'more/a.yaml', wait = true, timeout = '10m' }, 2)
  test.equal(#cluster.list { kind = 'configmaps' }, 1)
end)

step('patches merge by name, replace, or change step by step', function()
  local cluster = cluster_with()
  cluster.apply { objects = { web } }
  local function patch(content, kind)
    return cluster.patch { object = 'deployment/web', patch = content, type = kind or 'strategic' }
  end
  local more = { spec = { template = { spec = { containers = { { name = 'proxy', image = 'proxy:1' } } } } } }
  test.equal(patch(more).changed, true)
  test.equal(#cluster.get { object = 'deployment/web' }.spec.template.spec.containers, 2)
  test.equal(patch(more).changed, false)
  patch({ { op = 'remove', path = '/spec/template/spec/containers/1' },
    { op = 'add', path = '/metadata/labels', value = { a = 'b' } } }, 'json')
  test.equal(#cluster.get { object = 'deployment/web' }.spec.template.spec.containers, 1)
  test.failed(patch({ { op = 'test', path = '/spec/replicas', value = 7 } }, 'json'), 'RB3106')
  patch({ spec = { replicas = 5 } }, 'merge')
  cluster.apply { objects = { web } }
  test.equal(cluster.get { object = 'deployment/web' }.spec.replicas, 2)
  test.equal(cluster.get { object = 'deployment/web' }.metadata.labels, { a = 'b' })
end)

step('secrets are written, hidden, kept, and shown by the state alone', function()
  local cluster = cluster_with()
  test.equal(cluster.create_secret { name = 'login', data = { password = 'hunter2' }, type = 'Opaque' }.outcome,
    'serverside-applied')
  test.equal(cluster.get { object = 'secret/login' }.data.password, '(redacted)')
  test.equal(cluster.get { object = 'secret/login', keep = { p = '/data/password' } }.data.password, 'hunter2')
  test.equal(cluster.list { kind = 'secrets', keep = { ['p *'] = '/*/data/password' } }[1].data.password, 'hunter2')
  test.equal(cluster.state()['web/secret/login'].data.password, 'aHVudGVyMg==')
  cluster.patch { object = 'secret/login', patch = { stringData = { password = 'by hand' } }, type = 'merge' }
  test.failed(cluster.create_secret { name = 'login', data = { password = 'hunter2' }, type = 'Opaque' }, 'RB3107')
end)

step('a difference is shown without the values of secrets', function()
  local cluster = cluster_with()
  local function settings(colour)
    local both = { colour = colour, token = colour }
    return { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'a' }, data = both }
  end
  cluster.apply { objects = { settings 'green' } }
  test.equal(cluster.diff { objects = { settings 'green' } }, { changed = false, text = '' })
  local text = cluster.diff { objects = { settings 'red' } }.text
  test.equal(text:match '^[^@]+', '--- live/v1.ConfigMap.web.a\n+++ merged/v1.ConfigMap.web.a\n')
  local changed = '\n-  colour: green\n-  token: (redacted)\n+  colour: red\n+  token: (redacted)\n'
  test.equal(text:find(changed, 1, true) ~= nil, true)
  test.equal(cluster.diff { objects = { web } }.changed, true)
end)

local function quota(hard)
  return { apiVersion = 'v1', kind = 'ResourceQuota', metadata = { name = 'small', namespace = 'web' },
    spec = { hard = hard } }
end

step('a quota keeps pods from being made, and a wait says so', function()
  local cluster = cluster_with { objects = { quota { pods = '1' } } }
  cluster.apply { objects = { web } }
  test.equal(#cluster.list { kind = 'pods' }, 1)
  test.failed(cluster.rollout_status { object = 'deployment/web', timeout = '5m' }, 'RB3109',
    'is forbidden: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1')
  cluster.delete { object = 'quota/small' }
  test.equal(cluster.rollout_status { object = 'deployment/web' }.replicas, 2)
end)

step('an update that a quota leaves no room for takes the place of old pods, where the deployment may lack some',
  function()
    local cluster = cluster_with { objects = { quota { pods = '2' } } }
    cluster.apply { objects = { web } }
    cluster.rollout_status { object = 'deployment/web' }
    cluster.apply { objects = { with_image 'site/web:2' } }
    test.failed(cluster.rollout_status { object = 'deployment/web', timeout = '5m' }, 'RB3109', 'exceeded quota')
    local strategy = { rollingUpdate = { maxUnavailable = 1 } }
    cluster.patch { object = 'deployment/web', patch = { spec = { strategy = strategy } } }
    test.equal(cluster.rollout_status { object = 'deployment/web' }.replicas, 2)
  end)

step('a quota of processors and memory counts what containers ask for', function()
  local cluster = cluster_with { objects = { quota { ['requests.cpu'] = '1', memory = '1Gi', services = '0' } } }
  local service = { apiVersion = 'v1', kind = 'Service', metadata = { name = 'web' }, spec = {} }
  test.failed(cluster.apply { objects = { service } }, 'RB3103',
    'services "web" is forbidden: exceeded quota: small, requested: services=1, used: services=0, limited: services=0')
  local function pod(name, resources)
    return { apiVersion = 'v1', kind = 'Pod', metadata = { name = name }, spec = {
      containers = { { name = 'app', image = 'web:1', resources = resources } },
    } }
  end
  test.failed(cluster.apply { objects = { pod 'a' } }, 'RB3103',
    'failed quota: small: must specify memory for: app; requests.cpu for: app')
  cluster.apply { objects = { pod('b', { requests = { cpu = '600m', memory = '512Mi' } }) } }
  test.failed(cluster.apply { objects = { pod('c', { limits = { cpu = '0.5', memory = '256Mi' } }) } }, 'RB3103',
    'requested: requests.cpu=500m, used: requests.cpu=600m, limited: requests.cpu=1')
end)

step('a namespace that is being deleted is refused until it is gone', function()
  local cluster = cluster_with()
  cluster.apply { objects = { web } }
  cluster.delete { object = 'namespace/web', wait = false }
  test.failed(cluster.create_namespace { name = 'web' }, 'RB3111', 'namespace web has been terminating since 2026-')
  test.failed(cluster.apply { objects = { web } }, 'RB3111', 'the namespace is being deleted')
  test.equal(cluster.wait { object = 'namespace/web', deleted = true }, require('json').decode '[]')
  test.equal(cluster.create_namespace { name = 'web' }.outcome, 'created')
  test.equal(cluster.list { kind = 'deployments' }, require('json').decode '[]')
end)

step('containers print, run commands and take files', function()
  local cluster = cluster_with {
    objects = { web },
    logs = { ['deployment/web'] = 'starting\nlistening on 80\nmore' },
    exec = function(call)
      return call.argv[1] == 'false' and { code = 1 } or '{"free": 7}'
    end,
  }
  local function here(call)
    call.namespace, call.object = 'default', call.object or 'deployment/web'
    return call
  end
  test.equal(cluster.logs(here { tail = 1 }).lines, { 'more' })
  test.equal(cluster.logs(here { follow = true, until_line = 'listening' }).ended, 'line')
  test.failed(cluster.logs(here { follow = true, until_line = 'nothing' }), 'RB3109', 'no line contained "nothing"')
  test.equal(cluster.exec(here { argv = { 'df' }, decode = 'json', reads = true }).value.free, 7)
  test.failed(cluster.exec(here { argv = { 'false' } }), 'RB3113', 'in deployment/web, false exited with status 1')
  test.equal(cluster.state().commands, { ['default/deployment/web: false'] = 1 })
  local pod = 'pod/' .. cluster.list { kind = 'pods', namespace = 'default' }[1].metadata.name
  fs.write('web.conf', 'port 80')
  cluster.cp(here { object = pod, path = '/etc/web.conf', upload = 'web.conf' })
  cluster.cp(here { object = pod, path = '/etc/web.conf', download = 'copy.conf' })
  test.equal(fs.read 'copy.conf', 'port 80')
  cluster.cp(here { object = pod, path = '/tmp/', upload = 'web.conf' })
  cluster.cp(here { object = pod, path = '/tmp/web.conf', download = 'backups/' })
  test.equal(fs.read 'backups/web.conf', 'port 80')
  local forward = cluster.port_forward(here { port = 80, local_port = 'auto' })
  test.equal(forward.address, '127.0.0.1:' .. forward.port)
  test.equal(cluster.answers['service.stop'] { name = forward.name }.stopped, true)
  test.equal(cluster.answers['service.stop'] { name = forward.name }.stopped, false)
end)

step('other controllers, other kinds and the cluster itself are as the test says', function()
  local cluster = cluster_with {
    version = '1.31',
    contexts = { 'admin', 'other' },
    kinds = { 'Certificate.cert-manager.io' },
    denied = { 'create deployments' },
    status = { Certificate = function(_, seconds)
      return { conditions = { { type = 'Ready', status = seconds >= 20 and 'True' or 'False' } } }
    end },
  }
  local version = 'cert-manager.io/v1'
  cluster.apply { objects = { { apiVersion = version, kind = 'Certificate', metadata = { name = 'web' }, spec = {} } } }
  test.equal(cluster.wait { object = 'certificate/web', condition = 'Ready' }[1].kind, 'certificate.cert-manager.io')
  test.equal(cluster.version().server, '1.31.0')
  test.equal(cluster.can_i { verb = 'create', kind = 'deployments' }, false)
  test.equal(cluster.can_i { verb = 'get', kind = 'deployments' }, true)
  test.equal(cluster.connect { context = 'other' }.context, 'other')
  test.failed(cluster.connect { context = 'nope' }, 'RB3108')
  test.failed(cluster.get { object = 'pod/a', context = false }, 'RB0308', 'does not specify a context')
  test.failed(cluster.get { object = 'pod/a', namespace = false }, 'RB0308', 'does not specify a namespace')
end)

step('what happened twice is in the state, what was only said twice is not', function()
  local one, two = cluster_with(), cluster_with()
  for _, cluster in ipairs { one, two, two } do
    cluster.apply { objects = { web }, at = cluster == two and 1790000500 or nil }
    cluster.create_secret { name = 'login', data = { a = 'b' }, type = 'Opaque' }
    cluster.label { object = 'deployment/web', labels = { a = 'b' }, overwrite = true }
  end
  test.equal(one.state(), two.state())
  two.rollout_restart { object = 'deployment/web' }
  test.equal(two.state()['web/deployment.apps/web'].restarts, 1)
end)
