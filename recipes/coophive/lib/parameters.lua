-- Parameters that several recipes take, so that they mean the same in each.

local parameters = {}

local known = {
  coophive = param.path { default = '../coophive', help = 'directory of the coophive checkout' },
  rpc_url = param.url { default = 'http://127.0.0.1:8545', may_change = true, help = 'JSON-RPC endpoint of the chain' },
  chain_id = param.integer { default = 1337, may_change = true, help = 'expected chain ID of rpc_url' },
}

parameters.of = param.picker(known)

return parameters
