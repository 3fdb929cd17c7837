runbook_library(runbook_operator
  SOURCES cancelling.cc inbox.cc instruction.cc operator_dialog.cc pending_questions.cc prompts.cc reply.cc
          secret_candidates.cc settled_call.cc replaced_results.cc unstarted_step.cc state_removal.cc stale_instruction.cc steering.cc step_confirmation.cc typed_answer.cc typed_secrets.cc
          undoing.cc unknown_outcome.cc permitted_actors.cc conflict_prompt.cc
          plan_prompt.cc session_stopper.cc stop_request.cc target_confirmation.cc until_limit.cc
  LINK runbook_resume)
