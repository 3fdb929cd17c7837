-- Shows each program of the local stack with its state, log file and last log line. Read-only.
--
--   runbook run recipes/coophive/status

local node = require 'node'
local programs = require 'programs'
local running = require 'running'

recipe {
  name = 'coophive/status',
  summary = 'Show the state and last log line of each program',
}

output { programs = running.look { node.NAME, 'faucet', unpack(programs.NAMES) } }
