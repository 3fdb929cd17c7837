#include "engine/cli/shared/operator_secrets.h"

#include <map>
#include <utility>

#include "engine/lua/calls/kept_fingerprints.h"
#include "engine/operator/typed_secrets.h"
#include "engine/session/store_secrets.h"
#include "engine/store/shared_store.h"

namespace runbook {

OperatorSecrets::OperatorSecrets(Store& store, std::string run, std::filesystem::path run_folder)
    : shared_(store.shared()),
      run_(std::move(run)),
      folder_(std::move(run_folder)),
      vault_(run_, redactor_) {
  mask_store_secrets(shared_, vault_, redactor_);
}

void OperatorSecrets::load() {
  if (shared_ != nullptr && !shared_->keys().empty()) {
    try {
      shared_->fetch_files(run_);
    } catch (const Error& error) {
      if (error.code != Code::state_key_missing) {
        throw;
      }
      fetch_failure_ = error;  // an approval needs no key, so it also works with an outdated one
    }
  }
  add_kept_secrets(vault_, folder_);
}

void OperatorSecrets::keep(SteeringResult& steered) {
  if (steered.secrets.empty()) {
    return;
  }
  require_state_key(shared_, "a secret answer");
  if (fetch_failure_) {
    throw Error(*fetch_failure_);
  }
  const std::string file = folder_ / "secrets.json";
  std::map<std::string, std::string> kept = read_secret_file(file);
  for (const auto& [name, value] : steered.secrets) {
    kept[name] = value;
  }
  write_secret_file(file, kept);
  if (shared_ != nullptr) {
    Event listed;
    listed.payload = lua::kept_fingerprints_event(vault_, steered.secrets);
    steered.events.insert(steered.events.begin(), std::move(listed));
  }
}

}  // namespace runbook
