#pragma once
// Numbers the handles of a run: "cluster", "cluster 2". A finished step creates no handles in later
// sessions, so the numbers that steps have taken are recorded.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "engine/step/session.h"

namespace runbook::lua {

struct NewHandle {
  std::string kind;  ///< such as "cluster", after the prefix of a called recipe
  std::string module;
  std::string options;    ///< a fingerprint
  bool is_named = false;  ///< it takes a number, but does not use it
};

class HandleNumbers {
 public:
  /// Returns the number that the handle at this position of its step had before, or else the lowest
  /// available one.
  int take(Session& session, const Scope& scope, const NewHandle& handle);

 private:
  struct Holder {
    NewHandle handle;
    bool is_of_this_session = false;
  };
  void load(const RunState& state);
  int lowest_available(const NewHandle& handle, bool is_in_step);

  bool is_loaded_ = false;
  std::map<std::pair<std::string, int>, std::vector<Holder>> holders_;  ///< by kind and number
};

}  // namespace runbook::lua
