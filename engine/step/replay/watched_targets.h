#pragma once
// The files and keys that a step has used. Their stamps are compared around each side effect.

#include <cstddef>
#include <map>
#include <string>

#include "engine/step/replay/rules/file_stamps.h"
#include "engine/step/replay/stored_trace.h"

namespace runbook {

/// By target. Equal stamps mean equal content; an empty stamp means that the content is unknown.
using Stamps = std::map<std::string, std::string>;

class WatchedTargets {
 public:
  /// Beyond these limits, changes to a target are not observed.
  static constexpr std::size_t kMostTargets = 256;
  static constexpr std::size_t kMostFiles = 2'000;

  WatchedTargets(const Session& session, const StoredTrace& trace)
      : session_(session), trace_(trace) {}

  /// Ignores an empty string.
  void watch(const std::string& target);
  /// Returns the present stamp of a watched target.
  std::string stamp_of(const std::string& target);
  /// Returns the stamps of the targets that a change of `changed` may affect (all, if it is empty),
  /// and of those that are not in `known`.
  Stamps stamps_near(const std::string& changed, const Stamps& known);

 private:
  struct Watched {
    std::size_t files = 0;
    bool has_alias = false;
    bool is_unknown = false;  ///< it was too large or unreadable, and is not read again
    Json content = Json::value_t::null;
    std::string stamp{};  ///< of `content`
  };
  Json key_content(const std::string& target) const;

  const Session& session_;
  const StoredTrace& trace_;
  replay::FileStamps file_stamps_;
  std::map<std::string, Watched> watched_;
  std::size_t files_ = 0;
};

}  // namespace runbook
