#include "modules/process/channel_pool.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "modules/process/channel.h"
#include "modules/process/command.h"

namespace runbook::command {

namespace {

constexpr std::size_t kMostIdleChannels = 48;  // each holds four descriptors
constexpr std::chrono::seconds kLongestIdleTime{60};

struct NamedChannel {
  std::string name;
  std::string server;
  std::shared_ptr<Channel> channel;
};

/// Keeps one idle channel per name, because a server limits the sessions of a connection.
class IdleChannels {
 public:
  /// Returns null if there is no usable channel with this name and server.
  std::shared_ptr<Channel> take(const std::string& name, const std::string& server) {
    const auto found = std::ranges::find(idle_, name, &NamedChannel::name);
    if (found == idle_.end()) {
      return nullptr;
    }
    const NamedChannel taken = std::move(*found);
    idle_.erase(found);
    if (taken.server != server || !taken.channel->is_ready()) {
      return nullptr;
    }
    return taken.channel;
  }

  void put(NamedChannel used) {
    std::erase_if(idle_, [&used](const NamedChannel& other) { return other.name == used.name; });
    if (idle_.size() == kMostIdleChannels) {
      idle_.erase(idle_.begin());
    }
    used.channel->expire_after(kLongestIdleTime);
    idle_.push_back(std::move(used));
  }

 private:
  std::vector<NamedChannel> idle_;  // the longest idle first
};

std::string channel_field(const Call& call, const char* name) {
  const Json& option = call.options().at("channel");
  if (!option.contains(name) || !option.at(name).is_string()) {
    refuse(Code::option_invalid, "process.run: channel needs the strings \"name\" and \"server\"");
  }
  return option.at(name).get<std::string>();
}

}  // namespace

Task<ProcessResult> run_on_channel_or_alone(Call& call, ProcessSpec spec) {
  Host& host = call.host();
  if (!call.has("channel") || spec.argv.size() < 2 || !Channel::accepts(spec)) {
    co_return co_await host.processes.run(std::move(spec), call.cancel());
  }
  NamedChannel used;
  used.name = channel_field(call, "name");
  used.server = channel_field(call, "server");
  refuse_secrets(call, {spec.argv.front(), used.server});
  if (call.cancel() && call.cancel()->requested()) {
    throw Cancelled(call.cancel()->reason());
  }
  used.channel = host.of_session<IdleChannels>().take(used.name, used.server);
  if (used.channel == nullptr) {
    used.channel = std::make_shared<Channel>(host.loop, spec, used.server);
  }
  ProcessResult result = co_await used.channel->run(spec, call.cancel());
  if (result.exit == 0) {  // a request that was killed may have left a process that still prints
    host.of_session<IdleChannels>().put(std::move(used));
  }
  co_return result;
}

}  // namespace runbook::command
