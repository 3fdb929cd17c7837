-- A node on Kubernetes that does not fetch the whole chain, but begins with a snapshot: a Job in its namespace brings
-- headers and unspent outputs, and fills the stores with them. lib/seed.lua does that for a node of this machine.

local cluster = require 'cluster'
local miner = require 'miner'
local process = require 'process'
local seed = require 'seed'

local snapshot = {}

-- The Job, and the Secret with the URL, in which a login may be.
local NAME = 'teranode-seed'

--- What the Job runs, in bash, with the URL of HASH.utxo-set. The next pod goes on where one has ended: what has
--- arrived stays, and the seeder passes over outputs that a store has. Of headers that is true of new versions alone:
--- they are filled in first, and once. wget prints URLs with their login: the log gets the names of the files alone.
snapshot.FILL = seed.FILL .. [[
set -o pipefail
HASH=${URL##*/} HASH=${HASH%.utxo-set}
mkdir -p /data/seed
cd /data/seed
if [ ! -e all-is-in ]; then
  for kind in utxo-headers.sha256 utxo-set.sha256 utxo-headers utxo-set; do
    printf '%s\n' "${URL%/*}/$HASH.$kind" | wget --continue --no-verbose --input-file=- 2>&1 |
      sed 's,https\?://[^ ]*/,,g'
  done
  for kind in utxo-headers utxo-set; do
    sha256sum --check "$HASH.$kind.sha256" || { rm "$HASH.$kind"; exit 1; }
  done
  if [ ! -e headers-are-in ]; then
    fill . "$HASH" headers -skipUTXOs
    touch headers-are-in
  fi
  fill . "$HASH" UTXOs -skipHeaders
  touch all-is-in
fi
rm -f "$HASH".* # which takes a while
rm -r /data/seed
]]

--- Returns the Job. It has the settings and the disk that the pods of the services have.
local function job(options)
  local sources = {}
  for index, name in ipairs(options.secrets) do
    sources[index] = { secretRef = { name = name } }
  end
  sources[#sources + 1] = { configMapRef = { name = 'teranode-config' } }
  return {
    apiVersion = 'batch/v1', kind = 'Job', metadata = { name = NAME, labels = cluster.LABELS },
    spec = { template = { spec = {
      restartPolicy = 'Never',
      containers = { {
        name = 'seed', image = options.image, command = { 'bash', '-euc', snapshot.FILL }, envFrom = sources,
        env = { { name = 'URL', valueFrom = { secretKeyRef = { name = NAME, key = 'url' } } } },
        volumeMounts = { { name = 'shared', mountPath = '/data' } },
      } },
      volumes = { { name = 'shared', persistentVolumeClaim = { claimName = 'cluster-storage' } } },
    } } },
  }
end

--- Returns the Job, and whether it has a condition; nil if there is none.
local function find_job(one, condition)
  local there = one.place:get('job/' .. NAME)
  for _, its in ipairs(there and there.status and there.status.conditions or {}) do
    if its.type == condition and its.status == 'True' then
      return there, true
    end
  end
  return there, false
end

--- Ends the run where the URL of a snapshot is that of something else.
--- @param url string https://HOST/…/HASH.utxo-set
function snapshot.check(url)
  step('validate the snapshot URL', function()
    local looked = process.sh { -- Lua does not see the name of the file: long parts of a URL may be keys
      [[grep -Eqx 'https?://.+/[0-9a-fA-F]{64}\.utxo-set' <<<"$URL"]], env = { URL = url }, reads = true, quiet = true,
      check = false,
    }
    if looked.code ~= 0 then
      fail {
        'the snapshot must be the URL of a HASH.utxo-set file', exit = 2, final = true,
        hint = "the snapshot's directory on the server must also contain HASH.utxo-headers, and both files need a "
          .. '.sha256 checksum file. README.md explains how to get these files',
      }
    end
  end)
end

--- Fills the stores of a miner none of whose services has run yet. Another one stays as it is.
--- @param one teranode.Miner
--- @param options teranode.ClusterOptions
--- @param url string that of snapshot.check
function snapshot.plant(one, options, url)
  step('load the snapshot', { timeout = '3d', on_replay = 'repeat' }, function()
    miner.make(one, options) -- the operator makes its disk
    if one.place:get(cluster.KIND .. '/' .. one.name).spec.blockchain.enabled then
      return log 'the node already has data'
    end
    local _, has_failed = find_job(one, 'Failed')
    if has_failed then
      one.place:delete('job/' .. NAME)
    end
    one.place:create_secret(NAME, { url = url })
    one.place:apply { objects = { job(options) } }
    one.place:wait { 'job/' .. NAME, condition = 'Complete', timeout = '3d' }
  end)
end

--- Ends the run if a snapshot has filled only a part of the stores, for the body of a step: services would take that
--- for all there is.
--- @param one teranode.Miner
function snapshot.expect_whole(one)
  local there, is_whole = find_job(one, 'Complete')
  if there and not is_whole then
    fail {
      ('a snapshot was only partly loaded into the stores of %s'):format(one.name), final = true,
      hint = 'to continue loading, run the same command with the same snapshot. To start over, run the remove_miner '
        .. 'recipe and empty the stores',
    }
  end
end

--- Removes the Job and its Secret, once the services run.
--- @param one teranode.Miner
function snapshot.forget(one)
  step('delete the seed job', function()
    one.place:delete('job/' .. NAME)
    one.place:delete('secret/' .. NAME)
  end)
end

return snapshot
