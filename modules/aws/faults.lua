-- Tells server faults, after which a request may have taken effect, from rejections.
local faults = ...
local error_codes = require 'runbook.aws.error_codes'

local FAULT_WORDS = { 'Server', 'Service', 'Internal', 'Gateway', 'Timeout', 'Unavailable' }

--- @param codes string? separated by whitespace
--- @param code string
--- @return boolean
local function lists(codes, code)
  for listed in (codes or ''):gmatch '%S+' do
    if listed == code then
      return true
    end
  end
  return false
end

--- Returns whether an error code is a server fault. AWS's service models decide; for a code that they do not declare,
--- its name does.
--- @param service string as the CLI names it: "ecs"
--- @param code string "ServerException", or an HTTP status if the response has no code
--- @return boolean
function faults.is_server_fault(service, code)
  if code:find '^5%d%d$' or lists(error_codes.faults[service], code) then
    return true
  end
  if lists(error_codes.rejections['*'], code) or lists(error_codes.rejections[service], code) then
    return false
  end
  for _, word in ipairs(FAULT_WORDS) do
    if code:find(word, 1, true) then
      return true
    end
  end
  return false
end

return faults
