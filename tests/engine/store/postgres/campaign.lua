-- The recipe of campaign_test.mjs. Each step has one side effect, which campaign_ledger.mjs counts.
local eth, fs, http, process = require 'eth', require 'fs', require 'http', require 'process'

local p = recipe {
  params = {
    name = param.string {},
    effects = param.json { help = 'a list of { name, kind, address }' },
    jobs = param.integer {},
    chain_url = param.url { env = 'CHAIN_URL' },
    service_url = param.url { env = 'SERVICE_URL' },
  },
  lock = function(p)
    return p.name
  end,
}
local chain = eth.chain { url = p.chain_url, key = secret('key', { env = 'PAYER_KEY' }) }

-- The pauses let faults hit both before and after the side effect.
local function append(directory, effect, creates)
  local script = 'echo before; sleep 0.06; umask 0; echo "$HOST_NAME" >> "$0"; sleep 0.06; echo after'
  process.run { 'sh', '-c', script, directory .. effect.name, creates = creates }
end

local function append_here(effect)
  append('made/', effect)
end

local function append_remotely(effect)
  append('/srv/', effect)
end

local function post(effect)
  http.request { method = 'POST', url = p.service_url .. '/' .. effect.name }
end

local function local_probe(effect)
  return {
    probe = function()
      return fs.exists('made/' .. effect.name) and outcome.done(true) or outcome.not_done()
    end,
  }
end

local function remote_probe(effect)
  return {
    evidence = 'remote',
    probe = function()
      local count = http.request { method = 'GET', url = p.service_url .. '/' .. effect.name }.body
      return count ~= '0' and outcome.done(true) or outcome.not_done()
    end,
  }
end

local kinds = {
  ['payment'] = { act = function(effect) chain:transfer { to = effect.address, value = 1 } end },
  ['creates'] = { act = function(effect) append('made/', effect, 'made/' .. effect.name) end },
  ['command, local probe'] = { act = append_here, options = local_probe },
  ['command, remote probe'] = { act = append_remotely, options = remote_probe },
  ['command'] = { act = append_remotely },
  ['request, remote probe'] = { act = post, options = remote_probe },
  ['request'] = { act = post },
}

each('effects', p.effects, { key = 'name', jobs = p.jobs }, function(effect)
  local kind = kinds[effect.kind]
  step('act', kind.options and kind.options(effect) or {}, function()
    kind.act(effect)
  end)
end)
