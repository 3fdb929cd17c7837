#pragma once
// Detects an fs.write that would discard the edit of a concurrent item of `each` or `parallel`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/step/calls.h"

namespace runbook {

/// An item's fs.write or fs.copy. It is in progress as long as this object exists.
struct ItemWrite {
  std::string target;
  std::string step;
  std::size_t content_hash = 0;
  // Both are empty unless the write is based on an outdated read.
  std::string reader{};
  std::string other_writer{};
};

/// The reads and writes of a session's items, ordered by a counter.
class ConcurrentWrites {
 public:
  explicit ConcurrentWrites(Session& session) : session_(session) {}
  /// Returns the session's object, which is created at the first use.
  static ConcurrentWrites& of(Session& session);

  /// Notes a call that reads or replaces a file's content. Returns null unless an item replaces it.
  std::shared_ptr<ItemWrite> add_call(const Attempt& attempt, const CallSpec& spec);
  /// Throws Error(file_unwritable) if the write is based on an outdated read.
  void check(const ItemWrite& write);
  void finish(const ItemWrite& write, const Json& result);

  std::uint64_t now() const { return counter_; }
  /// Returns a step outside `step` that is writing the target, or has changed it after `since`.
  /// Returns an empty string if there is none.
  std::string other_writer(const std::string& target, const std::string& step,
                           std::uint64_t since) const;

 private:
  struct Access {
    std::string step;
    std::uint64_t time;
  };
  struct History {
    std::map<std::string, Access> reads;  ///< the start of each item's latest read
    std::vector<Access> changes;          ///< their ends, in order
    std::vector<std::weak_ptr<const ItemWrite>> open;

    std::string active_writer(const std::string& step,
                              std::optional<std::size_t> ignored_content) const;
    std::string finished_writer(const std::string& step, std::uint64_t since) const;
  };

  void find_outdated_read(ItemWrite& write, const std::string& item, const Json& arguments) const;
  void record_outdated_reads(const std::string& target);

  Session& session_;
  std::map<std::string, History> files_;
  std::uint64_t counter_ = 0;
};

}  // namespace runbook
