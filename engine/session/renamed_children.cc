#include "engine/session/renamed_children.h"

#include <fmt/core.h>

#include <set>
#include <string_view>

#include "engine/journal/records/kinds.h"
#include "engine/step/fingerprint.h"
#include "engine/step/moves/work_question.h"

namespace runbook {
namespace {

/// Also true for a file that was renamed.
bool is_same_recipe(const RunState& state, const std::string& one, const std::string& other) {
  const auto hash = records::kSource.find(state, one);
  return one == other || (hash && hash == records::kSource.find(state, other));
}

}  // namespace

std::string arguments_fingerprint(const Json& passed, const SecretVault& vault) {
  return fingerprint(recordable(vault, passed));
}

void check_child_renamed(Session& session, const std::string& path, const std::string& file,
                         const Json& passed) {
  const RunState& state = session.state();
  if (state.edits.empty() || records::kChildCall.exists(state, path)) {
    return;
  }
  const std::string arguments = arguments_fingerprint(passed, session.vault);
  ask_about_renamed_call(session, path, [&](std::string_view old) {
    const auto record = records::kChildCall.find(state, old);
    return record && record->arguments == arguments && is_same_recipe(state, record->file, file);
  });
}

std::string child_prefix(const RunState& state, const std::string& path) {
  if (const auto record = records::kChildCall.find(state, path)) {
    return record->prefix;
  }
  std::set<std::string> taken;
  if (!state.edits.empty()) {  // only a renamed child has a prefix other than its path
    for (const auto& other : records::kChildCall.all(state)) {
      taken.insert(other.value.prefix);
    }
  }
  std::string prefix = path;
  for (int number = 2; taken.contains(prefix); ++number) {
    prefix = fmt::format("{} ({})", path, number);
  }
  return prefix;
}

}  // namespace runbook
