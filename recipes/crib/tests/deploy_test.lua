-- The pods: deployed by a devspace that the test plays, to a cluster that it plays, too.
local test = require 'test'
local time = require 'time'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

local UNTIL = '2130-01-31T120000Z'
local FAR = '2130-01-31T12:00:00Z'

--- Runs a recipe in the namespace crib-a, with the settings of devspace.yaml.
local function run(recipe, answers, params, more)
  local options = { calls = answers, params = params, env = pods_of.settings {
    DEVSPACE_NAMESPACE = 'crib-a', KEYSTONE_ETH_HTTP_URL = 'http://chain.test',
  } }
  params.context = 'x'
  for name, value in pairs(more or {}) do
    options[name] = value
  end
  return test.run('../' .. recipe .. '.lua', options)
end

local function label_of(pods, space)
  return pods.cluster.state()['namespace/' .. space].metadata.labels['cleanup.kyverno.io/ttl']
end

test('the pods are deployed, the namespace is labelled, and the nodes\' addresses are told', function()
  local answers, pods = pods_of.new()
  test.equal(run('deploy', answers, { at = FAR }).outputs, {
    namespace = 'crib-a', revision = 1, nodes = { 'https://crib-a-node-1.example.test' }, lives_until = UNTIL,
  })
  test.equal(label_of(pods, 'crib-a'), UNTIL)
  -- Again: the namespace lives as long as before, also if a colleague deploys it.
  crib.says(run('deploy', answers, { image_tag = 'v8', usual_ttl = '72h' }),
    ('expires at %s (unchanged)'):format(UNTIL))
  test.equal({ pods.deploys[2].tag, pods.deploys[2].env.NS_TTL }, { 'v8', UNTIL })
end)

test('a deployment of which no new pod runs fails, and says why', function()
  local failed = run('deploy', (pods_of.new { broken = { 'chainlink:v9' } }), { at = FAR, image_tag = 'v9' })
  test.equal({ failed.exit, failed.error.code }, { 1, 'RB3110' })
  crib.says(failed, 'cannot pull image "example.test/chainlink:v9"')
end)

test('a node with another image tag fails the deployment', function()
  local answers, pods = pods_of.new()
  run('deploy', answers, { at = FAR, image_tag = 'v7' })
  pods.fixed_tag = 'v7'
  local failed = run('deploy', answers, { image_tag = 'v8' })
  test.equal(failed.exit, 1)
  crib.says(failed, 'app-node-1 has the image tag v7 instead of v8')
end)

test('all settings that a deployment lacks are named at once', function()
  local failed = run('deploy', (pods_of.new()), { namespace = 'crib-a' }, { env = {} })
  test.equal({ failed.exit, failed.status }, { 2, 'cancelled' })
  for variable in pairs(pods_of.settings { KEYSTONE_ETH_HTTP_URL = '' }) do
    crib.says(failed, variable)
  end
end)

test('the settings of crib/.env are taken as they stand there', function()
  local answers, pods = pods_of.new()
  local key = ('ab'):rep(32)
  local lines = { '# For keystone provisioning', 'AWS_REGION=us-west-2', 'NS_TTL=72h', 'KEYSTONE_ACCOUNT_KEY=' .. key }
  for name, value in pairs(pods_of.settings { KEYSTONE_ETH_HTTP_URL = 'http://chain.test' }) do
    lines[#lines + 1] = name .. '=' .. value
  end
  local ran = run('deploy', answers, { at = FAR, namespace = 'crib-a' }, {
    env = {}, files = { ['.env'] = table.concat(lines, '\n') }, params_file = '.env',
  })
  test.equal({ ran.exit, pods.deploys[1].env.DEVSPACE_IMAGE }, { 0, 'example.test/chainlink' })
  assert(not table.concat(ran.log, '\n'):find(key, 1, true))
end)

test('where AWS or its registry does not know who deploys, the logins are named', function()
  local registry = '123456789012.dkr.ecr.us-west-2.amazonaws.com'
  local answers, pods = pods_of.new()
  local refusals = {
    ['aws sts get-caller-identity'] = 'Error loading SSO Token: Token for crib does not exist\n',
    ['helm show chart oci://' .. registry .. '/chart'] = 'Error: unexpected status code 401 Unauthorized\n',
    ['docker manifest inspect ' .. registry .. '/chainlink:latest'] = 'no basic auth credentials\n',
  }
  answers.process = function(call)
    return { code = 1, stderr = refusals[table.concat(call.argv, ' ')] }
  end
  local refused = run('deploy', answers, {
    at = FAR, image = registry .. '/chainlink', chart = ('oci://%s/chart'):format(registry),
  })
  test.equal({ refused.exit, #pods.deploys }, { 40, 0 })
  local password = 'aws ecr get-login-password --region us-west-2 | '
  local login = ' login --username AWS --password-stdin ' .. registry
  crib.says(refused, ('aws sso login; %shelm registry%s; %sdocker%s'):format(password, login, password, login))
  test.equal(run('deploy', answers, { at = FAR, image = registry .. '/chainlink' }).exit, 40)
  answers.process = { code = 1, stderr = 'no such manifest\n' } -- of an image that is built here
  test.equal({ refused:resume({ calls = answers }).exit, #pods.deploys }, { 0, 1 })
end)

test('a pipeline that runs the old provisioner is refused, and nothing is deployed', function()
  local answers, pods = pods_of.new()
  pods.line = 'deploy-contracts --accountkey=x'
  local refused = run('deploy', answers, { at = FAR })
  crib.says(refused, 'the pipeline deploy in devspace.yaml runs deploy-contracts, which would deploy and fund')
  test.equal({ refused.exit, #pods.deploys }, { 2, 0 })
end)

test('overrides are rejected if devspace.yaml does not read them', function()
  local answers, pods = pods_of.new()
  local files = { files = { ['mine.yaml'] = 'helm:\n' } }
  pods.create = 'create_deployments app'
  local rejected = run('deploy', answers, { at = FAR, overrides = 'mine.yaml' }, files)
  crib.says(rejected, 'devspace.yaml never reads $CRIB_CLUSTER_OVERRIDES', '--from-file "$CRIB_CLUSTER_OVERRIDES"')
  test.equal({ rejected.exit, #pods.deploys }, { 2, 0 })
  test.equal(run('deploy', answers, { at = FAR }).exit, 0) -- without overrides
  pods.create = 'create_deployments app --from-file mine.yaml'
  test.equal({ rejected:resume().exit, #pods.deploys }, { 0, 2 })
  -- The next deployment would drop the overrides that the namespace has.
  pods.create = 'create_deployments app'
  test.equal({ run('deploy', answers, {}).exit, #pods.deploys }, { 2, 2 })
end)

test('overrides that tell of another namespace\'s contracts are not deployed', function()
  local answers, pods = pods_of.new()
  local refused = run('deploy', answers, { at = FAR, overrides = 'mine.yaml' }, {
    files = { ['mine.yaml'] = '# of the namespace crib-b\nhelm:\n' },
  })
  crib.says(refused, 'refers to the contracts of crib-b, not of crib-a')
  test.equal({ refused.exit, #pods.deploys }, { 2, 0 })
  local told = '# of the namespace crib-a\nhelm:\n'
  test.equal(refused:resume({ files = { ['mine.yaml'] = told } }).exit, 0)
  -- Who deploys again need not have them.
  run('deploy', answers, {})
  test.equal({ pods.deploys[1].told, pods.deploys[2].told }, { told, told })
  -- Pods that the deployment has replaced have read new ones.
  run('deploy', answers, { overrides = 'new.yaml', image_tag = 'v8' }, { files = { ['new.yaml'] = 'helm:\n' } })
  test.equal(pods.cluster.state()['crib-a/deployment.apps/app-node-1'].restarts, nil)
end)

test('a namespace lives until a time that is counted from now, or as it was said', function()
  local answers, pods = pods_of.new { namespaces = { 'crib-a' } }
  local first = run('ttl', answers, { ttl = '7d' })
  local counted = first.outputs.lives_until
  test.equal(label_of(pods, 'crib-a'), counted)
  local ends = time.parse(('%sT%s:%s:%sZ'):format(counted:match '^(.*)T(%d%d)(%d%d)(%d%d)Z$'))
  assert(math.abs(ends - first.at / 1000 - 7 * 24 * 3600) < 600, counted)
  test.equal(run('ttl', answers, { ttl = '7d', relative = true }).outputs.lives_until, '7d')
  local past = run('ttl', answers, { at = '2020-01-31T12:00:00Z' })
  test.equal(past.exit, 2)
  crib.says(past, '2020-01-31T12:00:00Z is in the past')
end)

test('only namespaces of CRIB clusters are acted on, unless somebody says so', function()
  local answers = pods_of.new { namespaces = { 'monitoring' } }
  for recipe, new_namespace in pairs { ttl = false, deploy = false, purge = 'crib-b', fresh = 'crib-b' } do
    local refused = run(recipe, answers, { namespace = 'monitoring', new_namespace = new_namespace or nil })
    test.equal(refused.exit, 2)
    crib.says(refused, 'monitoring is not a CRIB namespace')
  end
  test.equal(run('ttl', answers, { namespace = 'monitoring', at = FAR, any_namespace = 'yes' }).exit, 0)
end)
