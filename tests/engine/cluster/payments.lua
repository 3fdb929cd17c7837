-- Pays 1 wei to each of `count` recipients, half of them before an optional gate. payments.mjs checks the chain.
local eth, fs = require 'eth', require 'fs'

local p = recipe {
  params = {
    chain_url = param.url {},
    batch = param.integer { default = 1, help = 'selects the recipients; different batches may run concurrently' },
    count = param.integer { default = 4 },
    gate = param.boolean { default = false, help = 'wait for the approval of "release"' },
    file = param.boolean { default = false, help = 'write receipt.txt before the gate, and read it afterwards' },
    key = param.secret { env = 'PAYER_KEY' },
  },
  lock = function(p)
    return 'batch ' .. p.batch
  end,
}
local chain = eth.chain { url = p.chain_url, key = p.key }

local function pay(first, last)
  for number = first, last do
    step('pay ' .. number, function()
      chain:transfer { to = ('0x38%019d%019d'):format(p.batch, number), value = 1 }
    end)
  end
end

local half = math.floor(p.count / 2)
pay(1, half)
if p.file then
  step('write the receipt', function()
    fs.write('receipt.txt', 'batch ' .. p.batch)
  end)
end
if p.gate then
  gate 'release'
end
if p.file then
  local receipt = step('read the receipt', function()
    return fs.read 'receipt.txt'
  end)
  output { receipt = receipt }
end
pay(half + 1, p.count)
