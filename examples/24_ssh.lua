-- Deploys a service to a remote host: copies it over ssh, starts it with systemd, and checks its health on the host.
-- Its test, 24_ssh_test.lua, mocks the host.
--
--   runbook test examples/24_ssh_test.lua; runbook test --crash examples/24_ssh_test.lua

local ssh, systemd = require 'ssh', require 'systemd'

local p = recipe {
  summary = 'Run the shop on a host',
  params = { host = param.string { help = 'ssh destination' }, version = param.string { help = 'such as 2.1' } },
}
local web = ssh.host { p.host, sudo = true }

-- Each version has its own directory, so the unit file changes, and the service restarts, only for a new version.
local folder = '/opt/shop/' .. p.version
local unit = ([[
[Service]
ExecStart=%s/serve --port 8080
DynamicUser=yes
Restart=always

[Install]
WantedBy=multi-user.target
]]):format(folder)

on_fail(function()
  if situation().failure.path == 'it answers' then
    for _, line in ipairs(systemd.logs('shop', { host = web, lines = 20 })) do
      log(line)
    end
  end
end)

step('copy it there', function() return web:copy_to('build/shop', folder) end)
step('start it', function() return systemd.unit('shop', unit, { host = web }) end)
wait_until('it answers', { timeout = '1m' }, function()
  return web:run { 'curl', '-fsS', 'http://localhost:8080/health', reads = true }.text
end)
