-- Calls another recipe twice, and then continues with its outputs. Parent and child are resumed as one run.
-- Its test, 29_parent_test.lua, mocks PostgreSQL.
--
--   runbook test examples/29_parent_test.lua

local process = require 'process'

recipe { summary = 'Back up two databases, then upgrade PostgreSQL' }

local shop = run_recipe('29_child', { database = 'shop' }, { name = 'back up the shop' })
local blog = run_recipe('29_child', { database = 'blog' }, { name = 'back up the blog' })

step('upgrade', function()
  process.run { 'apt-get', 'install', '-y', 'postgresql', idempotent = true }
end)
output { backups = { shop.file, blog.file } }
