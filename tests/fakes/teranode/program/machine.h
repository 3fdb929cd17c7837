#pragma once
// The state machine of a node, which differs between versions of Teranode.

#include <string>
#include <vector>

namespace teranode {

struct Transition {
  std::string event;
  std::vector<std::string> from;
  std::string to;
};

class Machine {
 public:
  /// "v0.11.1", "0.16", or "main" for what comes after that.
  explicit Machine(const std::string& version);

  /// The state that the event leads to. Throws if it leads nowhere from here.
  std::string after(const std::string& state, const std::string& event) const;
  /// Where a node without blocks begins.
  std::string first_state(const std::string& context) const;
  /// Whether a node runs only once it has the blocks up to the highest checkpoint.
  bool has_checkpoints() const { return minor_ >= 16; }

  std::vector<std::string> states;  ///< in the order of their numbers
  std::vector<Transition> transitions;

 private:
  int minor_;
};

/// 11 for "v0.11.1", and a high number for "main".
int minor_of(const std::string& version);

}  // namespace teranode
