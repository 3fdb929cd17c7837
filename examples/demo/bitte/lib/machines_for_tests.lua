-- Mocks for the tests of recipes/bitte and its demo: the machines of a cluster, with vault, consul and nomad on them.

local repository = require 'repository_for_tests'

local M = {}

-- Patterns of the commands that succeed without changing the mock's state.
local ACCEPTED = {
  '^true$', '^nix%-env %-p %S+ %-%-set ', '^mkdir %-p /var/lib/', '^mkdir %-p /run/systemd/',
  '^rm %-f /run/systemd/', '^systemctl daemon%-reload$', '^systemctl start %-%-no%-block s3%-upload$',
}

local CORE_1 = '198.51.0.10'

-- The files that bitte creates on core-1 when the cluster first starts.
local BOOTSTRAP_FILES = {
  ['/var/lib/vault/vault.enc.json'] = '{"root_token":"root-of-vault"}', ['/var/lib/vault/.bootstrap-done'] = '',
  ['/var/lib/nomad/bootstrap.token'] = 'root-of-nomad\n', ['/var/lib/nomad/.bootstrap-done'] = '',
}

local function accept(command)
  for _, pattern in ipairs(ACCEPTED) do
    if command:find(pattern) then
      return {}
    end
  end
  error('unknown command on a machine: ' .. command)
end

--- The machines. Their services fail so often before they run, or are stopped until somebody starts them.
--- @param failures? table<string, integer|string> "consul 198.51.1.10" = 2, or = "stopped"
--- @param there? table<string, string> addresses of those that are set up already
--- @return table mock
--- @return table cluster for tests to change: `files`, `registered` (Vault, by address), and `replace(address)`
function M.machines(failures, there)
  local systems, switched, files, restarted, fails = {}, {}, {}, {}, failures or {}
  for _, ip in pairs(there or {}) do
    systems[ip], switched[ip] = '/nix/store/there', '/nix/store/there'
  end
  local registered, is_bootstrapped = { [CORE_1] = true }, false
  local function replace(host)
    systems[host], switched[host] = nil, nil
    is_bootstrapped = is_bootstrapped and next(systems) ~= nil
    for path in pairs(BOOTSTRAP_FILES) do
      files[host .. path] = nil
    end
  end
  local function host_of(call)
    return type(call.host) == 'table' and call.host.name or call.host
  end
  local function status(call)
    local host = host_of(call)
    local left = fails[('%s %s'):format(call.name, host)] or 0
    local exists = systems[host] ~= nil and call.name ~= 's3-upload'
    if exists and (not switched[host] or left == 'stopped') then -- it was cut off before it started them, or by hand
      return { exists = true, active = false, state = 'inactive', sub = 'dead', result = 'success' }
    end
    return {
      exists = exists, active = exists and left == 0, state = left == 0 and 'active' or 'activating',
      sub = left == 0 and 'running' or 'auto-restart', result = left == 0 and 'success' or 'exit-code',
    }
  end
  return {
    ['ssh.run'] = function(call)
      local words, host = call.list, host_of(call)
      if words[1] == 'systemctl' and words[2] == 'show' then
        local shown = {}
        for index = 4, #words do
          local is = status { name = words[index]:match '^[^.]+', host = host }
          shown[#shown + 1] = ('LoadState=%s\nActiveState=%s\nSubState=%s\n')
            :format(is.exists and 'loaded' or 'not-found', is.state, is.sub)
        end
        return { stdout = table.concat(shown, '\n') }
      elseif words[1] == 'readlink' then
        return { text = ('%s\n%s'):format(systems[host] or '/nix/store/image', switched[host] or words[4]) }
      elseif words[1] == 'test' and words[3]:find 'switched' then
        return { code = switched[host] and 0 or 1 }
      elseif words[1] == 'ln' then
        switched[host] = words[3]
        return {}
      elseif words[1] == 'grep' and words[4] == '/etc/ready' then -- the first switch removes the file
        local exists = not systems[host] and repository.has_working_user_data(call)
        return { code = exists and 0 or 2 }
      elseif words[1]:find 'switch%-to%-configuration$' then
        systems[host] = words[1]:match '^(.*)/bin/'
        files[host .. '/etc/ssl/certs/full.pem'] = repository.certificate(call)
        if host == CORE_1 and not is_bootstrapped then
          is_bootstrapped = true
          for path, content in pairs(BOOTSTRAP_FILES) do
            files[host .. path] = content
          end
        end
        return { code = 4 } -- some service always fails at the first start
      elseif words[1] == 'test' then
        return { code = files[host .. words[3]] and 0 or 1 }
      elseif words[1] == 'touch' then
        files[host .. words[2]] = ''
        return {}
      elseif words[1] == 'cat' then
        local content = files[host .. words[2]]
        return content and { stdout = content, text = content:match '[^\n]*' } or { code = 1 }
      elseif words[1] == 'curl' and words[#words]:find '/service/name/vault$' then
        return { text = registered[host] and '200' or '404' }
      elseif words[1] == 'curl' and words[#words]:find '^https:' then -- Vault and Nomad
        return { text = is_bootstrapped and '200' or '501' }
      elseif words[1] == 'curl' and words[#words]:find '/v1/acl/' then
        return { text = systems[host]:find '%-acl$' and '403' or '401' }
      elseif words[1] == 'curl' and words[#words]:find '/v1/status/leader$' then
        return { text = '"172.16.0.10:8300"' }
      end
      return accept(table.concat(words, ' '))
    end,
    ['ssh.read'] = function(call) return files[host_of(call) .. call.path] end,
    ['ssh.write'] = function(call)
      files[host_of(call) .. call.path] = call.content
      return call.path
    end,
    ['ssh.forward'] = function(call) return { address = '127.0.0.1:' .. call.remote_port, name = call.name } end,
    ['service.stop'] = {},
    ['systemd.status'] = status,
    ['systemd.restart'] = function(call)
      local name = ('%s %s'):format(call.name, host_of(call))
      restarted[#restarted + 1] = name
      registered[host_of(call)] = registered[host_of(call)] or call.name == 'vault'
      fails[name] = math.max((tonumber(fails[name]) or 0) - 1, 0)
      return status(call)
    end,
    ['systemd.logs'] = { 'no leader' },
    state = function() return { systems = systems, restarted = restarted } end,
  }, { files = files, registered = registered, replace = replace }
end

--- Vault, consul and nomad, which are well. `state` has the authorities that vault was given.
function M.hashicorp()
  local signed = {}
  return {
    ['vault.login'] = 'correct-horse',
    ['vault.list'] = { 'cert', 'fullchain', 'key' },
    ['vault.health'] = { state = 'standby', leader = 'https://172.16.1.10:8200' },
    ['vault.run'] = function(call)
      if call.path:find 'generate' then
        return { value = { data = { csr = 'request' } } }
      elseif call.path:find 'set%-signed' then
        signed[#signed + 1] = call.json.certificate
        return { value = {} }
      end
      assert(call.path:find 'cert/ca$', 'unknown vault path ' .. call.path)
      return { value = { data = { certificate = (signed[#signed] or ''):match '^[^\n]*' } } }
    end,
    ['consul.health'] = { leader = '172.16.0.10:8300', peers = { 'a', 'b', 'c' } },
    ['consul.run'] = function(call)
      assert(call.path == '/v1/agent/members', 'unknown consul path ' .. call.path)
      return { value = { { Status = 1 } } }
    end,
    ['nomad.run'] = function(call)
      if call.path == '/v1/nodes' then
        return { value = { { Status = 'ready' }, { Status = 'ready' } } }
      end
      assert(call.path == '/v1/status/peers', 'unknown nomad path ' .. call.path)
      return { value = { 1, 2, 3 } }
    end,
    state = function() return signed end,
  }
end

return M
