foreach(suite changed_inputs kept_calls open_prompts advice corrections command_inputs outdated_steps)
  runbook_command_test("inputs: ${suite}" node ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.mjs)
endforeach()
runbook_extended_test("inputs: notes" node ${CMAKE_CURRENT_SOURCE_DIR}/notes_test.mjs)
