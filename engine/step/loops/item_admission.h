#pragma once
// Keeps a loop from starting further items while one of its items needs the operator's decision:
// after an unknown outcome, or a question about a conflict.

#include <set>
#include <string>

#include "engine/step/session.h"

namespace runbook {

class ItemAdmission {
 public:
  /// `session` must outlive it.
  explicit ItemAdmission(Session& session) : session_(session), resolved_(session.loop) {}

  /// Returns whether an item of a resumed, concurrent loop may run. One that an earlier session
  /// left running always may, so that its open calls are examined; the others wait for that. Wraps
  /// `body` to learn when the examination is over.
  Task<bool> admit(const std::string& path, Body& body);
  /// Notes that an admitted item has ended, or needs no decision.
  void release(const std::string& path);
  /// Notes that an item needs a decision.
  void close() { is_closed_ = true; }
  bool is_closed() const { return is_closed_; }

 private:
  Session& session_;
  bool is_closed_ = false;
  std::set<std::string> unresolved_;  ///< resumed items that may still need a decision
  Latch resolved_;
};

}  // namespace runbook
