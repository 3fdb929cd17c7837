-- Starts a mock node of start.lua again, on its previous port.

local service = require 'service'

local p = recipe {
  summary = 'Restart a mock Chainlink node',
  params = { name = param.string {}, port = param.integer {} },
}

step('start the node', function()
  service.start {
    'mock-chainlink-node', p.name .. '.json', '{port}', name = p.name, port = p.port, ready = { port = true },
  }
end)
