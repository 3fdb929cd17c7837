-- The templates must keep rendering the texts from which the IDs of existing jobs were derived.
local crypto = require 'crypto'
local fs = require 'fs'
local jobspecs = require 'jobspecs'
local test = require 'test'

-- Checksums of the released templates, rendered with VALUES.
local RELEASED = {
  ['late/bootstrap'] = '06d432140dee5e7327d4defb7ee9cced56f0adf82883c0ecf2b75e853cc0430b',
  ['late/oracle'] = '25183f814adf7bc23558400bfca5380e9c605a85e71c000abd5cb287a056ae31',
  ['late/streams_bootstrap'] = '01d86c7f1fd54eb351b4d59cf3f3d7cdecc10d076a09735a25a0ba9c36b28256',
  ['late/streams_oracle'] = '3014362ff2d9881d4ef3de0a7146a7b4117ff65b40ed1f8003bde0226c51c12b',
  ['late/workflow'] = '8439238cae9b212ff2de4d3f95cb9c28d5b07f98c8775c4b1e3ea8d8a35afe8c',
  ['multichain/bootstrap'] = 'a1666ad6eb8ca401b5fbbcc12be1aaec60067630dea718129661d1158d792fab',
  ['multichain/oracle'] = 'c89296b7da8e4958e890db2a03918e3beb98fc22131d49896e82ae98c17915d0',
  ['seed/bootstrap'] = 'e07865b7dc7a403accfa10de06d495a874028325628a924e0d125a64c48d8473',
  ['seed/oracle'] = '902d3ea1c7755fdee3440e7e2f89df1fb185cef82b6f89b99ee7c3d0267f9538',
  ['seed/workflow'] = 'f3eb900b493310f945b0d38c68874124d30fef9b5287770248e253a4fb9284e2',
}

local VALUES = setmetatable({ chain_id = 11155111 }, {
  __index = function(_, name)
    return name
  end,
})

test('every template renders the same text as in the released version', function()
  for name, checksum in pairs(RELEASED) do
    local text = jobspecs.render(fs.read(('%s/../templates/%s.toml'):format(recipe_folder(), name)), VALUES)
    assert(crypto.sha256(text) == checksum, name .. ':\n' .. text)
  end
end)

test('a chain ID keeps all its digits', function()
  for _, id in ipairs { '1000000000000000', '9007199254740991' } do
    test.equal(jobspecs.render('# format: canonical\nchainID={{ id }}', { id = id }), 'chainID = ' .. id)
  end
end)

test('a spec is sent as written if it names no format, or if the format cannot represent it', function()
  for _, text in ipairs {
    '# mine\nname="a"',
    '# format: canonical\nname="a"\nrelayConfig.fromBlock = 7',
    "# format: canonical\nworkflow = 'a \\n b'",
    '# format: canonical\nname =',
  } do
    test.equal(jobspecs.render(text, {}), text)
  end
end)
