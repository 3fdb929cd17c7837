// The service `blockvalidation`: fetches the blocks that other nodes have announced.
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/services.h"

namespace teranode {

namespace {

/// All that is missing up to this block, from the asset service of the node that announced it.
void fetch(Node& node, const std::string& last, const std::string& url) {
  std::vector<Block> missing;
  for (std::string hash = last; node.block(hash).is_null(); hash = missing.back().previous()) {
    missing.push_back(Json::parse(http_get(url + "/block/" + hash + "/json")));
  }
  const bool is_behind = missing.size() > 1 && node.status()["state"] == "RUNNING";
  if (is_behind) {
    node.ask_blockchain({{"call", "send"}, {"event", "CATCHUPBLOCKS"}});
  }
  for (; !missing.empty(); missing.pop_back()) {
    node.ask_blockchain({{"call", "add"}, {"block", missing.back()}});
  }
  if (is_behind) {
    node.ask_blockchain({{"call", "send"}, {"event", "RUN"}});
  }
}

void fetch_all(Node& node) {
  for (;;) {
    try {
      const Json found = node.queue.take("KAFKA_BLOCKS");
      if (!found.is_null()) {
        fetch(node, found["hash"], found["url"]);
      }
    } catch (const std::exception& error) {
      log("ERROR", "blockvalidation", error.what());
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

}  // namespace

void open_validation(Node& node) {
  serve_questions(node.settings.get("blockvalidation_grpcListenAddress"),
                  [](const Json&) { return Json("OK"); });
  std::thread(fetch_all, std::ref(node)).detach();
}

}  // namespace teranode
