#include "engine/session/secret_users.h"

#include "engine/base/path.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/session/discarded_steps.h"

namespace runbook {

std::set<std::string> secret_recipients(const RunState& state, const SecretVault& vault,
                                        const std::string& secret) {
  const std::string reference = Json{{"$secret", secret}}.dump();
  const std::string placeholder = vault.placeholder(secret);  // in a longer text
  const auto has_it = [&](const std::string& text) {
    return text.find(reference) != std::string::npos || text.find(placeholder) != std::string::npos;
  };
  std::set<std::string> paths;
  for (const CallState& call : state.calls) {
    if (call.end != CallState::End::failed && has_it(call.arguments.dump())) {
      paths.insert(call.step);
    }
  }
  for (const StepState& step : state.steps) {
    if (has_result(step.state) && has_it(step.value.text())) {
      paths.insert(step.path);
    }
  }
  return paths;
}

bool was_used(const RunState& state, const SecretVault& vault, const std::string& secret) {
  if (!state.created.secrets.contains(secret) &&
      !records::kSecretFingerprint.exists(state, secret)) {
    return true;  // a part of a URL has a name of its own
  }
  return !secret_recipients(state, vault, secret).empty();
}

std::set<std::string> steps_with_old_secret(const Session& session, const RunOptions& options,
                                            const std::string& secret) {
  std::set<std::string> paths;
  if (options.purpose != Purpose::run) {
    return paths;
  }
  const RunState& state = session.state();
  const InputHistory history(state);
  const auto may_have_stored_it = [&](const StepState& step) {
    const StepUsage* usage = history.usage_of(step);
    if (state.old_rules.unrecorded_secrets.contains(step.finished)) {
      return history.may_have_effect(step);
    }
    return usage != nullptr && usage->has_effect && usage->secrets.contains(secret);
  };
  for (const StepState& step : state.steps) {
    if (step.state == State::ok && may_have_stored_it(step) && !is_ending(step.path) &&
        !is_discarded_by(options, state, step.path)) {
      paths.insert(step.path);
    }
  }
  return paths;
}

}  // namespace runbook
