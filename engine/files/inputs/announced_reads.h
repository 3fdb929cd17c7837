#pragma once
// Removes the reads that other runbook processes announce (engine/base/fs/own_reads.h) from a
// sequence of events. An announcement stands for one read, so a command's read of the same file at
// the same time still counts.

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/fs/own_reads.h"

namespace runbook {

class AnnouncedReads {
 public:
  struct Read {
    std::uint32_t mask = 0;
    std::string directory, entry;
  };

  bool empty() const { return open_.empty(); }
  void begin(std::string announcement) { open_.try_emplace(std::move(announcement)); }

  /// If several processes read one file, another's announcement may hold the read of this one.
  void end(const std::string& announcement) {
    const auto ended = open_.extract(announcement);
    if (ended && !ended.mapped()) {
      const std::string prefix = announcement.substr(0, announcement.rfind('-') + 1);
      if (std::optional<Read>* read = find(prefix, true)) {
        read->reset();
      }
    }
  }

  /// Returns whether an announcement explains this read of the file with this status.
  bool withhold(const struct stat& status, Read read) {
    std::optional<Read>* unused = find(announcement_prefix(status), false);
    if (unused != nullptr) {
      *unused = std::move(read);
    }
    return unused != nullptr;
  }

  /// Returns the reads whose announcements have not ended, and which may thus be a command's.
  std::vector<Read> take_withheld() {
    std::vector<Read> reads;
    std::erase_if(open_, [&reads](const auto& entry) {
      if (entry.second) {
        reads.push_back(*entry.second);
      }
      return entry.second.has_value();
    });
    return reads;
  }

 private:
  std::optional<Read>* find(const std::string& prefix, bool has_read) {
    for (auto next = open_.lower_bound(prefix);
         next != open_.end() && next->first.starts_with(prefix); ++next) {
      if (next->second.has_value() == has_read) {
        return &next->second;
      }
    }
    return nullptr;
  }

  std::map<std::string, std::optional<Read>> open_;
};

}  // namespace runbook
