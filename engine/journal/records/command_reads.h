#pragma once
// The files that the commands of a step have read. Names are relative to the project, may start
// with "..", and are empty for its root.

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

struct CommandReads {
  using Names = std::set<std::string, std::less<>>;
  /// In `directories` or `listings`, it stands for all directories.
  static constexpr std::string_view kEverywhere = "/";

  Names files{};
  Names directories{};  ///< all of their files count as read
  Names listings{};
  Names patterns{};       ///< of fs.glob and fs.list, whose results have only names
  std::string problem{};  ///< why reads may be missing
  /// Set if Git has scanned the checkout during a command, perhaps for an editor: the listings of
  /// the other commands.
  std::optional<Names> certain_listings{};
  bool has_opened_head = false;  ///< of one command; it is recorded as StepUsage::has_run_git

  bool has_read(std::string_view file) const;
  /// Returns whether this file, or one below this directory, was read.
  bool has_read_under(const std::string& path) const;
  bool has_listed(std::string_view directory) const;
  bool has_certainly_listed(std::string_view directory) const;
  /// Returns whether it is certain that nothing was read or listed.
  bool empty() const {
    return files.empty() && directories.empty() && listings.empty() && patterns.empty() &&
           problem.empty();
  }
  void add(const CommandReads& other);
  /// Limits the size of a record. Above 200 files, the directories with the most replace theirs.
  void summarize();

  bool operator==(const CommandReads&) const = default;
};
void to_json(Json& json, const CommandReads& reads);
void from_json(const Json& json, CommandReads& reads);

}  // namespace runbook
