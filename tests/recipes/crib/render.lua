-- Renders job specs, overrides and OCR3 configurations from inputs.json into rendered.json, for upstream_test.mjs.
local fs, json = require 'fs', require 'json'
local crypto, ocr3_check = require 'crypto', require 'ocr3_check'
local jobspecs, ocr3, overrides = require 'jobspecs', require 'ocr3', require 'overrides'

local function job(role, era, values, bootstrap_keys, keys)
  return jobspecs[role] {
    template = jobspecs.of_era(era)[role], chain_id = values.chain_id, contract = values.contract, keys = keys,
    bootstrapper = jobspecs.bootstrapper { peer_id = bootstrap_keys.P2PPeerID, host = values.bootstrap_host },
  }
end

local function texts(seed, late)
  local all = {
    seed_bootstrap = job('bootstrap', 'seed', seed, seed.nodes[1]),
    late_bootstrap = job('bootstrap', 'late', late, late.dons[1].nodes[1]),
    late_oracle = job('oracle', 'late', late, late.dons[1].nodes[1], late.oracle),
    seed_overrides = overrides.seed(seed),
    preprovision = overrides.late_pre(late),
    postprovision = overrides.late_post(late),
  }
  for index = 2, #seed.nodes do
    all['seed_oracle_' .. index] = job('oracle', 'seed', seed, seed.nodes[1], seed.nodes[index])
  end
  return all
end

local function configuration(options)
  if options.check_keys then ocr3_check.keys('ocr_config.json', options.config) end
  options.shared_secret = crypto.keccak256('shared'):sub(3, 34) -- upstream's secrets
  options.ephemeral_key = crypto.keccak256('ephemeral'):sub(3)
  return { call = ocr3.set_config(options), notes = ocr3.check(options) }
end

step('render', function()
  local inputs = json.decode(fs.read 'inputs.json')
  local rendered = inputs.ocr3 and configuration(inputs.ocr3) or texts(inputs.seed, inputs.late)
  fs.write('rendered.json', json.encode(rendered))
end)
