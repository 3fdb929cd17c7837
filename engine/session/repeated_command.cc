#include "engine/session/repeated_command.h"

#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <variant>
#include <vector>

#include "engine/base/command_text.h"
#include "engine/base/exact_duration.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/session/session_options.h"

namespace runbook {
namespace {

/// Appends an option as it is typed.
struct FlagWriter {
  std::vector<std::string>& words;
  std::string_view flag;

  void write(bool /*is_set*/) const { words.emplace_back(flag); }
  void write(const std::string& value) const {
    words.push_back(fmt::format("{} {}", flag, shell_word(value)));
  }
  void write(const std::vector<std::string>& values) const {
    for (const std::string& value : values) {
      write(value);
    }
  }
  void write(std::optional<std::chrono::milliseconds> duration) const {
    write(exact_duration(duration.value_or(std::chrono::milliseconds())));
  }
};

/// If `added` starts with an option that takes at most one value, it replaces that option.
std::string suggested_flags(const RunOptions& options, SessionOption::Suggested least,
                            const std::string& added) {
  const RunOptions defaults;
  std::vector<std::string> words;
  for (const SessionOption& option : session_option_table()) {
    const bool is_replaced = added.starts_with(option.flag) &&
                             !std::holds_alternative<SessionOption::List>(option.member);
    const auto write = [&](auto member) {
      if (options.*member != defaults.*member) {
        FlagWriter{words, option.flag}.write(options.*member);
      }
    };
    if (option.suggested >= least && !is_replaced) {
      std::visit(write, option.member);
    }
  }
  if (!added.empty()) {
    words.push_back(added);
  }
  return fmt::format("{}", fmt::join(words, " "));
}

}  // namespace

std::string repeated_command(const RunOptions& options, const std::string& run,
                             const std::string& flags) {
  if (options.purpose ==
      Purpose::cancel) {  // it rejects most options of the session that started it
    RunOptions kept;
    kept.may_change = options.may_change;
    return command_text("cancel", {run},
                        suggested_flags(kept, SessionOption::Suggested::if_rejected, flags));
  }
  return command_text(options.purpose == Purpose::undo ? "undo" : "resume", {run},
                      suggested_flags(options, SessionOption::Suggested::if_rejected, flags));
}

std::string remaining_flags(const RunOptions& options) {
  return suggested_flags(options, SessionOption::Suggested::always, {});
}

std::map<std::string, std::string> context_options(const RunOptions& options) {
  std::map<std::string, std::string> flags;
  if (!options.until.empty()) {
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
