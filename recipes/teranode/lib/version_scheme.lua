-- How versions are written, and which one is newer: 'vMAJOR.MINOR.PATCH[-beta-NUMBER]'. Words in capitals stand for
-- numbers, and what is in brackets only a preview has.

local version_scheme = {}

--- @class teranode.Version
--- @field name string as it is written
--- @field numbers integer[]
--- @field is_preview boolean

--- @class teranode.VersionScheme
--- @field text string
local Scheme = {}
Scheme.__index = Scheme

--- Returns the pattern of Lua for a part of a scheme.
local function pattern_of(text)
  return (text:gsub('[^%w]', '%%%0'):gsub('%u+', '(%%d+)'))
end

--- Reads a scheme. Where it has no number, or brackets that do not stand at its end, the run ends.
--- @param text string
--- @return teranode.VersionScheme
function version_scheme.of(text)
  local whole, preview = text:match '^([^%[%]]+)%[([^%[%]]+)%]$'
  whole = whole or text
  if not whole:find '%u' or whole:find '[%[%]]' or preview and not preview:find '%u' then
    fail {
      ('"%s" is not a valid version scheme'):format(text), exit = 2, final = true,
      hint = 'in a scheme, uppercase words stand for numbers and brackets enclose the prerelease part, for example: -p '
        .. "scheme='vMAJOR.MINOR.PATCH[-beta-NUMBER]'",
    }
  end
  return setmetatable({
    text = text, whole = ('^%s$'):format(pattern_of(whole)),
    preview = preview and ('^%s%s$'):format(pattern_of(whole), pattern_of(preview)),
  }, Scheme)
end

--- Reads a version; nil if it is written otherwise.
--- @param name string
--- @return teranode.Version?
function Scheme:read(name)
  local numbers = { name:match(self.whole) }
  local is_preview = numbers[1] == nil and self.preview ~= nil
  if is_preview then
    numbers = { name:match(self.preview) }
  end
  for index, digits in ipairs(numbers) do
    numbers[index] = tonumber(digits)
  end
  return numbers[1] and { name = name, numbers = numbers, is_preview = is_preview } or nil
end

--- Whether a version is older than another. A preview is older than what it is a preview of.
--- @param one teranode.Version
--- @param other teranode.Version
--- @return boolean
function version_scheme.is_older(one, other)
  for index = 1, math.max(#one.numbers, #other.numbers) do
    local its, others = one.numbers[index] or math.huge, other.numbers[index] or math.huge
    if its ~= others then
      return its < others
    end
  end
  return false
end

return version_scheme
