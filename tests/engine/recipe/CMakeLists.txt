runbook_test(test_recipe
  SOURCES test_parameters.cc test_parameter_files.cc test_header.cc test_needs.cc test_project.cc test_answering.cc test_steering.cc test_instruction.cc test_typed_secrets.cc test_asking.cc test_steering_a_session.cc test_gates_beside.cc test_skipping.cc test_until.cc test_kept_secrets.cc test_changing_parameters.cc test_primitives_in_a_session.cc asked_run.cc asked_run.h steered.h test_moved_project.cc
  LINK runbook_runner module_state module_fs)

runbook_extended_test("recipe: project root" node ${CMAKE_CURRENT_SOURCE_DIR}/project_root_test.mjs)
runbook_extended_test("recipe: outline" node ${CMAKE_CURRENT_SOURCE_DIR}/outline_test.mjs)
