-- Reverses mine_until.lua: mines the pending transactions, and from then on mines every transaction immediately.

local jsonrpc = require 'jsonrpc'

local p = recipe { summary = 'Turn automatic mining back on', params = { url = param.url {} } }

step('mine', function()
  jsonrpc.call(p.url, 'evm_mine')
  jsonrpc.call { url = p.url, method = 'evm_setAutomine', params = { true } }
end)
