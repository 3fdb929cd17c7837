-- Calls a recipe whose name `runbook check` cannot know.
local p = recipe { params = { child = param.string {} } }
run_recipe(p.child, { child = p.child })
