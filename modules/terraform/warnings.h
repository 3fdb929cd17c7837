#pragma once
// Collects the warnings and the failed `check` blocks that `plan` and `apply` print.

#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook::terraform {

class Warnings {
 public:
  /// Reads the next line of stdout, printed with -no-color.
  void read(std::string_view line);

  /// Returns { failed_checks, warnings }, both lists of strings: "check.site: the site is down",
  /// "main.tf:4: Argument is deprecated: Use tags instead."
  Json summary() const;

 private:
  enum class Part { outside, summary, gap, source, detail, finished };
  struct Warning {
    std::string summary, detail, place;
    std::string check;  ///< name of the enclosing `check` block, if any
  };

  void read_source(std::string_view line);

  Part part_ = Part::outside;
  std::vector<Warning> warnings_;
};

/// Returns `planned` updated with the summary of its apply. Checks are evaluated again, so the
/// apply's results replace the plan's; warnings of both are kept, without duplicates.
Json with_apply_warnings(Json planned, const Json& applied);

}  // namespace runbook::terraform
