#pragma once
// With `check = false`, a failed command returns, but does not replace its `stdout_file`. The
// earlier file is then stale: later calls must not take it for that command's output.

#include "engine/lua/calls/primitive.h"
#include "engine/module/module.h"
#include "engine/step/session.h"

namespace runbook::lua {

class StaleFiles {
 public:
  StaleFiles(Session& session, const Scope& scope, Host& host)
      : session_(session), scope_(scope), host_(host) {}

  /// Records the file that a finished call has left stale, or has written again.
  void update(const Function& function, const Json& options, const Json& result);
  /// Throws Error(output_incomplete) if the call reads a stale file. Only warns if the file is
  /// merely among a command's arguments.
  void check(const Primitive& primitive, const Json& options);

 private:
  bool is_tracked() const;
  bool is_current(const std::filesystem::path& path, const Json& entry) const;
  void report(const Primitive& primitive, const std::string& name, const Json& entry, bool is_read);

  Session& session_;
  const Scope& scope_;
  Host& host_;
};

}  // namespace runbook::lua
