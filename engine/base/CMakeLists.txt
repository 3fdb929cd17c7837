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

runbook_library(runbook_base
  SOURCES error.cc error_pages.cc utf8.cc json.cc path.cc clock.cc duration.cc id.cc bigint.cc hash.cc keccak.cc
          file.cc identity.cc network_filesystem.cc file_lock.cc pattern_set.cc valid_text.cc form_search.cc unescaped_text.cc secret_forms.cc shown_text.cc command_text.cc suggestion.cc url.cc version_range.cc secret.cc secret_name.cc redactor.cc log.cc
          yaml_scalar.cc yaml_quote.cc yaml_reader.cc yaml_writer.cc toml.cc text_file.cc csv.cc normal_form.cc
          ${error_page_source}
          first_line.cc eip55.cc installed.cc library_error.cc session_masking.cc file_owner.cc value_outline.cc
          form_index.cc hcl_text.cc secret_file.cc
  LINK dependency_json dependency_fmt)
target_link_libraries(runbook_base PRIVATE dependency_boost dependency_openssl dependency_spdlog dependency_utf8proc dependency_yaml dependency_toml)
set_source_files_properties(keccak.cc PROPERTIES COMPILE_OPTIONS
  "-O3;$<$<CXX_COMPILER_ID:GNU>:-funroll-all-loops>")
