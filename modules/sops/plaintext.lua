-- Finds the values that sops has left unencrypted, although they must not be.
local plaintext, handles = ...

--- The decoded contents of a file, at the same place. Each is nil where it is absent or unknown.
--- @class sops.Versions
--- @field new any as it is about to be stored, without sops's metadata
--- @field old any as it is stored now
--- @field given any as the recipe has passed it
--- @field by_rule any as the rule in .sops.yaml would store it

--- @param value any
--- @return boolean
local function is_encrypted(value)
  return type(value) == 'string' and value:find '^ENC%[' ~= nil
end

--- @param value any
--- @return boolean
local function has_secret(value)
  return type(value) == 'string' and value:find 'rbsecret%-%x' ~= nil
end

--- @param versions sops.Versions
--- @param path string[]
--- @param found string[]
local function collect(versions, path, found)
  local value = versions.new
  if type(value) == 'table' then
    for key in pairs(value) do
      local parts = {}
      for name, whole in pairs(versions) do
        if type(whole) == 'table' then
          parts[name] = whole[key]
        end
      end
      collect(parts, handles.joined({}, path, { tostring(key) }), found)
    end
  elseif value ~= nil and value ~= '' and value ~= versions.old and not is_encrypted(value)
    and (has_secret(value) or has_secret(versions.given) or is_encrypted(versions.by_rule)) then
    found[#found + 1] = table.concat(path, '.')
  end
end

--- Returns the paths of the new or changed values that are unencrypted, but have a secret or are covered by the rule.
--- @param versions sops.Versions
--- @return string[]
function plaintext.exposed_fields(versions)
  local found = {}
  collect(versions, {}, found)
  return found
end

--- Returns whether a secret of the given text is newly visible anywhere in the file, such as in a later document.
--- @param given string
--- @param old string
--- @param new string
--- @return boolean
function plaintext.exposes_secret(given, old, new)
  for secret in given:gmatch('rbsecret%-' .. ('%x'):rep(16)) do
    if new:find(secret, 1, true) and not old:find(secret, 1, true) then
      return true
    end
  end
  return false
end

return plaintext
