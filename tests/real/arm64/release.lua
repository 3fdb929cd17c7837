-- A command, an HTTPS request and a signed transaction, before and after the point at which the test kills the run.
local eth, http, process = require 'eth', require 'http', require 'process'

local chain = eth.chain { url = 'CHAIN_URL', request_timeout = '10m', key = secret('key', { env = 'KEY' }) }

for _, name in ipairs { 'première', 'second' } do
  step(name, function()
    process.run { 'sh', '-c', 'echo "$0 $(uname -m)" >>ledger', name }
    http.post('HTTPS_URL', { ca_file = 'cert.pem', json = { name = name, ['é'] = { 0.1 * 3, -1, 2 ^ 40 } } })
    chain:transfer { to = 'RECIPIENT', value = 1000 }
  end)
end
