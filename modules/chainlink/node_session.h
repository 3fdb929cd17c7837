#pragma once
// Logs in once for each node and user, for all calls of this program. The cookie is a secret that
// no recipe ever sees.

#include "engine/module/module.h"

namespace runbook::chainlink {

/// The session of one user of one node. Loop thread only.
class NodeSession {
 public:
  explicit NodeSession(Loop& loop) : free_(loop) {}

  /// Returns the cookie of the session. If there is none, `log_in` gets a new one. Only one call
  /// logs in at a time; those that wait meanwhile share its cookie or its failure. The next call
  /// after a failure logs in anew.
  Task<std::string> cookie(std::function<Task<std::string>()> log_in, CancelPtr cancel);
  /// Forgets a cookie that the node does not know any more. Keeps a newer one.
  void forget(const std::string& cookie);

 private:
  class Turn;

  std::string cookie_;
  bool is_logging_in_ = false;
  int failures_ = 0;
  std::optional<Error> failure_;
  Latch free_;
};

/// A user of a node.
struct Login {
  std::string email;
  std::string password;
};
/// Returns the options email and password, or the two lines of `credentials`. Throws
/// Error(Code::option_invalid) if those are no such lines. REQUIRES: one of the two is given.
Login login_of(const Call& call);

/// Returns the session for the call's URL and login, which all calls with the same ones share.
/// Throws and REQUIRES as login_of().
std::shared_ptr<NodeSession> session_of(Call& call);

}  // namespace runbook::chainlink
