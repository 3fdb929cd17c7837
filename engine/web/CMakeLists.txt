file(GLOB assets CONFIGURE_DEPENDS assets/*)
runbook_embed(web_assets_source web_assets ${CMAKE_CURRENT_SOURCE_DIR}/assets ${assets})
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
set(hot_sources model/step_tree.cc pages/step_rows.cc)  # each poll of a page visits all steps
list(REMOVE_ITEM sources ${hot_sources})
runbook_library(runbook_web HOT SOURCES ${hot_sources} ${web_assets_source} COLD_SOURCES ${sources}
  LINK runbook_report runbook_operator
  PRIVATE dependency_cmark_extensions dependency_cmark dependency_utf8proc)
