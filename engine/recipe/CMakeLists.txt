runbook_library(runbook_recipe
  SOURCES catalogue.cc declaration.cc env_variables.cc given_file.cc header.cc header_reader.cc libraries.cc needs.cc
          parameter_declaration.cc parameter_files.cc parameter_value.cc parameters.cc path_parameters.cc project.cc project_store.cc
          url_parts.cc called_recipes.cc cluster_settings.cc configuration.cc parameter_messages.cc profile.cc profile_parameters.cc
          parameter_candidate.cc project_root.cc pure_primitives.cc
  LINK runbook_lua
  PRIVATE dependency_yaml)
