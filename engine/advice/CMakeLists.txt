runbook_library(runbook_advice
  SOURCES after_failure.cc failed_script.cc missing_result.cc conflict_answers.cc decision_commands.cc earlier_work.cc input_answers.cc next_commands.cc
    outdated_work.cc repeating_commands.cc suggested_commands.cc
    correction_list.cc gate_evidence.cc offered_commands.cc repeat_from.cc repeated_steps.cc run_warnings.cc start_arguments.cc
    command_scanner.cc decision.cc invocation.cc ranked_answer.cc
    correction_answers.cc effect_order.cc kept_steps.cc repetition_risks.cc
  LINK runbook_journal)
