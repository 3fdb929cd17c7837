#include "engine/advice/expired_secret.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/path.h"
#include "engine/base/secrets/redactor.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/secret_records.h"

namespace runbook {
namespace {

class SecretReads {
 public:
  SecretReads(const RunState& state, const std::string& run)
      : state_(state), history_(state), vault_(run, redactor_) {}

  /// Returns the finished reads that have produced the secrets of this step's calls.
  InputHistory::Steps sources_of(const StepState& user) const {
    InputHistory::Steps reads;
    for (const std::string& secret : secrets_of(user)) {
      const StepState* source = first_holder(secret);
      if (source != nullptr && only_reads(*source) && std::ranges::count(reads, source) == 0) {
        reads.push_back(source);
      }
    }
    return reads;
  }

  /// Returns the finished steps that have received a secret from these reads.
  InputHistory::Steps users_of(const InputHistory::Steps& reads) const {
    InputHistory::Steps users;
    for (const StepState& step : state_.steps) {
      const auto is_from_reads = [&](const std::string& secret) {
        return std::ranges::any_of(reads, [&](const auto* read) { return holds(*read, secret); });
      };
      const auto overlaps = [&step](const StepState* read) {
        return is_under(step.path, read->path) || is_under(read->path, step.path);
      };
      if (step.state == State::ok && !is_ending(step.path) &&
          std::ranges::none_of(reads, overlaps) &&
          std::ranges::any_of(secrets_of(step), is_from_reads)) {
        users.push_back(&step);
      }
    }
    return users;
  }

 private:
  /// Omits parameters and the values of secret(), which every session reads again.
  std::set<std::string> secrets_of(const StepState& step) const {
    const StepUsage* usage = history_.usage_of(step);
    std::set<std::string> names = usage == nullptr ? std::set<std::string>() : usage->secrets;
    std::erase_if(names, [this](const std::string& name) {
      return state_.created.secrets.contains(name) ||
             records::kSecretFingerprint.exists(state_, name);
    });
    return names;
  }

  bool holds(const StepState& step, const std::string& secret) const {
    const std::string_view result = step.value.text();
    return result.find(Json{{"$secret", secret}}.dump()) != std::string_view::npos ||
           result.find(vault_.placeholder(secret)) != std::string_view::npos;
  }

  /// Later steps may only have passed the secret on.
  const StepState* first_holder(const std::string& secret) const {
    const StepState* first = nullptr;
    for (const StepState& step : state_.steps) {
      if (step.state == State::ok && (first == nullptr || step.finished < first->finished) &&
          holds(step, secret)) {
        first = &step;
      }
    }
    return first;
  }

  bool only_reads(const StepState& step) const {
    // Version 0.8.0 did not record the origin, only whether the run has generated any secret.
    const StepUsage* usage = history_.usage_of(step);
    const bool was_read =
        kSecretsWereRead.find(state_, step.path)
            .value_or(usage != nullptr && usage->may_generate && !kGeneratedSecret.exists(state_));
    return was_read &&
           std::ranges::none_of(state_.steps.under(step.path), [this](const StepState* part) {
             return history_.may_have_effect(*part);
           });
  }

  const RunState& state_;
  InputHistory history_;
  Redactor redactor_;
  SecretVault vault_;  ///< is empty, and only computes placeholders
};

/// Returns the outermost finished step or loop around a user, which has captured the secret too.
std::string kept_path(const RunState& state, const StepState& user,
                      const InputHistory::Steps& reads) {
  std::string_view kept = user.path;
  for (std::string_view path = user.path; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step == nullptr || step->state != State::ok) {
      continue;
    }
    const std::string_view outer = step->kind == Kind::item ? parent_path(path) : path;
    const auto is_inside = [outer](const StepState* read) { return is_under(read->path, outer); };
    if (std::ranges::none_of(reads, is_inside)) {
      kept = outer;
    }
  }
  return std::string(kept);
}

}  // namespace

void add_renewal_of_secret(RankedAnswers& answers, const RunState& state, const std::string& run,
                           const StepState& failed) {
  const auto resume = std::ranges::find(answers, "resume", &RankedAnswer::command);
  if (resume == answers.end() || resume->has("--rerun") || resume->has("--from")) {
    return;
  }
  const SecretReads finder(state, run);
  const InputHistory::Steps reads = finder.sources_of(failed);
  if (reads.empty()) {
    return;
  }
  RankedAnswer renewal = *resume;
  renewal.meaning =
      fmt::format("if the secret from {} has expired: reads it again first", listed_steps(reads));
  for (const StepState* read : reads) {
    renewal.options.push_back({"--rerun", read->path});
  }
  std::set<std::string> kept;
  const InputHistory::Steps users = finder.users_of(reads);
  for (const StepState* user : users) {
    if (std::string path = kept_path(state, *user, reads); kept.insert(path).second) {
      renewal.options.push_back({"--reuse", std::move(path)});
    }
  }
  renewal.meaning += users.empty() ? "" : ", and keeps the finished work";
  renewal.meaning += renewal.repeats_failed_command ? "; repeats the failed command" : "";
  answers.insert(std::next(resume), std::move(renewal));
}

}  // namespace runbook
