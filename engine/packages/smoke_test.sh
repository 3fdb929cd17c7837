#!/bin/sh
# Checks that the installed runbook has this version, finds its recipes, and resumes a failed run.
#   sh smoke_test.sh VERSION
set -eux

cd "$(mktemp -d)"
[ "$(runbook version)" = "runbook $1" ]
runbook show recipes/crib/up >/dev/null
cat >smoke.lua <<'LUA'
local sh = require('process').sh
recipe { edition = 2 }
step('pay', function() sh 'echo paid >>ledger' end)
step('check', function() sh 'test -e ready' end)
LUA
if runbook run smoke.lua </dev/null; then exit 1; fi
touch ready
runbook resume </dev/null
[ "$(cat ledger)" = paid ]
