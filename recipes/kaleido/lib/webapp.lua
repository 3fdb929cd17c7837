-- The web application, and the way to it from outside the cluster.

local docker = require 'docker'
local http = require 'http'
local minikube = require 'minikube'

local webapp = {}

local PORT = 3000
local LABELS = { app = 'racecourse' }
local BACKEND = { service = { name = 'racecourse', port = { number = PORT } } }

-- Node.js loads this script before racecourse. It does not load web3 itself, because web3 starts another Node.js
-- process for each synchronous request.
local PRELOAD = [[
// One second after it deploys its contract, racecourse forces a new block with an empty transaction.
const Module = require('module');
const originalRequire = Module.prototype.require;
const patched = new Set();

function patch(provider) {
  const { send, sendAsync } = provider;

  // The transaction has no recipient. Quorum 21 rejects that, and racecourse would crash.
  provider.send = function (request, ...rest) {
    const [transaction] = request.params || [];
    if (request.method === 'eth_sendTransaction' && !transaction.to && !transaction.data) {
      transaction.to = transaction.from;
      this.emptyTransaction = request;
    }
    return send.call(this, request, ...rest);
  };

  // On a slow machine, web3 starts to watch for blocks only afterwards. The login would hang without another block.
  provider.sendAsync = function (request, callback) {
    return sendAsync.call(this, request, (error, response) => {
      if (request.method === 'eth_newBlockFilter' && this.emptyTransaction) {
        sendAsync.call(this, this.emptyTransaction, (failure, sent) => console.log('New block:', failure || sent));
      }
      callback(error, response);
    });
  };
}

Module.prototype.require = function (name) {
  const loaded = originalRequire.call(this, name);
  if (name === 'web3' && loaded.providers && !patched.has(loaded)) {
    patched.add(loaded);
    patch(loaded.providers.HttpProvider.prototype);
  }
  return loaded;
};
]]

-- Takes a node's URL and a block hash. Prints the hash if the node has that block, and otherwise the problem.
local FIND_BLOCK = [[
const [url, hash] = process.argv.slice(1);
const options = { ...require('url').parse(url), method: 'POST', headers: { 'Content-Type': 'application/json' } };
const request = require('http').request(options, (response) => {
  let body = '';
  response.on('data', (chunk) => (body += chunk));
  response.on('end', () => console.log(body.includes(`"hash":"${hash}"`) ? hash : `no block ${hash} in ${body}`));
});
request.on('error', (error) => console.log(error.message));
request.end(JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_getBlockByHash', params: [hash, false] }));
]]

--- What it consists of, in the cluster.
--- @param image string
--- @return table[] manifests
function webapp.objects(image)
  return {
    {
      apiVersion = 'v1', kind = 'Service', metadata = { name = 'racecourse', labels = LABELS },
      spec = { selector = LABELS, ports = { { port = PORT } } },
    },
    {
      apiVersion = 'apps/v1', kind = 'Deployment', metadata = { name = 'racecourse', labels = LABELS },
      spec = {
        selector = { matchLabels = LABELS },
        template = {
          metadata = { labels = LABELS },
          spec = {
            containers = { {
              name = 'racecourse', image = image, ports = { { containerPort = PORT } },
              env = { { name = 'NODE_OPTIONS', value = '--require /preload/login.js' } },
              volumeMounts = { { name = 'preload', mountPath = '/preload' } },
              readinessProbe = { httpGet = { path = '/', port = PORT } },
            } },
            volumes = { { name = 'preload', configMap = { name = 'racecourse-preload' } } },
          },
        },
      },
    },
    {
      apiVersion = 'networking.k8s.io/v1', kind = 'Ingress', metadata = { name = 'racecourse', labels = LABELS },
      spec = { rules = { { http = { paths = { { path = '/', pathType = 'Prefix', backend = BACKEND } } } } } },
    },
    {
      apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'racecourse-preload', labels = LABELS },
      data = { ['login.js'] = PRELOAD },
    },
  }
end

--- Before the ingress runs, no manifest with an Ingress is accepted.
--- @param cluster kubectl.Cluster
function webapp.wait_for_ingress(cluster)
  step('wait for the ingress', function()
    cluster:in_namespace('ingress-nginx'):wait {
      kind = 'pods', selector = 'app.kubernetes.io/component=controller', condition = 'Ready', timeout = '10m',
    }
  end)
end

--- Waits until its page is there.
--- @param profile string name of the cluster
--- @return string its URL
function webapp.url(profile)
  local url = step('read the minikube IP', function()
    return 'http://' .. minikube.run({ 'ip', profile = profile, reads = true }).text
  end)
  wait_until('wait for the web application URL', { timeout = '5m' }, function()
    return http.get(url).status == 200
  end)
  return url
end

--- @class kaleido.Chain
--- @field url string the node address that users enter at the login
--- @field block string hash of a block that the node has

--- Waits until the web application's pod can read the chain. A login would deploy a contract, so it is not tried.
--- @param cluster kubectl.Cluster
--- @param chain kaleido.Chain
local function wait_for_chain(cluster, chain)
  local reason
  wait_until('wait for the chain connection', { timeout = '2m', why = function() return reason end }, function()
    local output = cluster:exec({
      'node', '--eval', FIND_BLOCK, chain.url, chain.block,
      object = 'deployment/racecourse', timeout = '30s', reads = true,
    }).text
    reason = ('%s: %s'):format(chain.url, output)
    return output == chain.block
  end)
end

--- Builds it, and brings it up.
--- @param cluster kubectl.Cluster
--- @param p table parameters racecourse, profile
--- @param chain? kaleido.Chain the chain that it must reach
function webapp.up(cluster, p, chain)
  -- Named by its content: another one replaces the pods of the last.
  local image = step('build the web application', { timeout = '20m' }, function()
    local id = docker.build(p.racecourse, { tag = 'test/racecourse' })
    local name = 'test/racecourse:' .. id:match(':(%x+)'):sub(1, 12)
    docker.command { 'tag', id, name, idempotent = true }
    return name
  end)
  step('load the web application image', { timeout = '10m' }, function()
    minikube.images({ image }, { profile = p.profile })
  end)
  webapp.wait_for_ingress(cluster)
  step('deploy the web application', { retry = 5 }, function()
    cluster:apply { objects = webapp.objects(image) }
  end)
  step('wait for the web application', function()
    cluster:rollout_status { 'deployment/racecourse', timeout = '10m' }
  end)
  if chain then
    wait_for_chain(cluster, chain)
  end
end

return webapp
