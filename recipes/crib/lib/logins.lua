-- The logins of cribbit.sh: at AWS, and at its registry, from which docker and helm take images and charts. They are
-- looked at before anything is deployed; other registries are not asked.

local process = require 'process'

local logins = {}

--- What aws, docker and helm write about where they are not known, or not any more. What else is wrong, a network or a
--- missing image, is for the deployment to tell.
local REFUSALS = { 'unauthorized', 'forbidden', 'credentials', 'token', 'expired', 'sso session' }

--- The registry of an image or a chart; nil if it is not at AWS.
--- @return table? { host, region }
local function registry_of(address)
  local host = address:gsub('^oci://', ''):match '^[^/]*'
  local region = host:match '^%d+%.dkr%.ecr%.([%w-]+)%.amazonaws%.com'
  return region and { host = host, region = region } or nil
end

--- Whether a command that only looks is refused. One that is not installed, or does not end, is not.
local function is_refused(argv)
  local ok, ran = pcall(process.run, { argv = argv, reads = true, check = false, timeout = '1m' })
  local said = ok and ran.code ~= 0 and ran.stderr:lower() or ''
  for _, words in ipairs(REFUSALS) do
    if said:find(words, 1, true) then
      return true
    end
  end
  return false
end

local function login_command(registry, login)
  return ('aws ecr get-login-password --region %s | %s --username AWS --password-stdin %s'):format(
    registry.region, login, registry.host)
end

--- What has to be typed before a deployment can work.
local function missing(chart, image, p)
  local commands = {}
  if is_refused { 'aws', 'sts', 'get-caller-identity' } then
    commands[1] = 'aws sso login'
  end
  if chart and is_refused { 'helm', 'show', 'chart', p.chart } then
    commands[#commands + 1] = login_command(chart, 'helm registry login')
  end
  -- Without a tag the image is built here, and pushed.
  if image and not p.image_tag and is_refused { 'docker', 'manifest', 'inspect', p.image .. ':latest' } then
    commands[#commands + 1] = login_command(image, 'docker login')
  end
  return commands
end

--- Refuses logins that are missing or over, in a step, and says what to type.
--- @param p table parameters chart, image, image_tag
function logins.check(p)
  local chart, image = registry_of(p.chart), registry_of(p.image)
  return (chart or image) and step('check AWS and registry credentials', function()
    local commands = missing(chart, image, p)
    if #commands > 0 then
      fail {
        'the credentials for AWS or its registry are missing or have expired',
        hint = table.concat(commands, '; ') .. '; then runbook resume',
        exit = 40,
      }
    end
  end)
end

return logins
