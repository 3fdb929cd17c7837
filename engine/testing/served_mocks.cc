#include "engine/testing/served_mocks.h"

#include <set>
#include <utility>

#include "engine/base/error.h"
#include "engine/testing/call_message.h"
#include "engine/testing/link.h"
#include "engine/testing/mock_server.h"

namespace runbook::testing {
namespace {

/// The other end is stdlib/test/server.lua.
class ServedMocks final : public CallAnswers {
 public:
  explicit ServedMocks(std::filesystem::path state_folder)
      : state_folder_(std::move(state_folder)),
        mocked_(request({{"kind", "session"}}).at("answered").get<std::set<std::string>>()) {}

  bool answers(const std::string& name) const override { return mocked_.contains(name); }
  bool makes_real(const std::string& /*name*/) const override { return false; }

  Json answer(const ToldCall& call) override {
    return result_in(request(call_message("call", call)));
  }
  std::optional<Outcome> settle(const ToldCall& call) override {
    return outcome_in(request(call_message("settle", call)));
  }

  // Only crash tests need to know of the calls that are really made.
  void begins(const ToldCall& /*call*/) override {}
  void ends(const ToldCall& /*call*/, const Json& /*result*/) override {}

 private:
  Json request(const Json& message) const {
    const MockAddress address(state_folder_);
    try {
      Link link(address.path());
      link.say(message);
      return link.hear();
    } catch (const Error&) {
      throw Error(Code::mocks_unavailable,
                  "no mock server responds on " + (state_folder_ / "mocks").string());
    }
  }

  std::filesystem::path state_folder_;
  std::set<std::string> mocked_;
};

}  // namespace

std::unique_ptr<CallAnswers> connect_to_mocks(const std::filesystem::path& state_folder) {
  return std::make_unique<ServedMocks>(state_folder);
}

}  // namespace runbook::testing
