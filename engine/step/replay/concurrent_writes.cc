#include "engine/step/replay/concurrent_writes.h"

#include <fmt/core.h>

#include <functional>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/kinds.h"
#include "engine/step/fingerprint.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/overwritten_edits.h"
#include "engine/step/replay/rules/targets.h"

namespace runbook {
namespace {

/// Returns the items that are or contain the attempt's step, the innermost first.
std::vector<const StepState*> items_of_attempt(const RunState& state, const Attempt& attempt) {
  std::vector<const StepState*> items;
  for (const Attempt* at = &attempt; at != nullptr && at->number != 0; at = at->parent) {
    const StepState* step = state.find_step(at->path);
    if (step != nullptr && step->kind == Kind::item) {
      items.push_back(step);
    }
  }
  return items;
}

/// Returns the step if a resume will keep its result; else null.
const StepState* step_with_result(const RunState& state, const std::string& path) {
  const StepState* step = state.find_step(path);
  return step != nullptr && has_result(step->state) ? step : nullptr;
}

std::string outdated_read_key(const Session& session, const std::string& target,
                              const std::string& item) {
  return fingerprint(Json::array({"fs outdated read", short_file_name(session, target), item}));
}

}  // namespace

ConcurrentWrites& ConcurrentWrites::of(Session& session) {
  std::unique_ptr<ConcurrentWrites>& writes =
      AttemptReplay::of(session, session.top).concurrent_writes;
  if (!writes) {
    writes = std::make_unique<ConcurrentWrites>(session);
  }
  return *writes;
}

std::string ConcurrentWrites::History::active_writer(
    const std::string& step, std::optional<std::size_t> ignored_content) const {
  for (const std::weak_ptr<const ItemWrite>& entry : open) {
    const std::shared_ptr<const ItemWrite> write = entry.lock();
    if (write && !is_under(write->step, step) && ignored_content != write->content_hash) {
      return write->step;
    }
  }
  return {};
}

std::string ConcurrentWrites::History::finished_writer(const std::string& step,
                                                       std::uint64_t since) const {
  for (auto change = changes.rbegin(); change != changes.rend() && change->time > since; ++change) {
    if (!is_under(change->step, step)) {
      return change->step;
    }
  }
  return {};
}

std::string ConcurrentWrites::other_writer(const std::string& target, const std::string& step,
                                           std::uint64_t since) const {
  const auto file = files_.find(target);
  if (file == files_.end()) {
    return {};
  }
  const std::string active = file->second.active_writer(step, std::nullopt);
  return active.empty() ? file->second.finished_writer(step, since) : active;
}

std::shared_ptr<ItemWrite> ConcurrentWrites::add_call(const Attempt& attempt,
                                                      const CallSpec& spec) {
  const std::vector<const StepState*> items = items_of_attempt(session_.state(), attempt);
  if (items.empty()) {
    return nullptr;
  }
  const Json path =
      session_.vault.from_references(spec.arguments.at(std::string(spec.traced.traits->file)));
  const std::string target = replay::file_target(path.get<std::string>());
  History& history = files_[target];
  if (spec.effect == Effect::read) {
    for (const StepState* item : items) {
      history.reads[item->path] = Access{attempt.path, counter_};
    }
    return nullptr;
  }
  auto write = std::make_shared<ItemWrite>();
  write->target = target;
  write->step = attempt.path;
  if (const auto content = spec.arguments.find("content"); content != spec.arguments.end()) {
    write->content_hash = std::hash<Json>()(*content);
    for (std::size_t i = 0; i < items.size() && write->other_writer.empty(); ++i) {
      find_outdated_read(*write, items[i]->path, spec.arguments);
    }
  }
  std::erase_if(history.open, [](const auto& entry) { return entry.expired(); });
  history.open.emplace_back(write);
  return write;
}

void ConcurrentWrites::find_outdated_read(ItemWrite& write, const std::string& item,
                                          const Json& arguments) const {
  const History& history = files_.at(write.target);
  std::string reader;
  std::string active;
  std::string finished;
  if (const auto read = history.reads.find(item); read != history.reads.end()) {
    reader = read->second.step;
    active = history.active_writer(item, write.content_hash);
    finished = history.finished_writer(item, read->second.time);
  } else if (session_.settings.resumed) {
    const RunState& state = session_.state();
    const Json* record =
        records::kRunMemory.find(state, outdated_read_key(session_, write.target, item));
    const StepState* kept =
        record == nullptr ? nullptr : step_with_result(state, string_field(*record, "reader"));
    if (kept != nullptr && kept->started == record->value("started", Sequence{0})) {
      reader = kept->path;
      finished = string_field(*record, "writer");
    }
  }
  if (!active.empty() || (!finished.empty() && overwrites_content(session_, arguments))) {
    write.reader = reader;
    write.other_writer = active.empty() ? finished : active;
  }
}

/// A resume keeps the result of a step that has only read, so its read is still outdated then. This
/// includes the items that are cancelled before they reach their write.
void ConcurrentWrites::record_outdated_reads(const std::string& target) {
  const RunState& state = session_.state();
  for (const auto& [item, read] : files_.at(target).reads) {
    const StepState* reader = step_with_result(state, read.step);
    if (reader == nullptr || step_with_result(state, item) != nullptr) {
      continue;
    }
    const std::string writer = other_writer(target, item, read.time);
    const std::string key = outdated_read_key(session_, target, item);
    const Json* known = records::kRunMemory.find(state, key);
    if (!writer.empty() &&
        (known == nullptr || known->value("started", Sequence{0}) != reader->started)) {
      const Json record{{"reader", read.step}, {"started", reader->started}, {"writer", writer}};
      session_.journal.append(records::kRunMemory.event(record, key));
    }
  }
}

void ConcurrentWrites::check(const ItemWrite& write) {
  if (write.other_writer.empty()) {
    return;
  }
  const std::string problem =
      fmt::format("fs.write: the concurrent step \"{}\" has written {} since this item read it",
                  write.other_writer, short_file_name(session_, write.target));
  std::string hint = "set jobs = 1 on the loop, so that its items edit the file one at a time";
  std::erase_if(files_.at(write.target).open,
                [&write](const auto& entry) { return entry.lock().get() == &write; });
  record_outdated_reads(write.target);
  const bool is_read_kept = step_with_result(session_.state(), write.reader) != nullptr;
  if (is_read_kept) {
    hint += ", and resume with --rerun " + shell_word(write.reader);
  }
  Error error(Code::file_unwritable, problem + ", so that edit would be lost", std::move(hint));
  if (is_read_kept) {
    error.with_repair({.step = write.reader, .meaning = "after that fix: reads the file again"});
  }
  throw error.with_effect(EffectDone::none);
}

void ConcurrentWrites::finish(const ItemWrite& write, const Json& result) {
  if (result.value("changed", true)) {  // a copy has no such field
    files_.at(write.target).changes.push_back(Access{write.step, ++counter_});
  }
}

}  // namespace runbook
