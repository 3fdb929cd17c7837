# One executable per folder of the tree, each case a ctest. tests/run.sh counts them.
include(support/targets.cmake)

# Until ctest has measured the tests it starts them in this order, so the directories with long tests come first.
foreach(folder crash fakes/teranode modules recipes/crib)
  add_subdirectory(${folder})
endforeach()
foreach(folder cli stops testing cluster check io io/http stdlib service recipe view step journal store lua base)
  add_subdirectory(engine/${folder})
endforeach()
add_subdirectory(engine/files)
add_subdirectory(engine/inputs)
foreach(folder lint bench fuzz)
  add_subdirectory(${folder})
endforeach()
runbook_declare_test_units()

# Each test file of a recipe is one CTest test.
file(GLOB recipe_tests RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS
  ${CMAKE_SOURCE_DIR}/examples/*_test.lua ${CMAKE_SOURCE_DIR}/recipes/*/tests/*_test.lua)
set(test_in_edition_3 sh ${CMAKE_CURRENT_SOURCE_DIR}/recipes/in_edition.sh 3)
# recipe_test(<what it is> <arguments of runbook test> …)
function(recipe_test name)
  runbook_command_test("recipes: ${name}" runbook test ${ARGN} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
endfunction()
# crash_test(<name> <crash points> <file> …): a slow test. The default tests run the same cases without crashes.
function(crash_test name cuts)
  runbook_slow_test("${name}" ${crash_command} --cuts ${cuts} --filter "through crashes" ${ARGN})
  runbook_slow_test("${name}, in edition 3" sh -c [[exec "$@" --seed "${RUNBOOK_SEED:-1}"]] sh
    ${test_in_edition_3} --crash --cuts ${cuts} --filter "through crashes" ${ARGN})
endfunction()
include(recipes/main_cases.cmake)
foreach(file ${recipe_tests})
  if(DEFINED main_cases_${file})
    foreach(text ${main_cases_${file}})
      recipe_test("${file}: ${text}" --filter "${text}" ${file})
    endforeach()
    runbook_slow_test(${file} runbook test ${file})
  else()
    recipe_test(${file} ${file})
  endif()
  if(file MATCHES "^recipes/")
    runbook_extended_test("${file}, in edition 3" ${test_in_edition_3} ${file})
  endif()
endforeach()
set(example_tests ${recipe_tests})
list(FILTER example_tests INCLUDE REGEX "^examples/")
runbook_extended_test("the examples against their plans" runbook test --plan ${example_tests})
runbook_command_test("recipes: a release through crashes" ${crash_command} --cuts 6 examples/20_release_test.lua
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
recipe_test("mocked Kubernetes Jobs" tests/recipes/kubernetes_jobs/jobs_test.lua)
recipe_test("called recipes" tests/recipes/children/fleet_test.lua tests/recipes/children/parent_test.lua)
runbook_extended_test("called recipes through crashes" ${crash_command} --cuts 1
  tests/recipes/children/fleet_test.lua tests/recipes/children/parent_test.lua)
runbook_extended_test("everyday operations through crashes" ${crash_command} --cuts 2 examples/26_rotate_password_test.lua
  examples/27_rolling_change_test.lua examples/28_download_test.lua examples/29_parent_test.lua examples/30_nightly_test.lua)
runbook_command_test("recipes: a generated secret through crashes" ${crash_command} --cuts all --filter rejects
  examples/26_rotate_password_test.lua WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
runbook_command_test("recipes: a tool of one's own through crashes" ${crash_command} --cuts 6 examples/25_own_tool_test.lua
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
runbook_extended_test("releases, infrastructure, jobs and hosts through crashes" ${crash_command} --cuts 3
  examples/21_helm_test.lua examples/22_terraform_test.lua examples/23_nomad_test.lua examples/24_ssh_test.lua
  examples/31_contract_release_test.lua)
# A crash test reports conflicts without failing, but the examples must have none.
set_tests_properties("recipes: a release through crashes" "slow: everyday operations through crashes"
  "recipes: a tool of one's own through crashes" "slow: releases, infrastructure, jobs and hosts through crashes"
  PROPERTIES FAIL_REGULAR_EXPRESSION "conflict: step")
crash_test("the public deployment of CoopHive through crashes" 4
  recipes/coophive/tests/production_test.lua)
crash_test("contracts and jobs of CRIB through crashes" 3
  recipes/crib/tests/01_deploy_contracts_test.lua recipes/crib/tests/02_deploy_jobspecs_test.lua)
crash_test("a Quorum chain through crashes" 3 recipes/kaleido/tests/cluster_test.lua)
crash_test("an AWS account for bitte through crashes" 3
  recipes/bitte/tests/prepare_test.lua)
crash_test("a cluster of bitte through crashes" 2
  recipes/bitte/tests/bootstrap_test.lua recipes/bitte/tests/servers_test.lua recipes/bitte/tests/troubleshoot_test.lua)
crash_test("two DONs of CRIB through crashes" 2
  recipes/crib/tests/provision_test.lua)
crash_test("CoopHive's stack through crashes" 3
  recipes/coophive/tests/install_test.lua recipes/coophive/tests/boot_test.lua recipes/coophive/tests/services_test.lua
  recipes/coophive/tests/run_job_test.lua recipes/coophive/tests/clean_test.lua)
crash_test("environments of Plutus through crashes" 3
  recipes/plutus/tests/adhoc_environment_test.lua recipes/plutus/tests/autodeploy_test.lua recipes/plutus/tests/deploy_job_test.lua
  recipes/plutus/tests/remove_environment_test.lua recipes/plutus/tests/update_revisions_test.lua recipes/bitte/tests/jobs_test.lua)
crash_test("a release of Teranode through crashes" 2
  recipes/teranode/tests/release_test.lua)

crash_test("Teranode's nodes through crashes" 2
  recipes/teranode/tests/binary_test.lua)
crash_test("Teranode on Kubernetes through crashes" 2
  recipes/teranode/tests/environment_test.lua recipes/teranode/tests/afterwards_test.lua recipes/teranode/tests/infrastructure_test.lua
  recipes/teranode/tests/mainnet_test.lua)
crash_test("Teranode in containers through crashes" 2
  recipes/teranode/tests/single_node_test.lua recipes/teranode/tests/three_nodes_test.lua recipes/teranode/tests/onboard_test.lua)

runbook_extended_test("recipes: replay" node ${CMAKE_CURRENT_SOURCE_DIR}/recipes/replay_test.mjs)

# Recipes with processes that stand for the real ones.
runbook_extended_test("recipes: Teranode without containers" node ${CMAKE_CURRENT_SOURCE_DIR}/recipes/teranode/binary_test.mjs)

# The rules that all modules keep. The systems that need real tools run in tests/real.
foreach(suite once secrets)
  runbook_sampled_test("conformance: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/conformance/${suite}_test.mjs)
endforeach()
foreach(suite limits masks streams targets)
  runbook_extended_test("conformance: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/conformance/${suite}_test.mjs)
endforeach()
foreach(suite elsewhere responses resumed_secrets replay)
  runbook_command_test("conformance: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/conformance/${suite}_test.mjs)
endforeach()

foreach(suite modules/chainlink/node_behavior modules/devspace/messages modules/safe/module engine/cli/absent_secrets
    modules/devspace/custom_work modules/text_edit modules/template_partials
    modules/eth/log_filters engine/cli/written_values engine/cli/guesses support/harness)
  runbook_command_test("${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()

# Dry runs of the modules that need no real tool. The others are in tests/real.
foreach(suite modules/chainlink/plan modules/eth/plan)
  runbook_extended_test("plan: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
foreach(suite modules/local_plan modules/devspace/plan modules/git/plan
    modules/hardhat/plan modules/minikube/plan recipes/crib/plan_jobs engine/testing/plan engine/cli/plan_text)
  runbook_command_test("plan: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()

foreach(suite modules/eth/warnings modules/diff_masking modules/download_encoding
    modules/download_ranges engine/cluster/doctor engine/cluster/kubernetes_manifest engine/store/prune
    engine/cli/gate_values engine/web/approvers engine/web/access engine/web/actions engine/web/answers engine/web/pages engine/web/review
    recipes/crib/node_outage)
  runbook_command_test("${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
foreach(suite modules/eth/deployments modules/eth/lagging_nodes modules/eth/node_signer modules/git/push engine/cli/titles
    engine/lua/hints modules/download modules/hardhat/observer modules/http_responses engine/cluster/scheduled_time support/hosted_endpoint)
  runbook_extended_test("${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()

runbook_sampled_test("modules/eth/signer" node ${CMAKE_CURRENT_SOURCE_DIR}/modules/eth/signer_test.mjs)
runbook_command_test("recipes: titles" node ${CMAKE_CURRENT_SOURCE_DIR}/recipes/titles_test.mjs)

# The manual.
foreach(suite configuration examples language length links modules reference)
  runbook_command_test("docs: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/docs/${suite}_test.mjs)
endforeach()

# `runbook demo`, from the checkout and from an installed tree.
foreach(suite checkout installed)
  runbook_sampled_test("demo: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/recipes/demo/${suite}_test.mjs)
endforeach()

# Stand-ins for services that cannot be had, each tested apart.
runbook_extended_test("stand-ins: bitte"
  node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/bitte/units_test.mjs ${CMAKE_CURRENT_SOURCE_DIR}/fakes/bitte/checkouts_test.mjs)
runbook_extended_test("stand-ins: github" node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/github/github_test.mjs)
runbook_extended_test("recipes: GitHub clients" node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/github/clients_test.mjs)
runbook_extended_test("stand-ins: hashicorp_cloud"
  node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/hashicorp_cloud/hashicorp_cloud_test.mjs)
runbook_command_test("modules/minikube/failures" node ${CMAKE_CURRENT_SOURCE_DIR}/modules/minikube/failures_test.mjs)
runbook_command_test("stand-ins: minikube" bash ${CMAKE_CURRENT_SOURCE_DIR}/fakes/minikube/minikube_test.sh)
runbook_extended_test("stand-ins: quorum" node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/quorum/quorum_test.mjs)
runbook_command_test("stand-ins: systemctl" bash ${CMAKE_CURRENT_SOURCE_DIR}/modules/systemd/stand_in_test.sh)

# The longest tests start first, so that none of them runs alone at the end.
set_tests_properties("demo: checkout" "demo: installed" "conformance: once" PROPERTIES COST 1000)
