# shellcheck shell=sh source-path=SCRIPTDIR/..
# runbook demo crib, the default. It must fit into 100 lines without a terminal, and assume no knowledge of Chainlink.
. "$DEMO_ROOT/examples/demo/lib.sh"
. "$DEMO_ROOT/examples/demo/lib/chain.sh"
here=$DEMO_ROOT/examples/demo/crib

intro 'Demo: kill a deployment, and resume it without sending anything twice' \
  'a shipped recipe, a local Ethereum test chain (anvil), and kill -9.' \
  'the contracts, and five servers ("nodes") that will use them.'

started=$(helper "$here/lib/start.lua")
chain_url=$(field url "$started")
sender=$(field deployer "$started")
cp "$here"/Mock*.bin "$DEMO_ROOT/recipes/crib/templates/ocr_config.json" .
cat >params.yaml <<'END'
chain_id: 31337
node_list: nodes.txt
ocr3_bytecode_file: MockOCR3Capability.bin
forwarder_bytecode_file: MockKeystoneForwarder.bin
skip_funding: true
END
KEYSTONE_ACCOUNT_KEY=$(cat "$DEMO_SCRATCH/helpers/deployer.key")
KEYSTONE_OCR_SEED=$(field seed "$started")
export KEYSTONE_ACCOUNT_KEY KEYSTONE_OCR_SEED KEYSTONE_ETH_HTTP_URL="$chain_url" DEVSPACE_NAMESPACE=crib-demo

section 'The recipe'
say 'A recipe is a Lua script of steps, whose results runbook saves. This one sends four transactions: it deploys two
  contracts, and configures both.'
excerpt recipes/crib/01_deploy_contracts.lua 'local forwarder = ' 'end)'
pause 'run the recipe'

section 'Run it, and kill it while a transaction is in flight'
run_and_kill 2 'The second transaction was sent, but runbook never saw the result. A script that started over would
  deploy the contracts again.' \
  runbook run recipes/crib/01_deploy_contracts -P params.yaml
pause

section 'Resume: keep the finished steps, and look up the interrupted transaction'
run runbook resume

section 'Ask the chain what was sent'
check_chain 4 2
pause 'give each node a job, and delete the jobs with another recipe'

section 'Another recipe: delete the job that the demo has just given each node'
printf 'chain_id: 31337\nnode_list: nodes.txt\n' >nodes.yaml
in_helpers env -C "$PWD" runbook run recipes/crib/02_deploy_jobspecs -P nodes.yaml >/dev/null
[ -t 1 ] || set -- -o quiet
run runbook run recipes/crib/04_delete_ocr3_jobs -P nodes.yaml "$@"
finish 'The deployment is complete, and nothing was sent twice.'
