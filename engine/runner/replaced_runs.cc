#include "engine/runner/replaced_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <set>

#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/text/normal_form.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/open_call.h"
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

/// An address may be spelled in another way.
bool has_same_parameters(const event::RunCreated& other, const Replacement& by) {
  return shared_spelling(dump_json(other.parameters)) == shared_spelling(dump_json(by.parameters));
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

}  // namespace

std::vector<std::string> replace_runs(Store& store, const Project& project, const Replacement& by) {
  std::set<std::string> others;
  for (const OpenIntent& intent : store.open_intents("")) {
    others.insert(intent.run);
  }
  others.erase(by.run);
  std::vector<std::string> replaced;
  for (const std::string& id : others) {
    const std::optional<RunRow> row = store.find_run(id);
    if (!row || starter_of(*row) != starter_of(store.find_run(by.run).value_or(RunRow())) ||
        is_submitted(*row) || store.driver_of(id).pid != 0) {
      continue;
    }
    const std::optional<RunState> readable = read_intact_run_state(store, id);
    if (!readable) {
      continue;
    }
    const RunState& other = *readable;
    if (other.finished || !is_run_of(project, store, *row, by.recipe) ||
        !has_same_parameters(other.created, by)) {
      continue;
    }
    if (!shut_out_owner(store, *row)) {
      continue;
    }
    for (const std::uint32_t index : other.open_calls) {
      const CallState& call = other.calls[index];
      if (auto nonce = signed_nonce(id, call, SignedNonce::State::replaced)) {
        Json intent = call.intents.back();
        intent["replaced_by"] = by.run;
        nonce->intent = dump_json(intent);
        store.keep_nonce(*nonce);
        replaced.push_back(fmt::format("run {}: {}", id, open_call_text(call)));
      }
    }
  }
  return replaced;
}

std::vector<std::string> open_call_warnings(Store& store, const Project& project,
                                            const Replacement& by) {
  std::vector<std::string> warnings;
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
    if (is_submitted(*row) || store.driver_of(row->id).pid != 0) {
      continue;
    }
    for (const std::uint32_t index : other.open_calls) {
      const CallState& call = other.calls[index];
      if (call.resource.empty() || !row->is_own) {
        warnings.push_back(
            fmt::format("warning: run {} was interrupted in a call that may have taken effect or "
                        "still be running: {}",
                        run_with_starter(*row), open_call_text(call)));
      }
    }
  }
  return warnings;
}

}  // namespace runbook
