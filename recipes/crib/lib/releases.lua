-- Checks for Chainlink releases that are known not to work. Any other version passes. For the body of a step.

local capability_ids = require 'capability_ids'
local nodes = require 'nodes'

local releases = {}

--- @param node table
--- @return string version
--- @return number minor of a 2.x release; infinity for any other version
local function version_of(node)
  local version = nodes.api(node):build_info().version
  return version, tonumber(version:match '^v?2%.(%d+)%.') or math.huge
end

--- Rejects nodes that cannot run the jobs of several DONs, or do not offer the DONs' trigger.
--- @param list table[] nodes
--- @param trigger? string the ID of the streams trigger
function releases.check_several_dons(list, trigger)
  for _, node in ipairs(list) do
    local version, minor = version_of(node)
    if minor < 17 then
      fail {
        ('%s runs Chainlink %s, which supports neither the OCR3 contract nor the feed jobs of several DONs')
          :format(node.name, version),
        hint = 'run "runbook cancel @last", deploy the nodes with Chainlink 2.18, and start again',
        exit = 2,
      }
    elseif minor <= 18 and trigger and trigger ~= capability_ids.DEFAULT_TRIGGER then
      fail {
        ('the DONs use %s, but Chainlink %s offers only %s, so the workflow would not run')
          :format(trigger, version, capability_ids.DEFAULT_TRIGGER),
        hint = 'run this recipe again with --restart. Correct the dons parameter, or replace a registry that has this '
          .. 'ID with -p fresh_contracts=true',
        exit = 2,
      }
    end
  end
end

--- Rejects a release that cannot start with [EVM.Workflow] in its configuration.
--- @param node table
function releases.check_overrides(node)
  if version_of(node) == '2.14.0' then
    fail {
      'Chainlink 2.14.0 does not start with the generated overrides ("failed to initialize write target: no live nodes '
        .. 'available")',
      hint = 'run this recipe again with --restart and another image, such as -p image_tag=v2.18.0',
      exit = 2,
    }
  end
end

return releases
