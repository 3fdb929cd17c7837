-- All steps of 03_gen_crib as one function, which takes the recipe's parameters and returns its outputs.
-- If a project overrides this file, both that recipe and up call the project's function instead of their own steps.

return require('override_steps').run_all
