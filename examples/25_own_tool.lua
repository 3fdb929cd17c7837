-- Wraps a custom tool (parcel.sh) as a module: lib/parcel.lua. The run sends each box exactly once, wherever it is
-- killed. 25_own_tool_test.lua verifies that: runbook test --crash examples/25_own_tool_test.lua
--
--   runbook run examples/25_own_tool.lua

local parcel = require 'parcel'

local numbers = each('send', { 'books', 'tea' }, function(box)
  return parcel.send(box, { to = 'Oslo' })
end)

output { books = numbers.books, tea = numbers.tea }
