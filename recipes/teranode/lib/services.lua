-- The services of a Teranode node: what each is for, what it needs, and where it listens. Processes, systemd units,
-- compose files and Kubernetes resources are rendered from this table. An overrides file (README.md) can change or
-- add entries without a copy of it.

local services = {}

--- What runs if nobody says which image.
services.IMAGE = 'ghcr.io/bsv-blockchain/teranode:v0.14.4'

--- @class teranode.Service
--- @field name string what people type
--- @field flag string as the program compares it: -FLAG=1
--- @field says string what it does, in one sentence
--- @field needs string[] services and dependencies that are ready before it
--- @field ports table<string, integer> by use: grpc, http …
--- @field addresses table<string, string> settings by which it listens, and is found by the others, where all share one
---   machine; {grpc} stands for that port
--- @field published? string[] which of its ports people, wallets and miners ask; one is http
--- @field ready_in_idle? boolean its health page is green before the state machine leaves IDLE
--- @field settings? table<string, string> settings for the whole node that this service needs
--- @field own_settings? table<string, string> from an overrides file: settings for its process, container or pod only
--- @field kubernetes { spec: string, deployment: string, scales: boolean? } key in Cluster.spec, deployment's name, and
---   whether it may have several pods: two of the others lose blocks
--- @field public_networks? boolean chosen by itself on public networks, and only there

--- What is no service of Teranode, and runs before all of them.
services.DEPENDENCIES = {
  postgres = 'keeps the chain of headers: PostgreSQL, or a file of SQLite',
  utxostore = 'keeps the unspent outputs: Aerospike, PostgreSQL or SQLite',
  queue = 'carries messages between the services: Kafka or Redpanda, or the memory of a single process',
}

--- Each process has these besides, whatever runs in it.
services.COMMON = {
  ports = { health = 8000, metrics = 9091 },
  addresses = { health_check_httpListenAddress = '127.0.0.1:{health}', profilerAddr = '127.0.0.1:{metrics}' },
}

services.NETWORKS = { 'mainnet', 'testnet', 'teratestnet', 'regtest' }

--- @type teranode.Service[]
services.all = {
  {
    name = 'blockchain',
    flag = 'blockchain',
    says = 'keeps the chain of headers and the state machine that all others follow',
    needs = { 'postgres', 'utxostore', 'queue' },
    ports = { grpc = 8087, http = 8082 },
    addresses = {
      blockchain_grpcListenAddress = '127.0.0.1:{grpc}',
      blockchain_grpcAddress = 'localhost:{grpc}',
      blockchain_httpListenAddress = '127.0.0.1:{http}',
    },
    ready_in_idle = true,
    kubernetes = { spec = 'blockchain', deployment = 'blockchain' },
  },
  {
    name = 'asset',
    flag = 'asset',
    says = 'shows blocks, subtrees and transactions by HTTP, and the dashboard',
    needs = { 'blockchain' },
    ports = { http = 8090, centrifuge = 8892 },
    published = { 'http' },
    addresses = {
      asset_httpListenAddress = '127.0.0.1:{http}',
      asset_httpAddress = 'http://localhost:{http}/api/v1',
      asset_centrifugeListenAddress = '127.0.0.1:{centrifuge}',
    },
    kubernetes = { spec = 'asset', deployment = 'asset', scales = true },
  },
  {
    name = 'subtreevalidation',
    flag = 'subtreevalidation',
    says = 'checks the subtrees that other nodes announce, before their block comes',
    needs = { 'blockchain' },
    ports = { grpc = 8086 },
    addresses = {
      subtreevalidation_grpcListenAddress = '127.0.0.1:{grpc}',
      subtreevalidation_grpcAddress = 'localhost:{grpc}',
    },
    kubernetes = { spec = 'subtreeValidator', deployment = 'subtree-validator' },
  },
  {
    name = 'blockvalidation',
    flag = 'blockvalidation',
    says = 'checks the blocks of other nodes, and adds them to the chain',
    needs = { 'blockchain' },
    ports = { grpc = 8088 },
    addresses = {
      blockvalidation_grpcListenAddress = '127.0.0.1:{grpc}',
      blockvalidation_grpcAddress = 'localhost:{grpc}',
    },
    kubernetes = { spec = 'blockValidator', deployment = 'block-validator' },
  },
  {
    name = 'blockassembly',
    flag = 'blockassembly',
    says = 'puts transactions into subtrees, and hands candidates for the next block to miners',
    needs = { 'blockchain' },
    ports = { grpc = 8085 },
    addresses = {
      blockassembly_grpcListenAddress = '127.0.0.1:{grpc}',
      blockassembly_grpcAddress = 'localhost:{grpc}',
    },
    ready_in_idle = true,
    kubernetes = { spec = 'blockAssembly', deployment = 'block-assembly' },
  },
  {
    name = 'propagation',
    flag = 'propagation',
    says = 'takes transactions from wallets, and has them validated',
    needs = { 'blockchain', 'blockvalidation', 'blockassembly' },
    ports = { grpc = 8084, http = 8833 },
    published = { 'grpc', 'http' },
    addresses = {
      propagation_grpcListenAddress = '127.0.0.1:{grpc}',
      propagation_grpcAddresses = 'localhost:{grpc}',
      propagation_httpListenAddress = '127.0.0.1:{http}',
      propagation_httpAddresses = 'http://localhost:{http}',
      asset_propagation_proxy_address = 'http://localhost:{http}',
    },
    kubernetes = { spec = 'propagation', deployment = 'propagation', scales = true },
  },
  {
    name = 'blockpersister',
    flag = 'blockpersister',
    says = 'writes each block with all its transactions into the block store',
    needs = { 'blockchain', 'blockvalidation', 'blockassembly' },
    ports = { http = 8083 },
    addresses = { blockPersister_httpListenAddress = '127.0.0.1:{http}', BLOCK_PERSISTER_HTTP_PORT = '{http}' },
    kubernetes = { spec = 'blockPersister', deployment = 'block-persister' },
  },
  {
    name = 'utxopersister',
    flag = 'utxopersister',
    says = 'keeps a file of all unspent outputs, made of what blockpersister writes',
    needs = { 'blockchain', 'blockpersister' },
    ports = {},
    addresses = {},
    kubernetes = { spec = 'utxoPersister', deployment = 'utxo-persister' },
  },
  {
    name = 'pruner',
    flag = 'pruner',
    says = 'removes what is spent and old from the UTXO store (Teranode 0.13 and newer)',
    needs = { 'blockchain' },
    ports = { grpc = 8096 },
    addresses = { pruner_grpcListenAddress = '127.0.0.1:{grpc}', pruner_grpcAddress = 'localhost:{grpc}' },
    kubernetes = { spec = 'pruner', deployment = 'pruner' },
  },
  {
    name = 'peer',
    flag = 'p2p',
    says = 'talks with other Teranode nodes: announces blocks and subtrees, and hears of theirs',
    needs = { 'blockchain', 'blockvalidation' },
    ports = { p2p = 9905, grpc = 9904, http = 9906 },
    addresses = {
      p2p_port = '{p2p}',
      P2P_PORT = '{p2p}',
      p2p_grpcListenAddress = '127.0.0.1:{grpc}',
      p2p_grpcAddress = 'localhost:{grpc}',
      p2p_httpListenAddress = '127.0.0.1:{http}',
      p2p_httpAddress = 'localhost:{http}',
    },
    kubernetes = { spec = 'peer', deployment = 'peer' },
  },
  {
    name = 'rpc',
    flag = 'rpc',
    says = 'answers JSON-RPC, as the Bitcoin node does: for miners and for people',
    needs = { 'blockchain', 'blockassembly' },
    ports = { http = 9292 },
    published = { 'http' },
    addresses = { rpc_listener_url = 'http://127.0.0.1:{http}', rpc_address = 'http://localhost:{http}' },
    kubernetes = { spec = 'rpc', deployment = 'rpc' },
  },
  {
    name = 'legacy',
    flag = 'legacy',
    says = 'talks with nodes of the older software: the chain of a public network comes from them',
    needs = { 'blockchain', 'blockvalidation', 'subtreevalidation' },
    ports = { grpc = 8099, http = 8098 },
    addresses = {
      legacy_grpcListenAddress = '127.0.0.1:{grpc}',
      legacy_grpcAddress = 'localhost:{grpc}',
      legacy_httpListenAddress = '127.0.0.1:{http}',
      legacy_httpAddress = 'http://localhost:{http}',
    },
    kubernetes = { spec = 'legacy', deployment = 'legacy' },
    public_networks = true,
  },
}

local function refuse(message, hint)
  fail { message, hint = hint, exit = 2, final = true }
end

local function names_of(list)
  local names = {}
  for index, one in ipairs(list) do
    names[index] = one.name
  end
  return table.concat(names, ', ')
end

--- @param name string
--- @return teranode.Service the service of this name; another name ends the run, naming those that there are
function services.find(name)
  for _, one in ipairs(services.all) do
    if one.name == name then
      return one
    end
  end
  return refuse(('there is no service "%s"'):format(name), 'available: ' .. names_of(services.all))
end

--- Follows what a service needs, and ends the run where that leads back to it.
local function refuse_cycle(by_name, one, path, is_done)
  path[#path + 1] = one.name
  for index = 1, #path - 1 do
    if path[index] == one.name then
      refuse('dependency cycle between services: ' .. table.concat(path, ' needs ', index),
        'remove one of these dependencies from the overrides file or from lib/services.lua')
    end
  end
  if not is_done[one.name] then
    for _, need in ipairs(one.needs) do
      if by_name[need] then
        refuse_cycle(by_name, by_name[need], path, is_done)
      end
    end
    is_done[one.name] = true
  end
  path[#path] = nil
end

--- Ends the run, before anything starts, at a name or a port that is there twice, a need that nothing fulfils, or a
--- cycle.
--- @param list teranode.Service[] the services of one node
--- @return teranode.Service[] list
function services.check(list)
  local by_name, port_of, is_done = {}, {}, {}
  for use, port in pairs(services.COMMON.ports) do
    port_of[port] = 'the endpoint for ' .. use
  end
  for _, one in ipairs(list) do
    if by_name[one.name] then
      refuse(('the service "%s" is listed twice'):format(one.name))
    end
    by_name[one.name] = one
    for use, port in pairs(one.ports) do
      if port_of[port] then
        refuse(('port %d is used twice: by %s, and by %s (%s)'):format(port, port_of[port], one.name, use))
      end
      port_of[port] = ('%s (%s)'):format(one.name, use)
    end
  end
  for _, one in ipairs(list) do
    for _, need in ipairs(one.needs) do
      if not by_name[need] and not services.DEPENDENCIES[need] then
        refuse(('%s needs %s, which is not among the selected services'):format(one.name, need),
          ('select %s too, or omit %s'):format(need, one.name))
      end
    end
    refuse_cycle(by_name, one, {}, is_done)
  end
  return list
end

--- @param names? string[] what people chose; without it all that the network needs
--- @param network string
--- @return teranode.Service[] checked, in the order of the table
function services.choose(names, network)
  local is_chosen = {}
  for _, name in ipairs(names or {}) do
    is_chosen[services.find(name).name] = true
  end
  local chosen = {}
  for _, one in ipairs(services.all) do
    if is_chosen[one.name] or not names and (not one.public_networks or network ~= 'regtest') then
      chosen[#chosen + 1] = one
    end
  end
  return services.check(chosen)
end

return services
