-- `ask` prompts the operator for values. They are typed like parameters, validated on entry, and
-- recorded like any step result, so a resume does not ask again.
--
--   runbook run examples/10_ask.lua
--   runbook answer @last where region=eu      (from another terminal, any time)
--   runbook resume                            (if the run has exited)
--
-- In a script: runbook run examples/10_ask.lua --answer where.region=eu

local where = ask('where', {
  region = param.enum { values = { 'eu', 'us' }, help = 'where it shall run' },
  replicas = param.integer { default = 2, min = 1, max = 9 },
})

step('deploy', function()
  print('deploying ' .. where.replicas .. ' replicas to ' .. where.region)
end)

output { region = where.region, replicas = where.replicas }
