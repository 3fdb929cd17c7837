-- What Teranode needs beside itself, given as addresses: the store of headers, the UTXO store, the queue. The check
-- logs in and finds the database, the namespace or the broker: an open port is not enough.

local fs = require 'fs'
local process = require 'process'

--- `LOOK` is the text of templates/check_dependency.sh. The file is read on access, so use it only inside a step.
local dependencies = setmetatable({}, {
  __index = function(_, key)
    if key == 'LOOK' then
      return fs.read(recipe_file 'templates/check_dependency.sh')
    end
  end,
})

--- @class teranode.Dependency
--- @field what string for people: "the UTXO store"
--- @field url string a secret where it has a password
--- @field schemes string those that it may have: 'postgres sqlite'
--- @field is_store? boolean each node has one of its own

--- Returns the dependencies whose addresses were given.
--- @param p table parameters blockchain_store, utxostore, queue
--- @param schemes { blockchain_store: string, utxostore: string }
--- @return teranode.Dependency[]
function dependencies.given(p, schemes)
  local given = {}
  for _, one in ipairs {
    { what = 'the blockchain store', url = p.blockchain_store, schemes = schemes.blockchain_store, is_store = true },
    { what = 'the UTXO store', url = p.utxostore, schemes = schemes.utxostore, is_store = true },
    { what = 'the queue', url = p.queue and 'kafka://' .. p.queue, schemes = 'kafka' },
  } do
    given[#given + 1] = one.url and one
  end
  return given
end

--- Looks whether a dependency can be used, for the body of a step. Where it cannot, the error says why.
--- @param one teranode.Dependency
--- @param client? string name of a node, where several have one each: for it stands ${clientName} in the URL
function dependencies.check(one, client)
  local is_answered, looked = pcall(process.sh, {
    dependencies.LOOK, env = { URL = one.url, SCHEMES = one.schemes, CLIENT = client }, reads = true, quiet = true,
    check = false, timeout = '15s',
  })
  if is_answered and looked.code == 0 then
    return
  end
  local said = is_answered and looked.stderr:match '[^\n]+' or 'no response'
  fail {
    ('%s cannot be used: %s'):format(one.what, (said:gsub('^/dev/fd/%d+: ', ''))),
    hint = 'start that server, then runbook resume. To use another address, run `runbook cancel` and start a new '
      .. 'run', exit = 40,
  }
end

return dependencies
