#pragma once
// What a node would say that is some blocks behind the one that is asked.

#include <cstdint>
#include <string>

#include "engine/base/json.h"

namespace runbook::campaign {

constexpr const char* kHeadQuestion =
    R"({"jsonrpc":"2.0","id":1,"method":"eth_blockNumber","params":[]})";
constexpr const char* kMineQuestion = R"({"jsonrpc":"2.0","id":1,"method":"evm_mine","params":[]})";

class LaggingView {
 public:
  /// `head` is the answer to kHeadQuestion.
  LaggingView(const Json& head, int blocks);

  /// The same question or batch about the block where the node stands.
  Json question(Json asked) const;
  /// Without what the node cannot know yet.
  Json answer(const Json& asked, Json answers) const;

 private:
  void narrow(Json& call) const;
  void hide(const Json& call, Json& answer) const;

  std::uint64_t head_ = 0;
};

}  // namespace runbook::campaign
