-- Stops the local programs and the chain. `boot` continues a geth chain, in docker or not; an anvil chain is lost.
--
--   runbook run recipes/coophive/stop

local node = require 'node'
local programs = require 'programs'
local running = require 'running'

recipe {
  name = 'coophive/stop',
  summary = 'Stop the programs and the chain',
  on_replay = 'repeat',
  lock = 'coophive',
}

running.down { node.NAME, 'faucet', unpack(programs.NAMES) }
