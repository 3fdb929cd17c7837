-- Brings up a Quorum chain and its web application on minikube. A second run does only the work that is missing.
--
--   runbook run recipes/kaleido/cluster -p racecourse=../racecourse

local existing = require 'existing'
local given = require 'given'
local images = require 'images'
local kubectl = require 'kubectl'
local minikube = require 'minikube'
local ours = require 'ours'
local proof = require 'proof'
local webapp = require 'webapp'

local p = recipe {
  name = 'kaleido/cluster',
  summary = 'Bring up a Quorum chain and its web application on minikube',
  params = {
    nodes = param.integer { default = 5, min = 3, max = 50, may_change = true, help = 'number of nodes in the chain' },
    racecourse = param.path {
      required = false, help = "directory of the racecourse web application's checkout; must contain a Dockerfile",
    },
    keys = param.path {
      default = 'keys/kaleido', help = "directory for the chain's keys, which are created once and never overwritten",
    },
    profile = param.string { default = 'minikube', help = 'minikube profile' },
    cpus = param.integer { default = 4, may_change = true, help = 'number of CPUs; applies only when the cluster is '
      .. 'created' },
    memory = param.string { default = '4g', may_change = true, help = 'cluster memory size; applies only when the '
      .. 'cluster is created' },
    disk = param.string { default = '64g', may_change = true, help = 'cluster disk size; applies only when the cluster '
      .. 'is created' },
    manifests = param.path {
      required = false, help = 'directory of kaleido-project manifests to use instead of the built-in ones',
    },
    files = param.path {
      default = '../quorum-tools/examples/tmp',
      help = 'directory of the keys and genesis file that setup.sh generated; used only with the manifests parameter',
    },
    without = param.list {
      of = param.enum(given.CORRECTIONS), default = {}, may_change = true,
      help = 'built-in manifest corrections to skip; used only with the manifests parameter',
    },
  },
  needs = { kubectl = '>=1.27', minikube = '>=1.24' },
  lock = 'kaleido',
}

if p.manifests and p.racecourse then
  fail { 'the parameters manifests and racecourse cannot be combined: the manifests include a web '
    .. 'application', exit = 2 }
end
local chain, has_pages = p.manifests and given or ours, p.manifests or p.racecourse

local made = step('start minikube', { timeout = '30m' }, function()
  return minikube.start {
    profile = p.profile, cpus = p.cpus, memory = p.memory, disk = p.disk, addons = has_pages and { 'ingress' },
  }
end)
local cluster = kubectl.cluster { context = made.context, namespace = 'default' }
step('check for another chain', function() existing.check(cluster, p) end)
step('load the images', { timeout = '30m', on_replay = 'repeat' }, function()
  images.load(chain.IMAGES, p.profile)
end)

-- The first Service of a cluster is its own: "10.96.0.1".
local range = step('find the Service IP range', function()
  return cluster:get('service/kubernetes').spec.clusterIP:match '^.*%.'
end)
local names, connect_to = chain.up(cluster, p, range)
local block, check_again = proof.of(cluster, names)
output { block = block, connect_to = connect_to }

if p.racecourse then
  webapp.up(cluster, p, { url = connect_to, block = block })
end
local web = has_pages and webapp.url(p.profile)
if web then
  output { web = web }
end

-- Nodes may have gone since the proof, which a resume does not repeat.
check_again(web)
