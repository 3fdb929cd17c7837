local state = require "state"
local all = step("list the token values", function() return state.list("token/") end)
