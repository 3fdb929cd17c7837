runbook_test(test_view
  SOURCES test_wording.cc ../advice/test_next.cc ../advice/test_invocation.cc test_state_option.cc test_views.cc test_github.cc test_run_page.cc test_width.cc test_screens.cc
          test_progress.cc ../advice/test_default_hints.cc
  LINK runbook_view)
add_executable(screen_program screen_program.cc)
target_link_libraries(screen_program PRIVATE runbook_view)
target_include_directories(screen_program PRIVATE ${CMAKE_SOURCE_DIR})
runbook_test_program(screen_program)
add_dependencies(test_view screen_program)
target_compile_definitions(test_view PRIVATE SCREEN_PROGRAM="$<TARGET_FILE:screen_program>")
