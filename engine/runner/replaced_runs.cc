#include "engine/runner/replaced_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <set>

#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/normal_form.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/repeated_work.h"
#include "engine/journal/replaced_calls.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/session/admission.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"

namespace runbook {

namespace {

/// Each one costs reading a journal, and a scheduled recipe may have thousands of failed runs.
constexpr std::size_t kMostExaminedRuns = 20;

/// An address may be spelled in another way, and the password of a URL is stored as a placeholder.
bool has_same_parameters(const event::RunCreated& other, const Replacement& by) {
  return shared_spelling(dump_json(mask_url_passwords(other.parameters))) ==
         shared_spelling(dump_json(mask_url_passwords(by.parameters)));
}

/// Returns the user and the role of RunRow::started_by. A job acts for its submitter, so
/// RunRow::is_own does not apply.
std::string starter_of(const RunRow& row) {
  const std::size_t role = std::min(row.started_by.find(" as "), row.started_by.size());
  return row.started_by.substr(0, row.started_by.rfind('@', role)) + row.started_by.substr(role);
}

/// In a shared store, the owner of an expired lease can renew it, unless the run has been taken.
/// Returns false if the owner has done so, or the run has changed since `row` was read.
bool shut_out_owner(Store& store, const RunRow& row) {
  if (store.shared() == nullptr) {
    return true;
  }
  try {
    const std::unique_ptr<RunLock> lock = store.lock_run(row.id, actor_name());
    return store.find_run(row.id).value_or(RunRow()).head == row.head;
  } catch (const Error& error) {
    if (error.code != Code::run_locked) {
      throw;
    }
    return false;
  }
}

/// A run whose unfinished payments the new run replaces.
struct EarlierRun {
  std::string id;
  std::vector<CallState> payments{};
};

/// Returns the open payments, except for discarded ones whose step has paid since.
std::vector<CallState> unfinished_payments(const RunState& state) {
  std::vector<CallState> payments;
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    if (is_open_payment(state, call)) {
      payments.push_back(call);
    }
  }
  return payments;
}

bool has_same_starter(Store& store, const RunRow& row, const Replacement& by) {
  return starter_of(row) == starter_of(store.find_run(by.run).value_or(RunRow()));
}

/// A payment that an operator has marked or skipped is not among the open intents.
std::set<std::string> runs_with_payments(Store& store, const Project& project,
                                         const Replacement& by) {
  std::set<std::string> ids;
  for (const OpenIntent& intent : store.open_intents("")) {
    ids.insert(intent.run);
  }
  if (by.is_fresh) {
    RecipeRuns recipe(project, store, by.recipe);
    RunCursor runs(store, recipe.narrowed({.states = unfinished_states()}));
    for (std::size_t count = 0; count < kMostExaminedRuns; ++count) {
      const RunRow* row = runs.next();
      if (row == nullptr) {
        break;
      }
      ids.insert(row->id);
    }
  }
  ids.erase(by.run);
  return ids;
}

std::vector<EarlierRun> unfinished_runs(Store& store, const Project& project,
                                        const Replacement& by) {
  std::vector<EarlierRun> runs;
  for (const std::string& id : runs_with_payments(store, project, by)) {
    const std::optional<RunRow> row = store.find_run(id);
    if (!row || !has_same_starter(store, *row, by) || is_submitted(*row) ||
        store.driver_of(id).pid != 0) {
      continue;
    }
    const std::optional<RunState> other = read_intact_run_state(store, id);
    if (!other || other->finished || !is_run_of(project, store, *row, by.recipe) ||
        !has_same_parameters(other->created, by)) {
      continue;
    }
    EarlierRun run{.id = id, .payments = unfinished_payments(*other)};
    if (run.payments.empty() || shut_out_owner(store, *row)) {
      runs.push_back(std::move(run));
    }
  }
  return runs;
}

/// Returns whether another run has replaced the payment, and has paid or may still do so.
bool has_successor(Store& store, const SignedNonce& payment, const std::vector<EarlierRun>& earlier,
                   const Replacement& by) {
  std::vector<SignedNonce> rows = store.signed_nonces(payment.account, payment.nonce);
  std::erase_if(rows, [&](const SignedNonce& row) { return row.nonce != payment.nonce; });
  const auto intent_of = [](const SignedNonce& row) {
    return parse_json(row.intent, "a signed transaction");
  };
  std::string successor;
  for (const SignedNonce& row : rows) {
    if (row.run == payment.run && row.call == payment.call) {
      successor = intent_of(row).value("replaced_by", "");
    }
  }
  if (std::ranges::any_of(rows, [&](const SignedNonce& row) {
        return row.state == SignedNonce::State::paid && row.run != payment.run &&
               (row.run == successor || includes_transactions(intent_of(row), intent_of(payment)));
      })) {
    return true;
  }
  if (successor.empty() || successor == by.run ||
      std::ranges::count(earlier, successor, &EarlierRun::id) > 0) {
    return false;
  }
  return store.find_run(successor).value_or(RunRow()).state !=
         static_cast<int>(RunPhase::cancelled);
}

/// A payment that an operator has marked as done counts as finished, so a new run repeats it.
bool is_marked_done(Store& store, const SignedNonce& payment) {
  return std::ranges::any_of(store.signed_nonces(payment.account, payment.nonce),
                             [&payment](const SignedNonce& row) {
                               return row.run == payment.run && row.call == payment.call &&
                                      row.state == SignedNonce::State::left;
                             });
}

/// Omits open calls, which have their own notices, unless they are marked as done.
std::string repeated_step_names(const RunState& state) {
  std::vector<const StepState*> steps;
  for (const Repetition& repetition : repeated_by_new_run(state)) {
    const SideEffect& effect = repetition.effect;
    const bool is_finished = effect.source != EffectSource::open_call ||
                             (effect.call->said_done.value_or(false) && !effect.call->forgotten);
    if (is_finished && (steps.empty() || steps.back() != effect.step)) {
      steps.push_back(effect.step);
    }
  }
  return listed_steps(steps);
}

}  // namespace

std::vector<ReplacedCall> replace_runs(Store& store, const Project& project,
                                       const Replacement& by) {
  const std::vector<EarlierRun> earlier = unfinished_runs(store, project, by);
  std::vector<ReplacedCall> replaced;
  for (const EarlierRun& run : earlier) {
    for (const CallState& call : run.payments) {
      std::optional<SignedNonce> nonce = signed_nonce(run.id, call, SignedNonce::State::replaced);
      if (!nonce || is_marked_done(store, *nonce) || has_successor(store, *nonce, earlier, by)) {
        continue;
      }
      Json intent = call.intents.back();
      intent["replaced_by"] = by.run;
      nonce->intent = dump_json(intent);
      store.keep_nonce(*nonce);
      replaced.push_back({.run = run.id, .call = call.begun, .text = open_call_text(call)});
    }
  }
  return replaced;
}

std::vector<Notice> open_call_warnings(Store& store, const Project& project,
                                       const Replacement& by) {
  std::vector<Notice> warnings;
  RecipeRuns recipe(project, store, by.recipe);
  RunCursor runs(store, recipe.narrowed({.states = unfinished_states()}));
  std::size_t examined = 0;
  for (const RunRow* row = runs.next(); row != nullptr && examined < kMostExaminedRuns;
       row = runs.next()) {
    if (row->id == by.run || row->head == 0 || !recipe.contains(*row)) {
      continue;
    }
    ++examined;
    const RunState other = read_intact_run_state(store, row->id).value_or(RunState());
    std::ranges::move(open_request_warnings(other, row->id), std::back_inserter(warnings));
    if (const std::string steps = repeated_step_names(other);
        !steps.empty() && has_same_parameters(other.created, by)) {
      warnings.push_back(Notice::note(fmt::format(
          "this run repeats non-idempotent work of the unfinished run {}: {}", row->id, steps)));
    }
    if (is_submitted(*row) || store.driver_of(row->id).pid != 0) {
      continue;
    }
    for (const std::uint32_t index : other.open_calls) {
      const CallState& call = other.calls[index];
      if (call.resource.empty() || !row->is_own) {
        warnings.push_back(Notice::warning(
            "open_call_of_other_run",
            fmt::format("run {} was interrupted in a call that may have taken effect or "
                        "still be running: {}",
                        run_with_starter(*row), open_call_text(call))));
      }
    }
  }
  return warnings;
}

std::vector<Notice> replacement_notices(Store& store, const Project& project, const Replacement& by,
                                        const std::vector<ReplacedCall>& replaced) {
  std::vector<Notice> notices;
  notices.reserve(replaced.size());
  for (const ReplacedCall& call : replaced) {
    notices.push_back(
        Notice::note(fmt::format("this run replaces run {}: {}", call.run, call.text)));
  }
  if (by.is_fresh) {
    std::ranges::move(open_call_warnings(store, project, by), std::back_inserter(notices));
  }
  return notices;
}

}  // namespace runbook
