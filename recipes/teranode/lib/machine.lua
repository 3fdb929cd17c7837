-- What this machine has, beside what a node of a network wants.

local process = require 'process'

local machine = {}

--- Memory and disk in GB: what it needs at least, and what it should have. Then its cores.
local WANTED = {
  mainnet = { memory = { 128, 256 }, disk = { 2000, 2000 }, cores = { 8, 16 } },
  testnet = { memory = { 16, 32 }, disk = { 300, 300 }, cores = { 4, 8 } },
  teratestnet = { memory = { 16, 32 }, disk = { 100, 100 }, cores = { 4, 8 } },
  regtest = { memory = { 4, 8 }, disk = { 20, 20 }, cores = { 2, 4 } },
}

-- The disk is that of docker's data, if docker says where they are and this machine sees them.
local LOOK = [[
data=$(docker info --format '{{.DockerRootDir}}' 2>/dev/null) && [ -d "$data" ] || data=/
awk '/^MemTotal/ { printf "%d\n", $2 / 1000000 + 0.5 }' /proc/meminfo
df -Pk "$data" | awk 'END { printf "%d\n", $4 / 1000000 }'
nproc
]]

--- Looks at this machine, for the body of a step.
--- @param network string
--- @param nodes? integer how many there shall be; 1 if absent
--- @return { text: string, lacks: string[] } `text`: a report; `lacks`: the resources below the minimum
function machine.look(network, nodes)
  local has = process.sh({ LOOK, reads = true, quiet = true, decode = 'lines' }).value
  local lines, lacks = {}, {}
  for index, what in ipairs { 'memory', 'disk', 'cores' } do
    local least, best = unpack(WANTED[network][what])
    local unit = what == 'cores' and '' or ' GB'
    if what ~= 'cores' then
      least, best = least * (nodes or 1), best * (nodes or 1)
    end
    local amount = tonumber(has[index])
    local verdict = amount >= best and 'enough' or amount >= least and 'enough to start' or 'too little'
    lines[index] = ('\n   %-7s %5d%-3s  recommended %d%s  %s'):format(what, amount, unit, best, unit, verdict)
    lacks[#lacks + 1] = amount < least and what or nil
  end
  return { text = table.concat(lines), lacks = lacks }
end

return machine
