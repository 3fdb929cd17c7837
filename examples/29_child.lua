-- Backs up one database. 29_parent.lua calls this recipe, and you can also run it directly.
--
--   runbook run examples/29_child.lua -p database=shop

local process = require 'process'

local p = recipe {
  summary = 'Back up a database',
  params = { database = param.string {} },
  needs = { 'pg_dump', 'pg_restore' },
}

local file = p.database .. '.dump'
step('dump', function() process.run { 'pg_dump', '-Fc', '-f', file, p.database, idempotent = true } end)
step('verify', function() process.run { 'pg_restore', '--list', file, reads = true } end)
output { file = file }
