-- A nightly job: dumps a database, builds a report, uploads both, and sends mail.
-- In a crontab, where % must be escaped:
--
--   30 2 * * * d=$(date -u +\%F); cd /srv/site && runbook run 30_nightly.lua -p day=$d --once-for $d --continue
--
-- Add --profile NAME to get that profile's notifications: see docs/notifications.md.

local process = require 'process'

local p = recipe {
  summary = 'Back up the shop',
  params = { day = param.string { help = 'such as 2026-12-01' } },
}
local dump = 'shop-' .. p.day .. '.dump'
local sales = 'sales-' .. p.day .. '.txt'

-- If you correct sales.sql after a failure, a resume builds and uploads the report again, but keeps the dump.
step('dump', { on_change = 'reuse' }, function()
  process.run { 'pg_dump', '--format=custom', '--file', dump, 'shop', idempotent = true }
end)
step('build', { on_change = 'rerun' }, function()
  process.run { 'psql', '--set=ON_ERROR_STOP=1', '--file', 'sales.sql', '--output', sales, 'shop', idempotent = true }
end)
step('upload', { on_change = 'rerun' }, function()
  process.run { 'rsync', dump, sales, 'backup:/srv/dumps/', idempotent = true }
end)
-- A duplicate mail is better than a job that waits for an operator after a crash.
step('report', { on_unknown = 'rerun' }, function()
  process.run { 'mail', '-s', 'Backup of ' .. p.day .. ' is done', 'ops@example.com' }
end)
