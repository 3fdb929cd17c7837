#include "engine/resume/reverted_deployments.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/files/edits/missing_work.h"
#include "engine/step/replay/recorded_deployments.h"

namespace runbook {
namespace {

Error unreadable_deployments_error(const std::string& run, const std::vector<std::string>& problems,
                                   const std::set<std::string>& steps) {
  CommandLine::Options reuse;
  for (const std::string& step : steps) {
    reuse.push_back(option_with_value("--reuse", step));
  }
  return answered_error(
      Code::target_unconfirmed, file_list(problems, "; "),
      {{"once it can be read", {CommandLine{"resume", run}}},
       {"or continue without the check, if the run itself has stopped or removed that system",
        {CommandLine{"resume", run, reuse}}}});
}

class DeploymentReader {
 public:
  explicit DeploymentReader(EngineParts& parts) : parts_(parts) {}

  /// Returns the present content, or nullopt if it cannot be read.
  Task<std::optional<std::string>> read(records::ContentChangeEntry entry) {
    const records::ContentChange& change = entry.value;
    if (unreachable_.contains(change.system)) {  // each read would wait for its timeout
      failures_.emplace_back(entry, unreachable_.at(change.system));
      co_return std::nullopt;
    }
    CallState call;
    call.begun = change.sequence;
    call.step = entry.scope;
    call.primitive = change.primitive;
    call.arguments = change.options;
    try {
      co_return co_await parts_.adapter.read_back(call);
    } catch (const Error& error) {
      failures_.emplace_back(entry, error.message);
      if (error.transient) {
        unreachable_[change.system] = error.message;
      }
    }
    co_return std::nullopt;
  }

  /// Throws SessionStop for the failed reads, unless --reuse names their steps, or `is_excused`.
  void resolve_failures(bool is_excused) const {
    Session& session = parts_.session;
    std::set<std::string> flags;
    std::set<std::string> steps;
    std::vector<std::string> problems;
    for (const auto& [entry, reason] : failures_) {
      const std::string problem =
          fmt::format("cannot check that {} is still deployed: {}", entry.value.name, reason);
      if (is_excused) {
        session.notice(problem);
      } else if (const std::string* flag = reuse_flag_for(session.settings, entry.scope)) {
        flags.insert(*flag);
        session.notice(problem);
        stop_checking_deployment(session, entry.key);
      } else {
        steps.insert(entry.scope);
        problems.push_back(problem);
      }
    }
    // These flags must not also answer a finding that the operator has not seen.
    std::erase_if(session.settings.reuse,
                  [&flags](const std::string& flag) { return flags.contains(flag); });
    if (!problems.empty()) {
      throw SessionStop(RunPhase::interrupted,
                        unreadable_deployments_error(session.journal.run(), problems, steps));
    }
  }

 private:
  EngineParts& parts_;
  std::vector<std::pair<records::ContentChangeEntry, std::string>> failures_;
  std::map<std::string, std::string> unreachable_;  ///< the errors, by system
};

OutdatedWork changed_deployment(Session& session, const DeploymentHistory& history,
                                const std::string& content) {
  const auto& last = history.back();
  std::string first_lost = history.front().scope;
  std::string change = content.empty() ? "was removed after" : "has changed since";
  change = fmt::format("{} step \"{}\" deployed it", change, last.scope);
  for (const auto& earlier : history) {
    if (earlier.value.before.contains(content)) {
      first_lost = earlier.scope;
      change = content.empty()
                   ? change
                   : fmt::format("was reverted to its state before step \"{}\"", first_lost);
    }
  }
  const ReplayConflict conflict{
      .kind = StopKind::reverted_deployment,
      .step = last.scope,
      .call = last.value.primitive,
      .text = last.value.name + " " + change,
      .rewind_to = last.value.is_partial && first_lost != last.scope ? first_lost : ""};
  return {.conflict = conflict,
          .accept = [&session, key = last.key] { stop_checking_deployment(session, key); }};
}

}  // namespace

Task<void> find_reverted_deployments(EngineParts& parts, bool is_excused,
                                     std::vector<OutdatedWork>& findings) {
  Session& session = parts.session;
  if (session.settings.has_mocks) {
    co_return;
  }
  DeploymentReader reader(parts);
  const std::vector<DeploymentHistory> deployments = kept_deployments(session.state());
  for (const DeploymentHistory& history : deployments) {
    const auto& last = history.back();
    const std::optional<std::string> content = co_await reader.read(last);
    if (content && *content != last.value.after) {
      findings.push_back(changed_deployment(session, history, *content));
    }
  }
  reader.resolve_failures(is_excused);
}

}  // namespace runbook
