-- Converts a job spec to its canonical text, so that the comments and layout of a template do not affect the job's ID.
--
-- The IDs of existing jobs are hashes of this text. Any change to the output replaces those jobs, and a node must
-- restart after its oracle job is replaced.

local json = require 'json'
local toml = require 'toml'

local job_format = {}

-- The text before and after the spec, by the format that the template's first line names.
local PADDING = { canonical = '', ['canonical-padded'] = '\n' }

local KEY_ORDER = {
  'type', 'schemaVersion', 'name', 'workflowId', 'workflowName', 'workflow', 'workflowOwner', 'contractID', 'feedID',
  'contractConfigTrackerPollInterval', 'forwardingAllowed', 'maxTaskDuration', 'ocrKeyBundleID', 'p2pv2Bootstrappers',
  'relay', 'pluginType', 'transmitterID', 'observationSource', 'chainID', 'enableTriggerCapability',
  'triggerCapabilityName', 'triggerCapabilityVersion', 'command', 'ocrVersion', 'pluginName', 'providerType',
  'telemetryType', 'strategyName', 'publicKey', 'evm', 'aptos',
}
local TABLE_ORDER = { 'relayConfig', 'pluginConfig', 'onchainSigningStrategy' }

local function format_value(settings, key)
  local value = settings[key]
  if key == 'p2pv2Bootstrappers' and settings.pluginType == 'plugin' then
    return ('[\n  "%s",\n]'):format(table.concat(value, '",\n  "'))
  elseif key == 'strategyName' or key == 'publicKey' then
    return ("'%s'"):format(value)
  elseif key == 'workflow' or key == 'observationSource' then
    return ('"""\n%s"""'):format(value)
  end
  return json.encode(value)
end

local function add_settings(lines, settings)
  for _, key in ipairs(KEY_ORDER) do
    if settings[key] ~= nil then
      lines[#lines + 1] = ('%s = %s'):format(key, format_value(settings, key))
    end
  end
end

--- Returns the canonical text, or nil if it would not have the same settings.
local function convert(text)
  local spec, lines = toml.decode(text), {}
  add_settings(lines, spec)
  for _, name in ipairs(TABLE_ORDER) do
    if spec[name] then
      lines[#lines + 1] = ('\n[%s]'):format(name)
      add_settings(lines, spec[name])
      if spec[name].config then
        lines[#lines + 1] = ('[%s.config]'):format(name)
        add_settings(lines, spec[name].config)
      end
    end
  end
  local converted = table.concat(lines, '\n')
  if json.encode { toml.decode(converted) } == json.encode { spec } then
    return converted
  end
end

--- Converts a spec whose first line names a format. Any other spec is returned unchanged, and so is one that has
--- additional keys, or that is invalid, which the chainlink module reports.
--- @param text string a rendered template
--- @return string
function job_format.apply(text)
  local padding = PADDING[text:match '^# format: (%S+)']
  if not padding then
    return text
  end
  local is_valid, converted = pcall(convert, text)
  if not is_valid or not converted then
    return text
  end
  return padding .. converted .. padding
end

return job_format
