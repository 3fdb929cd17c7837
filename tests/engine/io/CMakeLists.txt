add_executable(process_program process_program.cc)
target_link_libraries(process_program PRIVATE runbook_io)
runbook_test_program(process_program)

runbook_test(test_io
  SOURCES test_cancel.cc test_loop.cc test_line_splitter.cc test_line_editor.cc test_node_answer.cc test_process.cc test_process_limits.cc test_program.cc test_waiting_for_child.cc test_reaper.cc test_last_words.cc
          test_terminal.cc test_tool_program.cc
  LINK runbook_io
  SAMPLED "Thousands of children*")
add_dependencies(test_io process_program)
target_compile_definitions(test_io PRIVATE PROCESS_PROGRAM="$<TARGET_FILE:process_program>")
