#pragma once
// Decides whether a call is traced on its own, as part of a primitive written in Lua, or not at
// all.

#include <memory>
#include <optional>

#include "engine/step/replay/replayed_call.h"

namespace runbook {

struct ItemWrite;

class CallTracing {
 public:
  /// All must outlive this.
  CallTracing(Session& session, Scope& scope, CallSpec& spec)
      : session_(session), scope_(scope), spec_(spec) {}

  /// As ReplayedCall::replay(). Also throws as ConcurrentWrites::check().
  std::optional<Json> start();
  /// Returns null unless the call is traced on its own.
  ReplayedCall* own() const { return own_.get(); }
  /// Returns own(), or the primitive written in Lua that makes the call, or null.
  ReplayedCall* traced() const { return own_ ? own_.get() : enclosing_; }

  void finish(Json& result);
  /// Returns the earlier result if that is reused. Otherwise throws the recipe's Error.
  Json fail(const Error& error);
  void interrupt();

 private:
  bool is_traced_only_on_failure() const;
  std::optional<Json> start_trace();

  Session& session_;
  Scope& scope_;
  CallSpec& spec_;
  std::unique_ptr<ReplayedCall> own_;
  std::shared_ptr<ItemWrite> write_;
  ReplayedCall* enclosing_ = nullptr;
  bool is_deferred_ = false;
};

}  // namespace runbook
