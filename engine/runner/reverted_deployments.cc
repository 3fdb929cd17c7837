#include "engine/runner/reverted_deployments.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "engine/step/replay/recorded_deployments.h"

namespace runbook {
namespace {

class DeploymentReader {
 public:
  explicit DeploymentReader(EngineParts& parts) : parts_(parts) {}

  /// Returns the present content, or nullopt after printing why it cannot be read.
  Task<std::optional<std::string>> read(std::string step, records::ContentChange change) {
    if (unreachable_.contains(change.system)) {  // each read would wait for its timeout
      note_failure(change, unreachable_.at(change.system));
      co_return std::nullopt;
    }
    CallState call;
    call.begun = change.sequence;
    call.step = std::move(step);
    call.primitive = change.primitive;
    call.arguments = change.options;
    try {
      co_return co_await parts_.adapter.read_back(call);
    } catch (const Error& error) {
      note_failure(change, error.message);
      if (error.transient) {
        unreachable_[change.system] = error.message;
      }
    }
    co_return std::nullopt;
  }

 private:
  void note_failure(const records::ContentChange& change, const std::string& reason) const {
    parts_.session.notice(
        fmt::format("cannot check that {} is still deployed: {}", change.name, reason));
  }

  EngineParts& parts_;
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

Task<void> find_reverted_deployments(EngineParts& parts, std::vector<OutdatedWork>& findings) {
  Session& session = parts.session;
  if (session.settings.has_mocks) {
    co_return;
  }
  DeploymentReader reader(parts);
  const std::vector<DeploymentHistory> deployments = kept_deployments(session.state());
  for (const DeploymentHistory& history : deployments) {
    const auto& last = history.back();
    const std::optional<std::string> content = co_await reader.read(last.scope, last.value);
    if (content && *content != last.value.after) {
      findings.push_back(changed_deployment(session, history, *content));
    }
  }
}

}  // namespace runbook
