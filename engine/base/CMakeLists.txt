include(${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake)

# One page per row of the table: a row without its page fails the build.
file(STRINGS error_codes.def rows REGEX "^RB_ERROR\\(")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS error_codes.def)
set(pages "")
foreach(row ${rows})
  string(REGEX REPLACE "^RB_ERROR\\(([0-9]+),.*" "\\1" number "${row}")
  string(REGEX REPLACE "^.*(....)$" "\\1" number "000${number}")
  list(APPEND pages errors/RB${number}.md)
endforeach()
runbook_embed(error_page_source error_page_files ${CMAKE_CURRENT_SOURCE_DIR}/errors ${pages})

runbook_library(runbook_base HOT
  SOURCES bigint.cc clock.cc duration.cc eip55.cc error.cc file.cc file_replacement.cc hash.cc id.cc json.cc keccak.cc normal_form.cc
    path.cc session_masking.cc sha256_stream.cc shown_text.cc utf8.cc valid_text.cc ${error_page_source} secrets/form_index.cc
    secrets/form_search.cc secrets/pattern_set.cc secrets/redactor.cc secrets/secret.cc secrets/credential_masker.cc
    secrets/secret_forms.cc secrets/secret_name.cc secrets/unescaped_text.cc secrets/credential_fields.cc secrets/mask.cc
    secrets/protected_values.cc json_exchange.cc
  COLD_SOURCES tick_key.cc command_text.cc error_pages.cc file_lock.cc ci_job.cc first_line.cc git_blob.cc identity.cc
    installed.cc library_error.cc log.cc memory_file.cc network_filesystem.cc suggested_commands.cc shared_lease.cc
    state_keys.cc suggestion.cc temporary_directory.cc text_file.cc url.cc value_outline.cc version_range.cc formats/csv.cc
    formats/hcl_text.cc formats/toml.cc formats/yaml_question_marks.cc formats/yaml_quote.cc
    formats/yaml_reader.cc formats/yaml_scalar.cc formats/source_tree.cc formats/text_edit.cc formats/value_path.cc
    formats/yaml_writer.cc secrets/secret_file.cc
  LINK dependency_json dependency_fmt
  PRIVATE dependency_boost dependency_openssl dependency_spdlog dependency_utf8proc dependency_yaml dependency_toml)
set_source_files_properties(keccak.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS
  "-O3;$<$<CXX_COMPILER_ID:GNU>:-funroll-all-loops>")
