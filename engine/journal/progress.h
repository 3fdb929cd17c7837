#pragma once
// How far a loop or a download has come. Progress is shown, but not recorded.

#include <cstdint>
#include <string_view>

namespace runbook {

struct WorkProgress {
  enum class Unit : std::uint8_t { items, bytes };

  std::string_view path;  ///< of the loop, or of the step that downloads
  Unit unit = Unit::items;
  std::uint64_t done = 0;    ///< includes `failed` and `kept`
  std::uint64_t total = 0;   ///< 0 if it is unknown
  std::uint64_t failed = 0;  ///< items
  std::uint64_t kept = 0;    ///< was done before this attempt, so it says nothing about the rate
  bool has_ended = false;    ///< this is the last report, whether or not the work is complete
};

}  // namespace runbook
