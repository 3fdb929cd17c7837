#include "engine/step/replay/edited_code.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <system_error>

#include "engine/base/fs/installed.h"
#include "engine/journal/records/input_changes.h"

namespace runbook {
namespace {

/// The code of modules and installed recipes changes with an upgrade, which corrects nothing.
bool is_project_code(const std::filesystem::path& root, const std::string& site) {
  const std::filesystem::path file = root / site.substr(0, site.rfind(':'));
  std::error_code absent;
  return std::filesystem::is_regular_file(file, absent) && !is_installed(file);
}

}  // namespace

void note_step_code(Session& session, const StepState* step, const StepSpec& spec) {
  if (step == nullptr || spec.body_hash == step->body || spec.body_hash == 0 || step->body == 0) {
    return;
  }
  session.view.changed.insert(step->path);
  if (session.is_replaying() && step->state == State::ok && !step->marked &&
      !only_waits(step->kind) && !is_ending(step->path) &&
      is_project_code(session.settings.root, spec.site)) {
    session.replayed.edited[step->index] = spec.body_hash;
  }
}

void record_edited_code(Session& session) {
  const RunState& state = session.state();
  const std::map<std::uint32_t, std::int64_t>& edited = session.replayed.edited;
  for (const auto& entry : records::kEditedCode.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    if (step != nullptr && entry.value.second != step->body && !edited.contains(step->index) &&
        session.view.requested.contains(step, step->path)) {
      session.journal.append(records::kEditedCode.event({state.last + 1, step->body}), step->path);
    }
  }
  for (const auto& [index, body] : edited) {
    const StepState& step = state.steps[index];
    const auto known = records::kEditedCode.find(state, step.path);
    if (!known || known->second != body) {
      session.journal.append(records::kEditedCode.event({state.last + 1, body}), step.path);
    }
  }
}

}  // namespace runbook
