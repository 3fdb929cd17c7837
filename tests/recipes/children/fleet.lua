-- Calls a recipe for each item of a rolling change.
each('hosts', { 'a', 'b', 'c' }, { batches = 1, max_failures = 1, limit = true }, function(host)
  run_recipe('host', { host = host })
end)
