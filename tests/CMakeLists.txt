# One executable per folder of the tree, each case a ctest. tests/run.sh counts them.
include(support/targets.cmake)

# Until ctest has measured the tests it starts them in this order, so the directories with long tests come first.
foreach(folder crash fakes/teranode modules recipes/crib)
  add_subdirectory(${folder})
endforeach()
foreach(folder cli testing cluster check io io/http stdlib service recipe view step journal store lua base)
  add_subdirectory(engine/${folder})
endforeach()
foreach(folder lint bench fuzz)
  add_subdirectory(${folder})
endforeach()

# Tests of recipes, which stand beside them: each file is a ctest.
file(GLOB recipe_tests RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS
  ${CMAKE_SOURCE_DIR}/examples/*_test.lua ${CMAKE_SOURCE_DIR}/recipes/*/*_test.lua)
# recipe_test(<what it is> <arguments of runbook test> …)
function(recipe_test name)
  add_test(NAME "recipes: ${name}" COMMAND runbook test ${ARGN} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties("recipes: ${name}" PROPERTIES TIMEOUT 600)  # all tests of a file
endfunction()
foreach(file ${recipe_tests})
  recipe_test(${file} ${file})
endforeach()
set(example_tests ${recipe_tests})
list(FILTER example_tests INCLUDE REGEX "^examples/")
recipe_test("the examples against their plans" --plan ${example_tests})
recipe_test("a release through crashes" --crash --cuts 6 examples/20_release_test.lua)
recipe_test("called recipes through crashes" --crash --cuts 1
  tests/recipes/children/fleet_test.lua tests/recipes/children/parent_test.lua)
recipe_test("everyday operations through crashes" --crash --cuts 2 examples/26_rotate_password_test.lua
  examples/27_rolling_change_test.lua examples/28_download_test.lua examples/29_parent_test.lua examples/30_nightly_test.lua)
recipe_test("a tool of one's own through crashes" --crash --cuts 6 examples/25_own_tool_test.lua)
recipe_test("releases, infrastructure, jobs and hosts through crashes" --crash --cuts 3
  examples/21_helm_test.lua examples/22_terraform_test.lua examples/23_nomad_test.lua examples/24_ssh_test.lua)
recipe_test("the public deployment of CoopHive through crashes" --crash --cuts 4 --filter "through crashes"
  recipes/coophive/production_test.lua)
recipe_test("contracts and jobs of CRIB through crashes" --crash --cuts 3 --filter "through crashes"
  recipes/crib/01_deploy_contracts_test.lua recipes/crib/02_deploy_jobspecs_test.lua)
recipe_test("a Quorum chain through crashes" --crash --cuts 3 --filter "through crashes" recipes/kaleido/cluster_test.lua)
recipe_test("an AWS account for bitte through crashes" --crash --cuts 3 --filter "through crashes"
  recipes/bitte/prepare_test.lua)
recipe_test("a cluster of bitte through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/bitte/bootstrap_test.lua recipes/bitte/troubleshoot_test.lua)
recipe_test("two DONs of CRIB through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/crib/provision_test.lua)
recipe_test("CoopHive's stack through crashes" --crash --cuts 3 --filter "through crashes"
  recipes/coophive/install_test.lua recipes/coophive/boot_test.lua recipes/coophive/services_test.lua
  recipes/coophive/run_job_test.lua recipes/coophive/clean_test.lua)
recipe_test("environments of Plutus through crashes" --crash --cuts 3 --filter "through crashes"
  recipes/plutus/adhoc_environment_test.lua recipes/plutus/autodeploy_test.lua recipes/plutus/deploy_job_test.lua
  recipes/plutus/remove_environment_test.lua recipes/plutus/update_revisions_test.lua recipes/bitte/jobs_test.lua)
recipe_test("a release of Teranode through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/teranode/release_test.lua)

recipe_test("Teranode's nodes through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/teranode/binary_test.lua)
recipe_test("Teranode on Kubernetes through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/teranode/environment_test.lua recipes/teranode/afterwards_test.lua recipes/teranode/infrastructure_test.lua
  recipes/teranode/mainnet_test.lua)
recipe_test("Teranode in containers through crashes" --crash --cuts 2 --filter "through crashes"
  recipes/teranode/single_node_test.lua recipes/teranode/three_nodes_test.lua recipes/teranode/onboard_test.lua)

# Recipes with processes that stand for the real ones.
add_test(NAME "recipes: thirty-three services of Teranode"
  COMMAND node --test --test-name-pattern=thirty-three ${CMAKE_CURRENT_SOURCE_DIR}/recipes/teranode/binary_test.mjs)
add_test(NAME "recipes: Teranode without containers"
  COMMAND node --test "--test-name-pattern=^(a|the|what)" ${CMAKE_CURRENT_SOURCE_DIR}/recipes/teranode/binary_test.mjs)

# The rules that all modules keep. The systems that need real tools run in tests/real.
foreach(suite once elsewhere secrets resumed_secrets limits replay)
  add_test(NAME "conformance: ${suite}" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/conformance/${suite}_test.mjs)
  set_tests_properties("conformance: ${suite}" PROPERTIES TIMEOUT 600 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
endforeach()

# Dry runs of the modules that need no real tool. The others are in tests/real.
foreach(suite modules/local_plan modules/chainlink/plan modules/devspace/plan modules/eth/plan modules/git/plan
    modules/hardhat/plan modules/minikube/plan recipes/crib/plan_jobs engine/testing/plan)
  add_test(NAME "plan: ${suite}" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
  set_tests_properties("plan: ${suite}" PROPERTIES TIMEOUT 300 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
endforeach()

foreach(suite modules/download modules/download_ranges engine/cluster/kubernetes_manifest engine/store/prune
    engine/web/access engine/web/actions engine/web/pages)
  add_test(NAME "${suite}" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
  set_tests_properties("${suite}" PROPERTIES TIMEOUT 300 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
endforeach()

# The manual.
foreach(suite examples links reference)
  add_test(NAME "docs: ${suite}" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/docs/${suite}_test.mjs)
  set_tests_properties("docs: ${suite}" PROPERTIES TIMEOUT 300 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
endforeach()

# `runbook demo`, from the checkout and from an installed tree.
foreach(suite checkout installed)
  add_test(NAME "demo: ${suite}" COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/recipes/demo/${suite}_test.mjs)
  set_tests_properties("demo: ${suite}" PROPERTIES TIMEOUT 600 ENVIRONMENT "RUNBOOK_BINARY=$<TARGET_FILE:runbook>")
endforeach()

# Stand-ins for services that cannot be had, each tested apart.
add_test(NAME "stand-ins: bitte"
  COMMAND node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/bitte/units_test.mjs ${CMAKE_CURRENT_SOURCE_DIR}/fakes/bitte/checkouts_test.mjs)
add_test(NAME "stand-ins: coophive" COMMAND node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/coophive/services_test.mjs)
add_test(NAME "stand-ins: github" COMMAND node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/github/github_test.mjs)
add_test(NAME "recipes: GitHub clients"
  COMMAND ${CMAKE_COMMAND} -E env RUNBOOK=$<TARGET_FILE:runbook> node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/github/clients_test.mjs)
add_test(NAME "stand-ins: hashicorp_cloud"
  COMMAND node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/hashicorp_cloud/hashicorp_cloud_test.mjs)
add_test(NAME "stand-ins: minikube" COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/fakes/minikube/minikube_test.sh)
add_test(NAME "stand-ins: quorum" COMMAND node --test ${CMAKE_CURRENT_SOURCE_DIR}/fakes/quorum/quorum_test.mjs)
add_test(NAME "stand-ins: systemctl" COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/modules/systemd/stand_in_test.sh)
