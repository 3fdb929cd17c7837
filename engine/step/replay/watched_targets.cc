#include "engine/step/replay/watched_targets.h"

#include <optional>
#include <utility>

#include "engine/step/replay/rules/targets.h"

namespace runbook {

void WatchedTargets::watch(const std::string& target) {
  if (!target.empty() && watched_.size() < kMostTargets && !watched_.contains(target)) {
    watched_[target] = {.has_alias = replay::is_file_target(target) && replay::has_alias(target),
                        .is_unknown = session_.vault.mentions(target)};
  }
}

/// Only this run's values count: another run's change is a change from outside the step.
Json WatchedTargets::key_content(const std::string& target) const {
  const std::map<std::string, Json>& puts = session_.state().state_puts;
  if (const auto put = puts.find(target.substr(1)); put != puts.end()) {
    return Json::array({put->second});
  }
  for (const auto& [key, value] : puts) {
    if (replay::key_target(key) == target) {
      return Json::array({value});
    }
  }
  return Json::array();
}

std::string WatchedTargets::stamp_of(const std::string& target) {
  const auto entry = watched_.find(target);
  if (entry == watched_.end() || entry->second.is_unknown) {
    return {};
  }
  Watched& watched = entry->second;
  Json content;
  if (replay::is_file_target(target)) {
    files_ -= std::exchange(watched.files, 0);
    std::optional<replay::FileSummary> summary =
        file_stamps_.summarize(target, kMostFiles - files_);
    if (!summary) {
      watched.is_unknown = true;
      return {};
    }
    watched.files = summary->files;
    files_ += watched.files;
    content = std::move(summary->text);
  } else {
    content = key_content(target);
  }
  if (content != watched.content) {
    watched.stamp = trace_.hash_of(content);
    watched.content = std::move(content);
  }
  return watched.stamp;
}

Stamps WatchedTargets::stamps_near(const std::string& changed, const Stamps& known) {
  const bool is_file = replay::is_file_target(changed);
  const bool affects_all = changed.empty() || (is_file && replay::has_alias(changed));
  Stamps stamps;
  for (const auto& [target, watched] : watched_) {
    if (affects_all || (is_file && watched.has_alias) || replay::overlap(target, changed) ||
        !known.contains(target)) {
      stamps[target] = stamp_of(target);
    }
  }
  return stamps;
}

}  // namespace runbook
