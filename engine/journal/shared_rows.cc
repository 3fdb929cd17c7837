#include "engine/journal/shared_rows.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

constexpr int kStatePutType = 21;
static_assert(
    std::is_same_v<std::variant_alternative_t<kStatePutType - 1, Payload>, event::StatePut>);

/// Returns whether `text` is one of the call's intents. An empty object marks a forgotten one.
bool is_intent_of(const RunState& state, Sequence call, const std::string& text) {
  const auto index = state.call_index.find(call);
  Json intent = Json::parse(text, nullptr, false);
  if (index == state.call_index.end() || !intent.is_object()) {
    return false;
  }
  const std::vector<Json>& recorded = state.calls[index->second].intents;
  if ((text + dump_json(recorded)).find(R"("raw":"encrypted:)") != std::string::npos) {
    return true;  // cannot be compared without the key: each copy is encrypted differently
  }
  intent.erase("replaced_by");
  return intent.empty() || std::ranges::find(recorded, intent) != recorded.end();
}

}  // namespace

void StateCheck::check(Store& store, const StateEntry& entry) {
  Puts& puts = by_run_[entry.run];
  const std::pair<std::string, std::string> row(entry.key, entry.value);
  if (!puts.all.contains(row) && store.find_run(entry.run)) {
    store.read_events(entry.run, puts.read_to, [&puts](StoredEvent& stored) {
      const Sequence sequence = stored.sequence;
      if (stored.type == kStatePutType) {
        const auto put = std::get<event::StatePut>(decode(std::move(stored)).payload);
        puts.newest[put.key] = dump_json(put.value);
        puts.all.emplace(put.key, puts.newest[put.key]);
      }
      puts.read_to = sequence;
    });
  }
  if (puts.all.contains(row)) {
    return;
  }
  const auto recorded = puts.newest.find(entry.key);
  refuse(Code::journal_corrupt,
         fmt::format("the project state is corrupt: \"{}\" is {}, but the journal of run {} has {}",
                     one_line(entry.key), one_line(entry.value), one_line(entry.run),
                     recorded == puts.newest.end() ? "no such key" : one_line(recorded->second)),
         "write the correct value again with state.put, or restore state.db from a backup");
}

std::vector<std::string> damaged_rows(Store& store, const std::string& run, const RunState& state) {
  std::vector<std::string> damaged;
  for (const auto& put : state.state_puts) {
    const std::vector<StateEntry> history = store.state_history(put.first);
    if (std::ranges::find(history, run, &StateEntry::run) == history.end()) {
      damaged.push_back(
          fmt::format("the value that run {} wrote for \"{}\" is missing from the project state",
                      run, put.first));
    }
  }
  std::set<std::string> accounts;
  for (const CallState& call : state.calls) {
    if (!call.resource.empty()) {
      accounts.insert(call.resource);
    }
  }
  const auto compare = [&](const auto& row) {
    if (row.run == run && row.call != 0 && !is_intent_of(state, row.call, row.intent)) {
      damaged.push_back(
          fmt::format("the stored transaction of step \"{}\" differs from the journal of run {}",
                      row.step, run));
    }
  };
  for (const std::string& account : accounts) {
    std::ranges::for_each(store.open_intents(account), compare);
    std::ranges::for_each(store.signed_nonces(account, 0), compare);
  }
  return damaged;
}

}  // namespace runbook
