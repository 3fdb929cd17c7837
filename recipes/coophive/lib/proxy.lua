-- The way from https to the solver: a site of nginx, or whatever the user has, and whether it lets everything through.

local http = require 'http'
local process = require 'process'

local proxy = {}

local FILE = '/etc/nginx/conf.d/coophive.conf'

--- Jobs bring large files, and take long; events come by websocket.
local SITE = [[
server {
  listen %s ssl;
  server_name %s;
  ssl_certificate "%s";
  ssl_certificate_key "%s";
  client_max_body_size 0;
  location / {
    proxy_pass http://127.0.0.1:%d;
    proxy_http_version 1.1;
    proxy_set_header Host $host;
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header Connection $http_connection;
    proxy_read_timeout 1h;
    proxy_request_buffering off;
  }
}
]]

--- Waits until a URL answers well, and says meanwhile why it does not.
--- @param title string of the wait
--- @param url string
--- @param timeout string
--- @param hint string what helps
function proxy.wait(title, url, timeout, hint)
  local problem
  wait_until(title, {
    timeout = timeout,
    every = '2s',
    why = function()
      return ('%s. %s'):format(hint, problem)
    end,
  }, function()
    local answers, said = pcall(http.get, url)
    problem = said.message
    return answers
  end)
end

--- Writes the site on the host of the solver, and has nginx take it.
--- Errors: RB1212: nginx rejects it. The previous site is restored, because nginx would not start with the new one
--- @param host ssh.Host
--- @param p table parameters url, certificate, certificate_key, solver_port
function proxy.write(host, p)
  local name, port = p.url:match '^https://([^/:]+):?(%d*)'
  step('configure nginx', function()
    local previous = step('read the previous site', function()
      local found = host:run { 'cat', FILE, reads = true, check = false }
      return found.code == 0 and found.stdout
    end)
    host:write {
      FILE, SITE:format(port == '' and '443' or port, name, p.certificate, p.certificate_key, p.solver_port),
    }
    local tried = host:run { 'nginx', '-t', reads = true, check = false }
    if tried.code ~= 0 then
      if previous then
        host:write { FILE, previous }
      else
        host:run { 'rm', '-f', FILE, idempotent = true }
      end
      fail {
        ('nginx on %s rejected the site configuration: %s')
          :format(host.name, tried.stderr:match '%[emerg%] ([^\n]+)' or tried.stderr),
        hint = 'the certificate and certificate_key parameters must name files on that host. Correct them, then start '
          .. 'a new run',
        final = true,
      }
    end
    host:sh { 'nginx -s reload || systemctl start nginx.service', idempotent = true }
  end)
end

--- Waits until the solver answers by its public URL, and checks that websockets get through.
--- @param p table parameters url, solver_port
function proxy.check(p)
  proxy.wait('wait for the public solver URL', p.url .. '/api/v1/deals', '2m',
    ('the proxy must forward all requests to port %d'):format(p.solver_port))
  step('check the websocket proxy', function()
    local said = process.run({
      'curl', '--silent', '--http1.1', '--max-time', '3', '--output', '/dev/null', '--write-out', '%{http_code}',
      '--header', 'Connection: Upgrade', '--header', 'Upgrade: websocket', '--header', 'Sec-WebSocket-Version: 13',
      '--header', 'Sec-WebSocket-Key: cnVuYm9vayBydW5ib29rIQ==', p.url .. '/api/v1/ws', reads = true, check = false,
    }).text
    if said ~= '101' then
      fail {
        ('the proxy at %s does not forward websockets: it responded with status %s'):format(p.url, said),
        hint = 'in nginx, set proxy_http_version 1.1 and the Upgrade and Connection headers; then runbook resume',
      }
    end
  end)
end

return proxy
