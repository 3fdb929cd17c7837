#include "engine/lua/calls/secrets/live_credentials.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/secrets/mask.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/records/recorded_values.h"
#include "engine/store/shared_store.h"

namespace runbook::lua {
namespace {

struct ReceivedMasks {
  bool has_any = false;
};

bool rejects_masks(const Function& function) {
  return std::ranges::count(function.errors, Code::mask_in_input) > 0;
}

/// Searches the data that reaches the recipe without a call of this session.
bool has_recorded_mask(const RunState& state) {
  const auto has_replayed_mask = [&state](const StepState& step) {
    const bool is_computed = step.session == state.sessions && !state.questions.contains(step.path);
    return !is_computed && has_result(step.state) && contains_mask(step.value.text());
  };
  return std::ranges::any_of(state.steps, has_replayed_mask) ||
         contains_mask(dump_json(state.created.parameters) + recorded_values_text(state));
}

bool has_received_mask(const Session& session, Host& host) {
  return host.of_session<ReceivedMasks>().has_any || has_recorded_mask(session.state());
}

}  // namespace

bool protect_credentials(Session& session, const Primitive& primitive, const Json& result) {
  ProtectedValues* values = session.journal.protected_values();
  return values != nullptr && primitive.function->returns_configuration && values->find_in(result);
}

void require_key_for_credentials(const Session& session, const Scope& scope,
                                 const Primitive& primitive) {
  if (session.dry_run == nullptr && !session.settings.replay_only && !session.state().cancel &&
      !is_ending(scope.path)) {
    require_state_key(session.journal.shared_store(),
                      fmt::format("a credential in the result of {}", primitive.name));
  }
}

void inspect_result(Session& session, Host& host, const Primitive& primitive, const Json& options,
                    const Json& result) {
  protect_credentials(session, primitive, result);
  if (masked_fields(result, "").empty()) {
    return;
  }
  bool& has_any = host.of_session<ReceivedMasks>().has_any;
  const std::string file = string_field(options, options.contains("file") ? "file" : "path");
  has_any = has_any || !primitive.module->is_local || !is_committed_file(host.root / file);
}

void allow_literal_masks(const Session& session, Host& host, const Primitive& primitive,
                         Json& options) {
  if (rejects_masks(*primitive.function) && !masked_fields(options, "").empty() &&
      !has_received_mask(session, host)) {
    options[kLiteralMasks] = true;
  }
}

Json recipe_options(Json options) {
  options.erase(kLiteralMasks);
  return options;
}

std::vector<std::string> redacted_inputs(const Session& session, Host& host,
                                         const Primitive& primitive, const Json& options) {
  const Function& function = *primitive.function;
  if (rejects_masks(function) || function.uses_only_names || session.settings.replay_only) {
    return {};
  }
  std::vector<std::string> fields = masked_fields(options, "");
  if (!fields.empty() && !has_received_mask(session, host)) {
    fields.clear();
  }
  return fields;
}

void reject_redacted_input(const Primitive& primitive, const std::string& option) {
  refuse(
      Code::mask_in_input,
      fmt::format("{} received the text {} in {}, so a copy or backup would lack the real values",
                  primitive.name, kRedacted, option),
      "read the real values with the option keep. In a text for people, replace the mask "
      "first: text:gsub('%(redacted%)', '***')");
}

}  // namespace runbook::lua
