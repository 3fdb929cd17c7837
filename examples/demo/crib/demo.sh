# shellcheck shell=sh source-path=SCRIPTDIR/..
# runbook demo crib
. "$DEMO_ROOT/examples/demo/lib.sh"
. "$DEMO_ROOT/examples/demo/lib/chain.sh"
here=$DEMO_ROOT/examples/demo/crib

intro 'Demo: provision a Chainlink cluster, through two failures' \
  'runbook, the unchanged recipes in recipes/crib, a local Ethereum chain (anvil) and its signed transactions.' \
  'the five Chainlink nodes, and the contracts (Mock*.bin).'

started=$(helper "$here/lib/start.lua")
chain_url=$(field url "$started")
sender=$(field deployer "$started")
node3_port=$(field node3_port "$started")
cp "$here"/Mock*.bin "$DEMO_ROOT/recipes/crib/templates/ocr_config.json" .
printf 'chain_id: 31337\nnode_list: nodes.txt\n' >cluster.yaml
KEYSTONE_ACCOUNT_KEY=$(cat "$DEMO_SCRATCH/helpers/deployer.key")
export KEYSTONE_ACCOUNT_KEY KEYSTONE_ETH_HTTP_URL="$chain_url" DEVSPACE_NAMESPACE=crib-demo

section 'Deploy the contracts, and kill runbook in the middle'
say "The chain and the nodes are running. The deployer's key was just generated and is in \$KEYSTONE_ACCOUNT_KEY.
  A complete deployment takes 7 transactions: 2 contracts, 1 configuration and 4 payments."
pause start
run_and_kill 2 'runbook was killed after it sent the second transaction and before it saw the receipt. The chain has
  mined that transaction since. A script that started over would deploy both contracts again.' \
  runbook run recipes/crib/01_deploy_contracts -P cluster.yaml \
  -p ocr3_bytecode_file=MockOCR3Capability.bin -p forwarder_bytecode_file=MockKeystoneForwarder.bin
run runbook status
pause
run runbook resume
nonce=$(sender_nonce)
say "The resume found the second contract on the chain instead of deploying it again. The deployer's nonce
  shows that it has sent $nonce transactions in total."
pause 'create the jobs'

section 'Create a job on each node'
run runbook run recipes/crib/02_deploy_jobspecs -P cluster.yaml
pause 'stop node 3 and delete the jobs'

section 'Delete the jobs while node 3 is down'
in_helpers runbook services stop "$here/lib/start.lua" node3
say "Node 3 (127.0.0.1:$node3_port) has been stopped."
run_expecting 1 runbook run recipes/crib/04_delete_ocr3_jobs -P cluster.yaml
before=$(helper "$here/lib/count_jobs.lua")
helper "$here/lib/restart_node.lua" -p name=node3 -p port="$node3_port"
say 'The other four jobs are deleted. Node 3 has now been started again.'
pause
run runbook resume

section 'Check the chain and the nodes'
after=$(helper "$here/lib/count_jobs.lua")
echo
check "transactions sent (the deployer's nonce)" 7 "$(sender_nonce)"
check 'jobs created on nodes 1 to 5' '1 1 1 1 1' "$(field created "$after")"
check 'jobs deleted before the resume' '1 1 0 1 1' "$(field deleted "$before")"
check 'jobs deleted after the resume' '1 1 1 1 1' "$(field deleted "$after")"
finish 'Nothing was lost, and nothing was done twice. Next, try "runbook demo coophive" or "runbook demo bitte", or
  run "runbook explain step" to write your own recipe.'
