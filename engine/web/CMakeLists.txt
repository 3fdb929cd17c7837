file(GLOB assets CONFIGURE_DEPENDS assets/*)
runbook_embed(web_assets_source web_assets ${CMAKE_CURRENT_SOURCE_DIR}/assets ${assets})
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
runbook_library(runbook_web SOURCES ${sources} ${web_assets_source} LINK runbook_report runbook_operator)
target_link_libraries(runbook_web PRIVATE dependency_cmark_extensions dependency_cmark)
# Beast is slow to compile, and this file rarely changes.
set_source_files_properties(http/connection.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
