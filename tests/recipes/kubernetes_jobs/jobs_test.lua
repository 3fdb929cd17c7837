-- The mock of kubectl.run_job.
local test = require 'test'

local function cluster_with(options)
  local pod = { restartPolicy = 'Never', containers = { { name = 'main', image = 'backup:1' } } }
  options.objects = { {
    apiVersion = 'batch/v1', kind = 'CronJob', metadata = { name = 'backup', namespace = 'shop' },
    spec = { schedule = '@daily', jobTemplate = { spec = { template = { spec = pod } } } },
  } }
  return test.cluster(options)
end

test('each Job runs once', function()
  local cluster = cluster_with {}
  local run = test.run('jobs.lua', { calls = { cluster } })
  test.equal(run.outputs, { kind = 'job.batch', namespace = 'shop', name = 'migrate', succeeded = 1 })
  test.equal(cluster.state().commands, { ['shop/job/backup-'] = 1, ['shop/job/migrate'] = 1 })
end)

test('a resume after a timeout attaches to the same Job', function()
  local cluster = cluster_with { starts = '90s' }
  local run = test.run('jobs.lua', { calls = { cluster } })
  test.equal(run.error.code, 'RB3109')
  test.equal(run:resume().status, 'ok')
  test.equal(cluster.state().commands['shop/job/backup-'], 1)
end)

test('a resume replaces a failed Job', function()
  local crashing = { 'migrate:1' }
  local cluster = cluster_with { crashing = crashing, logs = { ['job/migrate'] = 'no such table' } }
  local run = test.run('jobs.lua', { calls = { cluster } })
  test.equal(run.error.code, 'RB3114')
  test.equal(run.error.detail.lines, { 'no such table' })
  table.remove(crashing)
  test.equal(run:resume().status, 'ok')
  test.equal(cluster.state().commands['shop/job/migrate'], 2)
end)
