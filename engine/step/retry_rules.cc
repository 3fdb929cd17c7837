#include "engine/step/retry_rules.h"

#include <algorithm>
#include <array>

#include "engine/io/http/retry_after.h"
#include "engine/step/options.h"

namespace runbook {
namespace {

constexpr int kCommandNotFound = 127;  // the exit status of a shell

int number_in_detail(const Error& error, const char* name) {
  const auto found = error.detail.find(name);
  return found != error.detail.end() && found->is_number_integer() ? found->get<int>() : 0;
}

/// Errors in what the recipe says: files, Lua, steps, values, permissions, and options that only
/// the function itself can judge.
bool is_of_recipe(Code code) {
  constexpr std::array kRanges{2, 3, 12, 13, 30};
  constexpr std::array kCodes{Code::internal,          Code::secret_in_arguments,
                              Code::template_invalid,  Code::address_invalid,
                              Code::abi_invalid,       Code::abi_entry_unclear,
                              Code::abi_value_invalid, Code::key_invalid,
                              Code::signature_invalid, Code::keystore_invalid};
  return std::ranges::find(kRanges, static_cast<int>(code) / 100) != kRanges.end() ||
         std::ranges::find(kCodes, code) != kCodes.end();
}

}  // namespace

std::chrono::milliseconds retry_delay(const RetryPolicy& policy, int failed, const Error& error) {
  const std::chrono::milliseconds requested = requested_backoff(error);
  return std::max(policy.delay(failed), std::min(requested, policy.max));
}

bool may_pass(const Error& error) {
  const int exit = code_info(error.code).exit;
  const bool is_failure = exit == 1 || exit == 20;  // the others say what a person has to change
  return error.transient ||
         (is_failure && !is_of_recipe(error.code) && error.code != Code::signer_mismatch &&
          number_in_detail(error, "exit") != kCommandNotFound);
}

bool is_refused_login(const Error& error) {
  const int status = number_in_detail(error, "status");
  return error.code == Code::kubernetes_unauthorized || error.code == Code::chainlink_login ||
         error.code == Code::nomad_login || error.code == Code::terraform_login || status == 401 ||
         status == 407;
}

bool is_doubtful_address(const Error& error) {
  return error.code == Code::http_tls || error.detail.contains("unknown_host");
}

// A transaction that reverted changed nothing, and was paid for. What a probe has found not done
// may be done again whatever the command said.
bool proves_nothing_done(const Error& error) {
  if (error.detail.contains("not_done")) {
    return true;
  }
  const bool is_paid_for =
      error.code == Code::transaction_reverted && error.detail.contains("hash");
  return error.effect == EffectDone::none && !error.detail.contains("exit") && !is_paid_for;
}

}  // namespace runbook
