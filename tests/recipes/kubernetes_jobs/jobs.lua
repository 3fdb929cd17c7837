-- Runs a CronJob's Job and then a migration. jobs_test.lua mocks the cluster.
local cluster = require('kubectl').cluster { namespace = 'shop' }

step('back up', function()
  cluster:run_job { cronjob = 'backup', timeout = '1m' }
end)
output(step('migrate', function()
  local pod = { restartPolicy = 'Never', containers = { { name = 'main', image = 'migrate:1' } } }
  return cluster:run_job { objects = {
    { apiVersion = 'batch/v1', kind = 'Job', metadata = { name = 'migrate' }, spec = { template = { spec = pod } } },
  } }
end))
