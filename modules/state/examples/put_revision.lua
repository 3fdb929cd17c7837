local state = require "state"
step("claim", function() return state.put_revision("owner", { revision = 1, name = "ada" }) end)
