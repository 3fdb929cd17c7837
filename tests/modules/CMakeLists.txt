runbook_test(test_modules
  SOURCES crypto_test.cc declared_result_test.cc fs_test.cc http_test.cc json_test.cc jsonrpc_test.cc template_test.cc time_test.cc toml_test.cc tool_test.cc yaml_test.cc primitive.cc
  LINK module_tool module_crypto module_fs module_http module_json module_jsonrpc module_template module_time module_toml module_yaml dependency_boost)
add_dependencies(test_modules runbook)

runbook_test(test_modules_process SOURCES process_test.cc service_test.cc LINK module_process module_service dependency_luajit)
add_dependencies(test_modules_process service_program)
target_compile_definitions(test_modules_process PRIVATE SERVICE_PROGRAM="$<TARGET_FILE:service_program>")

runbook_test(test_modules_eth
  SOURCES eth/abi_cases_test.cc eth/abi_codec_test.cc eth/abi_entry_test.cc eth/address_test.cc eth/artifact_test.cc eth/derivation_test.cc eth/eth_test.cc eth/fees_test.cc eth/key_file_test.cc eth/keystore_test.cc eth/logs_test.cc eth/node_requests_test.cc eth/pace_test.cc eth/read_test.cc eth/recipe_test.cc eth/rlp_test.cc eth/settlement_test.cc eth/signing_test.cc eth/nonce_use_test.cc eth/verify_test.cc eth/odd_answers_test.cc
          eth/transaction_test.cc primitive.cc
  LINK module_eth runbook_service dependency_boost)

# Against real nodes: anvil, and in the second tier geth and Hardhat's.
runbook_test(test_chains
  SOURCES eth/node_test.cc eth/kill_matrix_test.cc eth/flight_test.cc eth/busy_sender_test.cc eth/bad_luck_test.cc eth/shared_wallet_test.cc eth/ownership_test.cc eth/contracts_test.cc eth/crib_interface_test.cc eth/crib_config_test.cc eth/crib_registry_test.cc eth/geth_test.cc eth/hardhat_node_test.cc eth/handle_test.cc eth/odd_node_test.cc eth/pace_on_chain_test.cc eth/refusals_test.cc
          eth/contract_on_node.cc eth/fault_proxy.cc eth/chain_project.cc
          eth/fork_test.cc eth/final_check_test.cc
  LINK module_eth dependency_boost
  SAMPLED "Killed before or after any event*" "*another run has an open transaction" "A proxy that loses sends*")
add_dependencies(test_chains crash_program runbook)
target_compile_definitions(test_chains PRIVATE CRASH_PROGRAM="$<TARGET_FILE:crash_program>")

# What Hardhat wrote, and tasks played by a script. The cases tagged [.hardhat] run the real one in the second tier.
runbook_test(test_modules_hardhat
  SOURCES hardhat/code_check_test.cc hardhat/cut_off_deploy_test.cc hardhat/deploy_test.cc hardhat/diagnosis_test.cc hardhat/ignition_test.cc hardhat/reading_test.cc hardhat/task_test.cc
          hardhat/real_deploy_test.cc hardhat/real_task_test.cc
  LINK module_hardhat dependency_boost)
add_dependencies(test_modules_hardhat runbook)

runbook_test(test_modules_in_lua SOURCES in_lua_test.cc LINK runbook_io dependency_boost)
add_dependencies(test_modules_in_lua runbook)

add_subdirectory(aws)
add_subdirectory(chainlink)
add_subdirectory(consul)
add_subdirectory(devspace)
add_subdirectory(docker)
add_subdirectory(eth/campaign)
add_subdirectory(git)
add_subdirectory(helm)
add_subdirectory(kubectl)
add_subdirectory(minikube)
add_subdirectory(sops)
add_subdirectory(ssh)
add_subdirectory(systemd)
add_subdirectory(nix)
add_subdirectory(nomad)
add_subdirectory(terraform)
add_subdirectory(vault)
