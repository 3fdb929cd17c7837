-- Parameters are typed, and all are validated before the first step. Values come from -p, a file (-P),
-- an environment variable, or the default, in that order of precedence.
--
--   runbook run examples/02_params.lua -p region=eu -p replicas=3 -p wait=90s

local p = recipe {
  name = 'examples/params',
  summary = 'Show the parameter values',
  params = {
    region = param.enum { values = { 'eu', 'us' }, help = 'region to deploy to' },
    replicas = param.integer { default = 2, min = 1, max = 9 },
    wait = param.duration { default = '30s', env = 'EXAMPLE_WAIT' },
    hosts = param.list { of = 'string', default = { 'a', 'b' } },
  },
}

output {
  plan = p.replicas .. ' replicas in ' .. p.region .. ' on ' .. table.concat(p.hosts, ', '),
  wait = p.wait,
}
