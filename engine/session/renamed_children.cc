#include "engine/session/renamed_children.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/fingerprint.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

/// Also true for a file that was renamed.
bool is_same_recipe(const RunState& state, const std::string& one, const std::string& other) {
  const auto hash = records::kSource.find(state, one);
  return one == other || (hash && hash == records::kSource.find(state, other));
}

bool is_child_left_behind(const Session& session, const std::string& old, const std::string& path) {
  const RunState& state = session.state();
  if (session.view.scopes.contains(old)) {
    return false;
  }
  const auto step = std::ranges::find_if(state.steps, [&](const StepState& one) {
    return is_under(one.path, old) && one.state != State::pending;
  });
  return step != state.steps.end() &&
         was_edited_between(state, step->first_started, state.last + 1) &&
         is_left_behind(state, session.view, *step, {.path = path});
}

}  // namespace

std::string arguments_fingerprint(const Json& passed, const SecretVault& vault) {
  return fingerprint(recordable(vault, passed));
}

void check_child_renamed(Session& session, const std::string& path, const std::string& file,
                         const Json& passed) {
  const RunState& state = session.state();
  if (!session.settings.resumed || session.settings.accept_new || is_ending(path) ||
      is_named(state.said_new, path) || state.edits.empty() ||
      records::kChildCall.exists(state, path)) {
    return;
  }
  const std::string arguments = arguments_fingerprint(passed, session.vault);
  for (const auto& [old, key, record] : records::kChildCall.all(state)) {
    if (record.arguments != arguments || !is_same_recipe(state, record.file, file) ||
        !is_child_left_behind(session, old, path)) {
      continue;
    }
    if (!is_named(state.said_same, path)) {
      stop_at(path, looks_former(path, old,
                                 fmt::format("the new call \"{}\" runs {} with the same parameters "
                                             "as \"{}\", which this session has not reached",
                                             path, file, old)));
    }
    record_rename(session, path, old);
    return;
  }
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
