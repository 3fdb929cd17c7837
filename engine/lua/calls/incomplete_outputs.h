#pragma once
// Keeps truncated stdout from being read, and altered stdout from being passed on. Lua strings
// cannot carry a mark, so output that the recipe has read is recognized by its size and hash.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "engine/lua/output_text.h"
#include "engine/module/module.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Returns whether an earlier attempt of the step finished a once call that this attempt has not
/// made yet. It may belong to a function in Lua, whose body must then run to find it.
bool has_unclaimed_call(const RunState& state, const Attempt& attempt);

class IncompleteOutputs final : public OutputListener {
 public:
  /// Listens to `L`. All arguments must outlive it.
  IncompleteOutputs(lua_State* L, Session& session, Host& host);
  ~IncompleteOutputs() override;
  IncompleteOutputs(const IncompleteOutputs&) = delete;
  IncompleteOutputs& operator=(const IncompleteOutputs&) = delete;

  void stdout_read(std::string_view text, const std::string& flag,
                   const std::string& site) override;
  void flag_tested(std::string_view text) override;

  bool empty() const { return outputs_.empty(); }
  /// Throws Error(output_incomplete) if a string in `options` contains such output.
  void check(const std::string& primitive, const Json& options) const;

 private:
  struct Identity {
    std::size_t size;
    std::uint64_t hash;

    static Identity of(std::string_view text);
    bool occurs_in(std::string_view text) const;
    bool operator==(const Identity&) const = default;
    bool operator<(const Identity& other) const {
      return size != other.size ? size < other.size : hash < other.hash;
    }
  };
  struct Use {
    std::string flag;  ///< empty if the recipe has tested it
    std::string site;
  };

  void load();
  void save() const;

  lua_State* state_;
  Session& session_;
  Host& host_;
  std::map<Identity, Use> outputs_;
  std::set<std::string> warned_sites_;
};

}  // namespace runbook::lua
