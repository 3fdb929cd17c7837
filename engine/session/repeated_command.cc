#include "engine/session/repeated_command.h"

#include <fmt/format.h>

#include <vector>

#include "engine/base/command_text.h"
#include "engine/base/shown_text.h"

namespace runbook {

std::string repeated_command(const RunOptions& options, const std::string& run,
                             const std::string& flags) {
  std::vector<std::string> all;
  for (const std::string& step : options.rerun) {
    all.push_back("--rerun " + shell_word(step));
  }
  for (const std::string& step : options.except) {
    all.push_back("--except " + shell_word(step));
  }
  if (!options.until.empty()) {
    all.push_back("--until " + shell_word(options.until));
  }
  if (options.confirm_steps) {
    all.emplace_back("--step");
  }
  if (options.retry_failed) {
    all.emplace_back("--retry-failed");
  }
  if (!options.paths.empty() && !flags.starts_with("--paths")) {
    all.push_back("--paths " + options.paths);
  }
  if (options.accept_changes) {
    all.emplace_back("--accept-changes");
  }
  if (!flags.empty()) {
    all.push_back(flags);
  }
  return command_text(options.purpose == Purpose::undo ? "undo" : "resume", {run},
                      fmt::format("{}", fmt::join(all, " ")));
}

}  // namespace runbook
