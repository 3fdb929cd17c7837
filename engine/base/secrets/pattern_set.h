#pragma once
// Finds many byte strings in one pass (Aho–Corasick; no library in Debian has one that keeps its
// state between chunks). Used by the redactor.

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

namespace runbook {

class PatternSet {
 public:
  using State = std::uint32_t;
  static constexpr State kStart = 0;  ///< before the first byte

  struct Match {
    std::uint32_t length = 0;  ///< 0 = no pattern ends here
    std::uint32_t id = 0;
  };

  PatternSet();
  /// Adds a pattern that longest() reports as `id`. An empty one is ignored; one that was added
  /// before keeps its first id. REQUIRES: build() was not called.
  void add(std::string_view pattern, std::uint32_t id);
  /// Links the states. After it the set is read-only.
  void build();
  bool empty() const { return nodes_.size() == 1; }

  /// Returns the state after one more byte. REQUIRES: build().
  State next(State state, char byte) const;
  /// Returns how many of the last bytes may begin a pattern: no match that is still to come begins
  /// before them.
  std::uint32_t depth(State state) const { return nodes_[state].depth; }
  /// Returns the longest pattern that ends here; its length is 0 if none does.
  Match longest(State state) const { return nodes_[state].match; }

 private:
  struct Edge {
    unsigned char byte;
    State target;
  };
  struct Node {
    Edge edge{0, kStart};      ///< the first, and nearly always the only one
    std::uint32_t branch = 0;  ///< index of the others in branches_
    std::uint32_t depth = 0;
    State fail = kStart;  ///< the state of the longest proper tail
    Match match;
  };
  /// Returns the state that this byte leads to; kStart if there is none.
  State child(State state, unsigned char byte) const;

  void add_edge(State state, Edge edge);
  /// Sets the failure link and the match of the state that `edge` leads to.
  void link(State state, Edge edge);

  std::vector<Node> nodes_;
  std::vector<std::vector<Edge>> branches_;  ///< each sorted by byte; the first stays empty
  std::array<State, 256> first_{};  ///< children of the start, where most bytes are looked up
};

}  // namespace runbook
