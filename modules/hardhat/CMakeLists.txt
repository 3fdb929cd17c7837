runbook_embed(hardhat_source hardhat_files ${CMAKE_CURRENT_SOURCE_DIR} hardhat.lua)
runbook_embed(hardhat_script hardhat_scripts ${CMAKE_CURRENT_SOURCE_DIR} read_network.cjs observe_sends.cjs)
runbook_library(module_hardhat
  SOURCES hardhat.cc build_info.cc chain.cc code_check.cc deploy.cc deployed.cc deployments.cc diagnosis.cc ignition.cc network.cc node.cc pending.cc program.cc proxy.cc
          raw_transaction.cc reading.cc rocketh.cc sender.cc tasks.cc ignition_deploy.cc ignition_recovery.cc sent_transactions.cc watched_task.cc observed_sends.cc
          ${hardhat_source} ${hardhat_script}
  LINK runbook_service module_tool module_eth)
