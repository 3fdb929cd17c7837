-- The user data of the servers. bitte's default rebuilds a new machine from the current unstable channel, which the nix
-- of its images cannot evaluate. bootstrap copies a complete system anyway, so it omits that rebuild.

local user_data = {}

--- Whether the user data subscribes to an unstable channel. NixOS reads channels from lines that start with ###.
--- @param text? string
--- @return boolean
function user_data.uses_moving_channel(text)
  return ('\n' .. (text or '')):find '\n###%s*%S+%-unstable' ~= nil
end

--- Whether the user data is kept. It must then write `true` to /etc/ready.
--- @param text? string
--- @return boolean
function user_data.is_custom(text)
  return (text or '') ~= '' and not user_data.uses_moving_channel(text)
end

return user_data
