-- All steps of 01_deploy_contracts as one function, which takes the recipe's parameters and returns its outputs.
-- If a project overrides this file, both that recipe and up call the project's function instead of their own steps.

return require('contract_steps').run_all
