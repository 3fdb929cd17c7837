#!/bin/sh
# Checks that the installed runbook has this version, finds its recipes, and resumes a failed run.
# If Git is installed, the resume must also notice a correction. OWNER is the user ID that the checkout belongs to.
#   sh smoke_test.sh VERSION [OWNER]
set -eux

cd "$(mktemp -d)"
[ "$(runbook version)" = "runbook $1" ]
runbook show recipes/crib/up >/dev/null
cat >smoke.lua <<'LUA'
local sh = require('process').sh
step('pay', function() sh 'echo paid >>ledger' end)
step('configure', function() sh { 'cp app.conf live.conf', idempotent = true } end)
step('check', function() sh { 'test -e ready', reads = true } end)
LUA
echo port=80 >app.conf
if command -v git; then
  git init -q
  git add .
  git -c user.name=test -c user.email=test@example.com commit -qm 'Add the recipe'
  [ $# = 1 ] || chown -R "$2" .
fi

if runbook run smoke.lua </dev/null; then exit 1; fi
touch ready
if [ -d .git ]; then
  echo port=81 >app.conf
  runbook resume </dev/null 2>&1 | grep RB1227
  runbook resume --rerun configure </dev/null
else
  runbook resume </dev/null
fi
[ "$(cat live.conf)" = "$(cat app.conf)" ]
[ "$(cat ledger)" = paid ]
