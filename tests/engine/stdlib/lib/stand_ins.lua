-- The stand-ins of stdlib/test, loaded as `runbook test` does, and what cases say of them.
local fs, json, yaml = require 'fs', require 'json', require 'yaml'

local M = {}
local parts, helpers = {}, { json = json, yaml = yaml }

function helpers.failure(code, message, fields)
  return { failed = true, code = code, message = message, hint = fields.hint, detail = fields.detail }
end

function helpers.part(name)
  if parts[name] == nil then
    local path = 'stdlib/test/' .. name .. '.lua'
    parts[name] = assert(load(fs.read(path), '@' .. path))(helpers)
  end
  return parts[name]
end

--- A stand-in of this name: { apply = function(options) … }, whose `defaults` are options of each call.
function M.new(name, module, options, defaults)
  local stand_in = helpers.part(name)(options)
  return setmetatable({ state = stand_in.state, answers = stand_in }, {
    __index = function(_, primitive)
      return function(call)
        local whole = {}
        for key, value in pairs(defaults) do
          whole[key] = value
        end
        for key, value in pairs(call or {}) do
          whole[key] = value
        end
        local full_name = module .. '.' .. primitive
        -- What is known of a call beside its options, some of which have the same names.
        local known = { name = full_name, step = 'a step', folder = '.' }
        return stand_in[full_name](setmetatable(whole, { __index = known }))
      end
    end,
  })
end

function M.equal(found, wanted)
  local one, other = json.encode { found }, json.encode { wanted }
  if one ~= other then
    error(('found  %s\nwanted %s'):format(one, other), 2)
  end
end

--- It failed with this number, and these words are in its message.
function M.failed(found, code, words)
  if type(found) ~= 'table' or not found.failed then
    error('it did not fail: ' .. json.encode { found }, 2)
  elseif found.code ~= code or words and not found.message:find(words, 1, true) then
    error(('it failed with %s %s\nwanted %s %s'):format(found.code, found.message, code, words or ''), 2)
  end
end

local function comparable(value, left_out)
  if type(value) ~= 'table' then
    return value
  end
  local same = json.decode(json.encode(value) == '[]' and '[]' or '{}')
  for key, item in pairs(value) do
    if not left_out[key] and type(item) ~= 'userdata' then
      same[key] = comparable(item, left_out)
    end
  end
  return same
end

--- Makes each call, { 'transfer', { to = … } }, for real and of the stand-in: they answer the same, but for the fields
--- that are left out.
function M.compare(calls, module, stand_in, login, left_out)
  for _, call in ipairs(calls) do
    local name, options = call[1], {}
    for _, given in ipairs { login, call[2] } do
      for key, value in pairs(given) do
        options[key] = value
      end
    end
    local done, real = pcall(module[name], options)
    local found = stand_in[name](options)
    if not done then
      real = { failed = true, code = real.code, message = real.message }
      found = type(found) == 'table' and { failed = found.failed, code = found.code, message = found.message } or found
    end
    local one, other = json.encode { comparable(found, left_out) }, json.encode { comparable(real, left_out) }
    if one ~= other then
      error(('%s %s\nstand-in %s\nreal     %s'):format(name, json.encode(call[2]), one, other), 0)
    end
  end
end

return M
