// The service `legacy`: brings the blocks of a public network (world.h).
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/services.h"
#include "tests/fakes/teranode/program/world.h"

namespace teranode {

namespace {

/// Brings many blocks a second, up to the height that the network has, and then one each second.
void bring_blocks(Node& node) {
  const int height = node.settings.number("standin_network_height", 100);
  const int speed = node.settings.number("standin_blocks_per_second", 20);
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1000 / speed));
    Json status = node.status();
    if (status.is_null() || status["state"] == "IDLE") {
      continue;
    }
    try {
      if (status["height"] >= height) {
        if (status["state"] != "RUNNING") {
          node.ask_blockchain({{"call", "send"}, {"event", "RUN"}});
        }
        std::this_thread::sleep_for(std::chrono::seconds(1));
      }
      const Block best = node.block(status["hash"]);
      node.ask_blockchain({{"call", "add"}, {"block", next_of(best, status["network"])}});
    } catch (const std::runtime_error& error) {
      log("WARN", "legacy", error.what());
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

}  // namespace

void open_legacy(Node& node) {
  const std::string network = node.settings.get("network");
  // Others find their first peers by DNS.
  const bool has_peers =
      network != "teratestnet" || !node.settings.get("legacy_config_ConnectPeers").empty();
  if (network != "regtest" && has_peers) {
    std::thread(bring_blocks, std::ref(node)).detach();
  } else {
    log("WARN", "legacy", "no peers to connect to");
  }
  Json peers = Json::array();
  if (has_peers && network != "regtest") {
    peers.push_back({{"id", 1},
                     {"addr", node.settings.get("legacy_config_ConnectPeers", network + ":8333")},
                     {"inbound", false},
                     {"startingheight", node.settings.number("standin_network_height", 100)},
                     {"currentheight", node.settings.number("standin_network_height", 100)},
                     {"banscore", 0},
                     {"subver", "/" + network + "/"}});
  }
  serve_questions(node.settings.get("legacy_grpcListenAddress"),
                  [peers](const Json&) { return peers; });
  serve_health(node.settings.get("legacy_httpListenAddress"));
}

}  // namespace teranode
