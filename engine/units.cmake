# Libraries that are compiled together. Their files must not reuse the name of a local function or constant. A change
# recompiles the whole unit, so keep each unit smaller than runbook_cli.

runbook_unit(sessions runbook_recipe runbook_session runbook_resume runbook_operator runbook_runner)
runbook_unit(checks runbook_check runbook_plan runbook_testing)
runbook_unit(remote runbook_cluster runbook_notify runbook_report)

runbook_unit(chains module_eth module_hardhat)
runbook_unit(kubernetes module_kubectl module_helm module_devspace)
runbook_unit(infrastructure module_nomad module_terraform module_chainlink)
# The small modules form three units, because several define the same local names, such as `decode`.
runbook_unit(files runbook_service module_tool module_fs module_template)
runbook_unit(http module_http module_yaml module_crypto module_time)
runbook_unit(rpc module_jsonrpc module_service module_state module_json)
