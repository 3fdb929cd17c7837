#include "engine/cli/shared/operator_secrets.h"

#include <map>
#include <utility>

#include "engine/base/secrets/secret_file.h"
#include "engine/lua/calls/secrets/kept_fingerprints.h"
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
  kept_ = read_secret_file(folder_ / "secrets.json");
  if (shared_ != nullptr && !shared_->keys().empty()) {
    try {
      if (const auto text = shared_->read_stored_file(run_, "secrets.json")) {
        auto stored = parse_secret_file(
            *text, shared_->read_stored_file(run_, "secrets.json.log").value_or(""),
            "the stored secrets.json of run " + run_);
        stored.merge(kept_);  // a killed session in this directory may not have uploaded all
        kept_ = std::move(stored);
      }
    } catch (const Error& error) {
      if (error.code != Code::state_key_missing) {
        throw;
      }
      fetch_failure_ = error;  // an approval needs no key, so it also works with an outdated one
    }
  }
  for (const auto& [name, value] : kept_) {
    vault_.add_stored(name, value);
  }
}

void OperatorSecrets::keep(SteeringResult& steered) {
  if (steered.secrets.empty()) {
    return;
  }
  require_state_key(shared_, "a secret answer");
  if (fetch_failure_) {
    throw Error(*fetch_failure_);
  }
  for (const auto& [name, value] : steered.secrets) {
    kept_[name] = value;
  }
  if (shared_ == nullptr) {
    write_secret_file(folder_ / "secrets.json", kept_);
  } else {
    shared_->write_stored_files(
        run_, {{"secrets.json", secret_file_text(kept_)}, {"secrets.json.log", std::nullopt}});
    Event listed;
    listed.payload = lua::kept_fingerprints_event(vault_, steered.secrets);
    steered.events.insert(steered.events.begin(), std::move(listed));
  }
}

}  // namespace runbook
