#pragma once
// The table that says, for each kind of notice, where it is shown and how long it lasts.

#include <cstdint>
#include <string_view>

namespace runbook {

struct NoticeKind {
  enum class Lifetime : std::uint8_t {
    printed,  ///< it is not recorded
    noted,    ///< recorded for `status`, JSON and gates, but not repeated at the end of the run
    until_repeated,  ///< recorded; a rerun of its step ends it. Without a step, nothing does
    until_resolved   ///< recorded; a later session replaces it, or withdraws it by an empty text
  };

  std::string_view name;
  Lifetime lifetime = Lifetime::printed;
  bool is_in_quiet_output = true;  ///< and in JSON output; cron sends such output by mail
  std::string_view recorded_as{};  ///< its kind in the journal and in JSON, if that is another one

  bool is_recorded() const { return lifetime != Lifetime::printed; }
  std::string_view recorded_name() const { return recorded_as.empty() ? name : recorded_as; }
};

/// Returns the row of a kind that the engine or a module in C++ reports. Without a row, it has the
/// defaults, and refers to `name`.
NoticeKind notice_kind(std::string_view name);
/// Returns the row of a kind in the journal. One without a row is from handles.warn() in a recipe
/// or a project's module, whose author wants it in every output, or from an earlier version.
NoticeKind recorded_notice_kind(std::string_view name);

}  // namespace runbook
