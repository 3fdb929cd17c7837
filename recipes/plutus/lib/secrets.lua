-- What jobs read from vault, and what a person has to make for it.

local jobs = require 'jobs'
local vault = require 'vault'

local secrets = {}

local APPLICATION = [[
1. Open https://github.com/settings/applications/new, or *OAuth Apps* in the settings of the organisation.
2. *Homepage URL* is `%s`, *Authorization callback URL* is `%s`.
3. *Generate a new client secret*, and paste it here with the *Client ID*.
]]

--- What steps call a secret: "marlowe github".
local function title_of(path)
  return path:match('[^/]+/[^/]+$'):gsub('/', ' ')
end

--- The secrets that these jobs read, by path.
--- @param rendered table<string, table> jobs by name
--- @return table<string, table> { fields: table<string, true>, callback } of jobs.secrets
function secrets.of(rendered)
  local found = {}
  for _, job in pairs(rendered) do
    for _, one in ipairs(jobs.secrets(job)) do
      local all = found[one.path] or { fields = {} }
      for _, field in ipairs(one.fields) do
        all.fields[field] = true
      end
      found[one.path], all.callback = all, all.callback or one.callback
    end
  end
  return found
end

--- The server that the parameters name; nil where no job reads a secret.
--- @param p table parameters vault, vault_token
--- @param needed table of secrets.of
--- @return vault.Server?
function secrets.server(p, needed)
  if next(needed) and not p.vault then
    fail {
      'the jobs read secrets, but the vault parameter is not set', hint = 'runbook resume -p vault=https://…', exit = 2,
    }
  end
  return next(needed) and vault.server { address = p.vault, token = p.vault_token }
end

--- Asks for the values that vault does not have, and puts them beside those that it has.
--- @param p table parameters vault, vault_token
--- @param rendered table<string, table> jobs by name
function secrets.provide(p, rendered)
  local needed = secrets.of(rendered)
  local server = secrets.server(p, needed)
  for path, one in pairs(needed) do
    local missing = step('look for the secret ' .. title_of(path), function()
      local there, names = (server:get(path) or { data = {} }).data, {}
      for field in pairs(one.fields) do
        if not there[field] then
          names[#names + 1] = field
        end
      end
      return names
    end)
    if missing[1] then
      local fields = {}
      for _, field in ipairs(missing) do
        fields[field] = param.secret {}
      end
      local answers = manual('make the secret ' .. title_of(path), {
        text = one.callback and APPLICATION:format(one.callback:match '^%a+://[^/]+', one.callback)
          or 'The jobs read these values from vault. Paste them.',
        ask = fields,
      })
      -- What somebody has put there meanwhile stays. If that was just now, the write is refused, and it is read again.
      step('put the secret ' .. title_of(path) .. ' into vault', {
        retry = { attempts = 3, on = { 'RB0704' } }, on_replay = 'repeat',
      }, function()
        local found = server:get(path) or { data = {}, version = 0 }
        for field, value in pairs(answers) do
          found.data[field] = found.data[field] or value
        end
        server:put(path, found.data, { check = found.version })
      end)
    end
  end
end

--- Deletes the secrets that only these jobs have read, if a person wants that.
--- @param p table parameters vault, vault_token
--- @param rendered table<string, table> jobs by name
--- @param others table<string, any> the paths of those that other jobs read
function secrets.forget(p, rendered, others)
  local needed = secrets.of(rendered)
  for path in pairs(others) do
    needed[path] = nil
  end
  local server = p.vault and secrets.server(p, needed)
  for path in pairs(server and needed or {}) do
    local is_there = step('look for the secret ' .. title_of(path), function()
      return server:get(path) ~= nil
    end)
    local answer = is_there and ask('what becomes of the secret ' .. title_of(path), {
      delete = param.boolean { default = false },
    })
    if answer and answer.delete then
      step('delete the secret ' .. title_of(path), function()
        server:delete(path)
      end)
    end
  end
end

return secrets
