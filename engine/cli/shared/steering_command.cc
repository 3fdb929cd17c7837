#include "engine/cli/shared/steering_command.h"

#include <fmt/format.h>

#include "engine/advice/decision.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/ci_job.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/identity.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/operator/permitted_actors.h"
#include "engine/store/lost_events.h"
#include "engine/store/shared_store.h"
#include "engine/view/errors/card.h"

namespace runbook {

namespace {

std::string text_of(const Arguments& arguments, std::string_view name) {
  return arguments.has(name) ? arguments.text(name) : std::string();
}

/// The sender makes this check, because a session may have an earlier version of the recipe.
void check_restricted_questions(const Context& context, const SteeringCommand& command) {
  Instruction said = command.instruction;
  if (said.kind != Instruction::Kind::skip && said.kind != Instruction::Kind::mark_done) {
    return;
  }
  if (const SharedStore* shared = command.store->shared()) {
    said.roles = shared->roles();
  }
  const RunState state = read_run_state(*command.store, command.row.id);
  check_questions_below(state, said, [&] {
    return outline_of_run(command.project, *command.store, command.row, state, context.modules);
  });
}

}  // namespace

SteeringCommand begin_steering(const Context& context, Instruction::Kind kind) {
  const Arguments& arguments = context.arguments;
  SteeringCommand command;
  command.project = existing_project(arguments);
  command.store = open_store(command.project, OpenMode::read_write);
  command.row = choose_run_to_change(*command.store, command.project, text_of(arguments, "run"));
  if (!command.project.shared) {  // a shared store creates the directory, with its marker
    make_private_directory(run_folder(command.project, command.row.id));
  }
  Instruction& instruction = command.instruction;
  instruction.kind = kind;
  instruction.run = command.row.id;
  if (arguments.has("step")) {
    instruction.step =
        recorded_step(read_intact_run_state(*command.store, command.row.id).value_or(RunState()),
                      arguments.text("step"));
  }
  instruction.actor = actor_name();
  instruction.groups = group_names();
  instruction.is_web_user = acts_for_web_user();
  instruction.seen = if_head_argument(arguments);
  instruction.reason = text_of(arguments, arguments.has("comment") ? "comment" : "reason");
  return command;
}

InstructionResult give_instruction(const Context& context, const SteeringCommand& command) {
  InstructionContext with{context.clock, *command.store,
                          run_folder(command.project, command.row.id),
                          [&](const std::string& sentence) { context.err.write(sentence + "\n"); }};
  if (command.project.shared != nullptr) {  // a crashed driver looks alive until its lease expires
    with.patience += command.project.shared->lease.duration;
  }
  check_restricted_questions(context, command);
  InstructionResult done = instruct(with, command.instruction);
  context.err.write(context.state_option.text(done.sentence) + "\n");
  const Instruction::Kind kind = command.instruction.kind;
  const bool is_answer = kind == Instruction::Kind::approve || kind == Instruction::Kind::answer;
  // Without a driver, the session that cancels the run prints these warnings.
  if (kind == Instruction::Kind::cancel ? done.by_driver : !is_answer) {
    context.err.write(
        open_request_lines(read_run_state(*command.store, command.row.id), command.row.id));
  }
  if (!done.by_driver && command.instruction.kind != Instruction::Kind::cancel) {
    if (const auto lost = find_lost_events(*command.store, command.row.id)) {
      const Error error = lost->error();
      context.warn("instruction_after_restore",
                   error.message + "\n" + context.state_option.completed(error).hint);
      return done;
    }
    const RunState state = read_run_state(*command.store, command.row.id);
    const bool needs_retry = is_in_tolerated_item(state, command.instruction.step) ||
                             first_tolerated_cause(state) != nullptr;
    if (runs_on_cluster(state) && !needs_retry &&
        command.instruction.kind != Instruction::Kind::skip) {
      continue_on_cluster(context, command.project, *command.store, command.row, state,
                          command.instruction.step);
      return done;
    }
    CommandLine retry = continuation(state, command.row.id);
    retry.options.push_back({"--retry-failed"});
    const Decision next = needs_retry ? Decision{.answers = {Answer{.command = retry}}}
                                      : decision_after_repair(state, command.row.id);
    print_next(context, next_lines(next, state, context.state_option));
    if (const auto ci = recorded_ci_job(state.session.options); ci && !needs_retry) {
      print_next(context, fmt::format("Or re-run {}.\n", ci->text()));
    }
  }
  return done;
}

void print_next(const Context& context, const std::string& lines) {
  if (context.arguments.has(kFromWebArgument)) {
    context.out.write(json_line({{"next_lines", lines}}));
  } else {
    context.err.write(lines);
  }
}

Json result_argument(const Arguments& arguments) {
  if (!arguments.has("result")) {
    return nullptr;
  }
  std::string text = arguments.text("result");
  if (text.starts_with('@')) {
    text = value_in_file(read_file(text.substr(1), event::kLargestResult));
  }
  if (text.size() > event::kLargestResult) {
    throw Error(Code::result_too_large,
                fmt::format("--result is too large ({} bytes)", text.size()));
  }
  if (!Json::accept(text)) {
    throw Error(Code::usage, "--result is not valid JSON",
                "a JSON string needs double quotes inside the shell quotes: --result '\"text\"'");
  }
  return parse_json(text, "--result");
}

}  // namespace runbook
