-- The work of the ssh benchmark. bare.sh and deploy.py do the same.
local ssh = require 'ssh'

local hosts = {}
for number = 1, tonumber(env 'HOSTS') do
  hosts[number] = 'host' .. number
end

each('host', hosts, { jobs = tonumber(env 'JOBS') }, function(name)
  local host = ssh.host { name, config = 'config' }
  host:write(name .. '.conf', 'port = 8080\n')
  for _ = 1, 5 do
    host:run { 'uname', '-s' }
  end
end)
