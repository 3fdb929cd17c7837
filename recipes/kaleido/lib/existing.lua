-- Protects a chain that the cluster already has. Both kinds of chain use the same Services, and raft cannot tell their
-- nodes apart, so a second chain would disconnect the first and be corrupted by it.

local fs = require 'fs'
local minikube = require 'minikube'

local existing = {}

--- The advice for deleting the chain. This run holds the lock that `down` needs, so it must be cancelled first.
--- @param profile string
--- @return string
function existing.deletion_hint(profile)
  return ('To delete the chain instead, run: runbook cancel @last; runbook run recipes/kaleido/down -p profile=%s')
    :format(profile)
end

--- @param message string
--- @param remedy string how a new run can use the existing chain
--- @param profile string
local function reject(message, remedy, profile)
  fail {
    message, exit = 12,
    hint = ('to keep the chain, run: runbook cancel @last, then start a new run %s. %s')
      :format(remedy, existing.deletion_hint(profile)),
  }
end

local HASH_KEYS = "sudo find /data/ -maxdepth 3 -path '/data/qdata_*/nodekey' -exec sha256sum {} +"

--- Fails if copying `files` would replace a node key on the cluster's machine.
--- @param files string
--- @param profile string
local function check_keys(files, profile)
  local hashes = minikube.run({ 'ssh', '--', HASH_KEYS, profile = profile, reads = true }).stdout
  for hash, path in hashes:gmatch '(%x+)  /data(/%S+)' do
    if fs.exists(files .. path) and fs.sha256(files .. path) ~= hash then
      reject('the existing chain was created with different keys than those in ' .. files,
        "with the chain's keys in -p files=FOLDER", profile)
    end
  end
end

--- Fails if the cluster has a chain of the other kind, or one made from other files. Call it in a step.
--- @param cluster kubectl.Cluster
--- @param p { manifests?: string, files: string, profile: string }
function existing.check(cluster, p)
  local has_built_in, has_custom = false, false
  for _, set in ipairs(cluster:list 'statefulsets') do
    local name, labels = set.metadata.name, set.metadata.labels or {}
    if name:find '^node%-%d+$' and labels.app == 'quorum' then
      has_built_in = true
    elseif name:find '^node%-set%-%d+$' then
      has_custom = true
    end
  end
  if has_built_in and has_custom then
    fail {
      'the cluster has two chains, which corrupt each other: the StatefulSets node-N and node-set-N', exit = 12,
      hint = 'remove one set with kubectl delete statefulset, then runbook resume. '
        .. existing.deletion_hint(p.profile),
    }
  elseif has_built_in and p.manifests then
    reject('the cluster already has the built-in chain', 'without -p manifests, or with another profile', p.profile)
  elseif has_custom and not p.manifests then
    reject('the cluster already has a chain from your manifests', 'with -p manifests=FOLDER, or with another profile',
      p.profile)
  elseif has_custom then
    check_keys(p.files, p.profile)
  end
end

return existing
