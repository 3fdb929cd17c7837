// The service `blockpersister`: writes each block into the block store.
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/services.h"

namespace teranode {

namespace fs = std::filesystem;

namespace {

void persist_all(Node& node, const fs::path& folder) {
  for (std::string last;;) {
    node.wait_until([&](const Json& status) { return status["hash"] != last; });
    try {
      last = node.status().at("hash");
      for (Json json = node.block(last); !json.is_null();) {
        const Block block = json;
        const fs::path file = folder / (block.hash() + ".block");
        if (fs::exists(file)) {
          break;
        }
        std::ofstream(file) << from_hex(block.header);
        json = node.block(block.previous());
      }
    } catch (const std::exception& error) {
      log("ERROR", "blockpersister", error.what());
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

}  // namespace

void open_persister(Node& node) {
  const std::string url = node.settings.get("blockstore");
  if (!url.starts_with("file://")) {
    throw std::runtime_error("the stand-in knows no such blockstore: " + url);
  }
  const fs::path folder = url.substr(7, url.find('?') - 7);
  fs::create_directories(folder);
  std::thread(persist_all, std::ref(node), folder).detach();
  serve_health(node.settings.get("blockpersister_httpListenAddress"));
}

}  // namespace teranode
