# Of these slow files in recipes/, the default tests run only the main cases. The part `extended` runs all cases.
# Each recipe must keep a default test.

# main_cases(<PROJECT/NAME> <text in the names of the cases> …)
function(main_cases name)
  set("main_cases_recipes/${name}_test.lua" "${ARGN}" PARENT_SCOPE)
endfunction()

foreach(name bitte/bootstrap bitte/jobs bitte/prepare coophive/boot coophive/run_job coophive/services
    crib/01_deploy_contracts plutus/adhoc_environment teranode/binary teranode/environment teranode/mainnet
    teranode/release teranode/single_node)
  main_cases(${name} "through crashes")
endforeach()
main_cases(bitte/first_boot "servers start")
main_cases(bitte/repository "password")
main_cases(coophive/node "a hint to boot again")
main_cases(coophive/production "through crashes" "where one host is dead")
main_cases(coophive/units "have lost the chain")
main_cases(crib/02_deploy_jobspecs "through crashes" "04 deletes the jobs")
main_cases(crib/03_gen_crib "the overrides are written")
main_cases(crib/05_capabilities_registry "the registry is deployed")
main_cases(crib/06_deploy_workflows "and 07 deletes it")
main_cases(crib/consensus "with a node list" "in Kubernetes")
main_cases(crib/inputs "one run is corrected")
main_cases(crib/nodes "nodes are found in Kubernetes")
main_cases(crib/provision "through crashes" "the nodes of two DONs are written")
main_cases(crib/purge "purge shows what is lost" "fresh deploys")
main_cases(crib/readme)
main_cases(crib/status "it says how a cluster is")
main_cases(crib/up "is brought up in one run" "keep their funded keys")
main_cases(kaleido/cluster "a chain comes up" "down asks first")
main_cases(kaleido/given "their manifests are corrected")
main_cases(teranode/afterwards "through crashes" "a service is restarted" "gets more of them" "a miner is removed")
main_cases(teranode/three_nodes "thirty services")
