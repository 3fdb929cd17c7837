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
  SOURCES numbers/bigint.cc clock.cc duration.cc numbers/eip55.cc error.cc fs/file.cc fs/glob.cc numbers/hash.cc id.cc json.cc numbers/keccak.cc text/normal_form.cc
    path.cc session_masking.cc numbers/sha256_stream.cc text/shown_text.cc text/utf8.cc text/valid_text.cc ${error_page_source} secrets/form_index.cc
    secrets/form_search.cc secrets/pattern_set.cc secrets/redactor.cc secrets/secret.cc
    secrets/secret_forms.cc secrets/unescaped_text.cc secrets/mask.cc
    secrets/protected_values.cc json_exchange.cc formats/csv.cc fs/text_file.cc
  COLD_SOURCES secrets/credential_masker.cc secrets/credential_fields.cc secrets/secret_name.cc fs/file_replacement.cc
    tick_key.cc advice_text.cc prompt_keys.cc command_text.cc default_hints.cc error_pages.cc fs/file_lock.cc ci_job.cc text/first_line.cc numbers/git_blob.cc identity.cc
    fs/installed.cc fs/local_path.cc library_error.cc log.cc fs/memory_file.cc fs/network_filesystem.cc fs/own_reads.cc shared_lease.cc
    state_keys.cc text/suggestion.cc text/synonyms.cc fs/temporary_directory.cc url.cc text/value_outline.cc version_range.cc
    parse_budget.cc formats/yaml_input.cc
    text/markdown_text.cc text/ansi_c_quoting.cc
    formats/hcl_text.cc formats/toml.cc formats/yaml_question_marks.cc formats/yaml_quote.cc
    formats/yaml_reader.cc formats/yaml_scalar.cc formats/source_tree.cc formats/text_edit.cc formats/value_path.cc
    formats/yaml_writer.cc formats/written_values.cc secrets/secret_file.cc secrets/url_logins.cc
  LINK dependency_json dependency_fmt
  PRIVATE dependency_boost dependency_cryptopp dependency_openssl dependency_spdlog dependency_utf8proc dependency_yaml dependency_toml)
