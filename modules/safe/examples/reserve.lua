local eth, safe = require 'eth', require 'safe'
local owners = safe.account { chain = eth.chain { url = env 'RPC_URL' }, address = env 'SAFE', file = 'pause.json' }
local proposal = step('reserve', function()
  local calls = { { signature = 'pause()', to = env 'TOKEN' } }
  return safe.reserve { account = owners.name, calls = calls, token = uuid(), file = 'pause.json' }
end)
log(proposal.id)
