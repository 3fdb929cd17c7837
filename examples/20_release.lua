-- A release with a health check and a rollback. Its test, 20_release_test.lua, mocks the servers.
--
--   runbook test examples/20_release_test.lua; runbook test --crash examples/20_release_test.lua

local http = require 'http'
local process = require 'process'

local p = recipe {
  summary = 'Publish the site, and roll back if it is not healthy',
  params = { host = param.string { default = 'web1' } },
}
local site = p.host .. ':/srv/site/'

local function copy(from, to)
  process.run { 'rsync', '-a', '--delete', from, to, idempotent = true }
end

step('save the old site', function()
  copy(site, 'old/')
end)
step('publish the new one', function()
  copy('new/', site)
end)

local healthy = pcall(wait_until, 'it is healthy', { timeout = '2m' }, function()
  return http.get('http://' .. p.host .. '/health').status == 200
end)
if not healthy then
  step('bring the old one back', function()
    copy('old/', site)
  end)
  fail { 'the new site is not healthy: the old one is back', final = true }
end
