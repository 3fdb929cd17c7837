#include "engine/cli/shared/secret_names.h"

#include <memory>

#include "engine/base/secrets/secret.h"
#include "engine/journal/records/secret_records.h"
#include "engine/operator/typed_secrets.h"

namespace runbook {

std::shared_ptr<Redactor> secret_name_redactor(const Project& project, const std::string& run,
                                               const RunState& state) {
  auto redactor = std::make_shared<Redactor>();
  SecretVault vault(run, *redactor);
  declare_recorded_secrets(vault, state);
  for (const auto& [name, value] : read_secret_file(run_folder(project, run) / "secrets.json")) {
    vault.declare(name);
  }
  for (const auto& unstored : kUnstoredSecret.all(state)) {
    vault.declare(unstored.first);
  }
  return redactor;
}

void show_secret_names(Context& context, const Project& project, const std::string& run,
                       const RunState& state) {
  const std::shared_ptr<Redactor> redactor = secret_name_redactor(project, run, state);
  context.out.redact_with(redactor);
  context.err.redact_with(redactor);
}

}  // namespace runbook
