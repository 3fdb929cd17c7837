runbook_library(runbook_advice HOT
  SOURCES outdated_work.cc repetition_risks.cc effect_order.cc correction_plan.cc step_repetition.cc
  COLD_SOURCES after_failure.cc expired_secret.cc failed_script.cc missing_result.cc conflict_answers.cc decision_commands.cc earlier_work.cc next_commands.cc
    repeating_commands.cc suggested_commands.cc
    plan_answers.cc gate_evidence.cc offered_commands.cc repeat_from.cc repeated_steps.cc run_warnings.cc start_arguments.cc
    command_scanner.cc decision.cc invocation.cc ranked_answer.cc kept_steps.cc
  LINK runbook_journal)
