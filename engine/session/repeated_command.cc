#include "engine/session/repeated_command.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "engine/advice/command_scanner.h"
#include "engine/base/advice_text.h"
#include "engine/base/exact_duration.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/pending_until.h"
#include "engine/recipe/profile.h"
#include "engine/session/session_options.h"

namespace runbook {
namespace {

/// Converts a member of RunOptions to the options that set it.
struct TypedOptions {
  CommandLine::Options& options;
  std::string_view flag;

  void add(bool /*is_set*/) const { options.push_back({std::string(flag)}); }
  void add(const std::string& value) const { options.push_back(typed_option(flag, value)); }
  void add(const std::vector<std::string>& values) const {
    for (const std::string& value : values) {
      add(value);
    }
  }
  void add(std::optional<std::chrono::milliseconds> duration) const {
    add(exact_duration(duration.value_or(std::chrono::milliseconds())));
  }
};

/// Returns whether the error is answered by `mark` or `skip`, which know nothing of the options of
/// the rejected command.
bool needs_decision_first(const Error& error) {
  const auto is_decision = [](const CommandLine* command) {
    return command != nullptr && (command->command == "mark" || command->command == "skip");
  };
  const Decision* decision = current_decision(error);
  return decision != nullptr &&
         (std::ranges::any_of(decision->text.parts,
                              [&](const Sentence::Part& part) {
                                return is_decision(std::get_if<CommandLine>(&part));
                              }) ||
          std::ranges::any_of(decision->answers, [&](const Answer& answer) {
            return answer.command && is_decision(&*answer.command);
          }));
}

}  // namespace

Invocation invocation_of(const RunOptions& options, const std::string& run) {
  Invocation invocation{.run = run};
  if (options.purpose == Purpose::undo || options.purpose == Purpose::cancel) {
    invocation.command = options.purpose == Purpose::undo ? "undo" : "cancel";
  }
  const RunOptions defaults;
  for (const SessionOption& option : session_option_table()) {
    const auto add = [&](auto member) {
      if (options.*member != defaults.*member && is_ever_kept(option.flag)) {
        TypedOptions{invocation.options, option.flag}.add(options.*member);
      }
    };
    std::visit(add, option.member);
  }
  if (options.profile != nullptr) {
    invocation.options.push_back(option_with_value("--profile", options.profile->name));
  }
  if (!options.once_for.empty()) {
    invocation.options.push_back(option_with_value("--once-for", options.once_for));
  }
  if (options.has_yes) {
    invocation.options.push_back({"--yes"});
  }
  if (options.has_mocks) {
    invocation.options.push_back({"--mocks"});
  }
  if (options.dry_run != nullptr) {
    invocation.options.push_back({"--dry-run"});
  }
  return invocation;
}

CommandLine repeated_command(const RunOptions& options, const std::string& run,
                             CommandLine::Options own) {
  return repeated_command(invocation_of(options, run), std::move(own));
}

void complete_rejection(Error& error, const RunOptions& options) {
  if (options.run.empty()) {
    complete_hint(error, {.continuation = Continuation::repeat_command});
    return;
  }
  Invocation invocation = invocation_of(options, options.run);
  if (options.here) {  // the run stays on its cluster, where a command without --here submits a job
    invocation = invocation.with({{"--here"}});
  }
  if (options.purpose != Purpose::run) {
    invocation = invocation.without("--until");
  }
  const CommandLine repeated = repeated_command(invocation);
  // Only a resume without --from can resolve an open call, or finish a cancel.
  if (error.code == Code::outcome_unknown || error.code == Code::run_finished) {
    invocation = invocation.without("--from");
  }
  if (error.code == Code::mocks_mismatch) {
    invocation = invocation.without("--mocks");
  }
  if (!plain_resume(invocation).options.empty()) {
    complete_hint(error, {.continuation = continuation_of(options.purpose),
                          .run = options.run,
                          .kept = invocation.options});
  }
  if (options.purpose == Purpose::run && !repeated.options.empty() && needs_decision_first(error)) {
    add_answer(error, {"then repeat this command", {repeated}});
  }
}

std::map<std::string, std::string> context_options(const RunOptions& options) {
  std::map<std::string, std::string> flags;
  if (!options.until.empty() && options.until != kWholeRecipe) {
    flags["--until"] = valid_text(options.until);
  }
  if (options.timeout) {
    flags["--timeout"] = exact_duration(*options.timeout);
  }
  if (options.grace != RunOptions().grace) {
    flags["--grace"] = exact_duration(options.grace);
  }
  if (options.cancel_on_failure) {
    flags["--cancel-on-failure"] = "";
  }
  return flags;
}

Continuation continuation_of(Purpose purpose) {
  return purpose == Purpose::undo ? Continuation::undo : Continuation::resume;
}

}  // namespace runbook
