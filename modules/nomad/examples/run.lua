local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
local nodes = step("count the nodes", function()
  return #cluster:run { "GET", "/v1/nodes" }.value  -- nomad.run
end)
step("import once", function()  -- the idempotency token makes a retry safe
  return cluster:run { "POST", "/v1/job/import/dispatch", query = { idempotency_token = "import-1" },
    json = { Meta = { day = "monday" } }, idempotent = true }.value.DispatchedJobID
end)
