#include "engine/cli/shared/recorded_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/events/event_line.h"
#include "engine/journal/load.h"
#include "engine/journal/undo_order.h"
#include "engine/operator/typed_secrets.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/header_reader.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/inputs.h"
#include "engine/store/shared_store.h"
#include "engine/view/ending.h"

namespace runbook {
namespace {

/// As `run` prints them: the outputs, and how the last session ended.
std::string result_events(Store& store, const std::string& run) {
  std::string outputs;
  std::string end;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    const Event event = decode(std::move(stored));
    if (std::holds_alternative<event::OutputSet>(event.payload)) {
      outputs += to_json_line(event, run).dump() + "\n";
    } else if (std::holds_alternative<event::SessionStarted>(event.payload)) {
      end.clear();
    } else if (std::holds_alternative<event::SessionEnded>(event.payload) ||
               std::holds_alternative<event::RunFinished>(event.payload)) {
      end += to_json_line(event, run).dump() + "\n";
    }
  });
  return outputs + end;
}

/// The secret parts of URL parameters are kept with the run, and are named "PARAMETER.PART". So are
/// the passwords of URLs in other parameters.
bool has_url_secrets(const RunState& state) {
  return !url_logins(Json::array({state.created.parameters, state.session.options})).empty() ||
         std::ranges::any_of(secret_fingerprints(state), [&state](const auto& secret) {
           return state.created.secrets.contains(secret.first) &&
                  !state.created.parameters.contains(secret.first);
         });
}

}  // namespace

std::optional<Error> refusal_of_resume(Context& context, const Project& project, Store& store,
                                       const RunState& state, const RunOptions& resumed) {
  if (is_being_undone(state)) {
    return Error(Code::undo_begun,
                 fmt::format("the run is being undone; continue the undo with runbook undo {}",
                             resumed.run));
  }
  Header header =
      read_recipe_file(resumed.root, resumed.recipe, context.modules).header.value_or(Header());
  const std::unique_ptr<AddedVariables> variables =
      load_env_files(header, resumed.base(), MissingEnvFile::skipped);
  allow_changes(header, state, resumed);
  if (store.shared() != nullptr && has_url_secrets(state)) {
    store.shared()->fetch_files(resumed.run);
  }
  Redactor redactor;
  SecretVault vault(resumed.run, redactor);
  add_kept_secrets(vault, run_folder(project, resumed.run));
  const ProtectedValues values(vault,
                               read_secret_file(run_folder(project, resumed.run) / "secrets.json"));
  std::optional<LoadedRun> restored;
  if (!values.logins().empty()) {
    restored = load_run(store, resumed.run, false, &values);
  }
  try {
    resumed_inputs(header, resumed, restored ? restored->state : state, vault);
  } catch (Error& error) {
    if (error.code == Code::parameters_changed || error.code == Code::secret_changed) {
      error.message = plain_text(redactor.redact(error.message));
      return error;
    }
  }
  return std::nullopt;
}

bool has_other_parameters(const std::optional<Error>& refusal) {
  return refusal && refusal->code == Code::parameters_changed &&
         !refusal->detail.contains("is_untyped");
}

void print_recorded_results(Context& context, const Project& project, Store& store,
                            const std::string& run) {
  if (output_format(context.arguments, true) == OutputFormat::json) {
    context.out.write(result_events(store, run));
    return;
  }
  const RunState state = read_run_state(store, run);
  show_secret_names(context, project, run, state);
  context.out.write(output_lines(state));
}

}  // namespace runbook
