#include "tests/fakes/teranode/program/cli.h"

#include <stdio.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/machine.h"
#include "tests/fakes/teranode/program/questions.h"
#include "tests/fakes/teranode/program/settings.h"
#include "tests/fakes/teranode/program/store.h"
#include "tests/fakes/teranode/program/text.h"
#include "tests/fakes/teranode/program/world.h"

namespace teranode {

namespace fs = std::filesystem;

namespace {

/// The value of --name=value or --name value, with one dash or two.
std::string option(const std::vector<std::string>& arguments, const std::string& name) {
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string word =
        arguments[i].substr(std::min(arguments[i].find_first_not_of('-'), arguments[i].size()));
    if (word == name && i + 1 < arguments.size()) {
      return arguments[i + 1];
    }
    if (word.starts_with(name + "=")) {
      return word.substr(name.size() + 1);
    }
  }
  return "";
}

/// Retries for 45 seconds while the node is down, unless the settings turn retries off.
Json wait_for_status(const Settings& settings, Asker& blockchain) {
  const bool retries = settings.number("blockchain_maxRetries", 3) > 0 ||
                       settings.number("grpc_max_retries", 40) > 1;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(45);
  for (;;) {
    try {
      return blockchain.ask({{"call", "status"}});
    } catch (const std::runtime_error&) {
      if (!retries || std::chrono::steady_clock::now() > deadline) {
        throw;
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

void set_state(const Settings& settings, Asker& blockchain, const std::string& wanted) {
  static const std::map<std::string, std::string> events = {{"RUNNING", "RUN"},
                                                            {"IDLE", "STOP"},
                                                            {"CATCHINGBLOCKS", "CATCHUPBLOCKS"},
                                                            {"LEGACYSYNCING", "LEGACYSYNC"}};
  std::string accepted;
  std::string event;
  for (const std::string& state : Machine(settings.get("standin_version")).states) {
    accepted += (accepted.empty() ? "" : ", ") + lower(state);
    event = lower(state) == lower(wanted) ? events.at(state) : event;
  }
  if (event.empty()) {
    throw std::runtime_error("Invalid FSM state: " + wanted + "\nAccepted FSM States: " + accepted);
  }
  Json status = wait_for_status(settings, blockchain);
  printf("Current FSM state: %s , target FSM state: %s , sending event: %s\n",
         status["state"].get<std::string>().c_str(), wanted.c_str(), event.c_str());
  status = blockchain.ask({{"call", "send"}, {"event", event}});
  printf("FSM state set to: %s\n", status["state"].get<std::string>().c_str());
}

/// Writes what an SV node of this network would have: HASH.utxo-headers and HASH.utxo-set.
void export_set(const Settings& settings, const fs::path& folder) {
  const std::string network = settings.get("network");
  std::string headers;
  Block block = genesis_of(network);
  while (block.height < settings.number("standin_network_height", 100)) {
    block = next_of(block, network);
    headers += Json(block).dump() + "\n";
  }
  fs::create_directories(folder);
  std::ofstream(folder / (block.hash() + ".utxo-headers")) << headers;
  std::ofstream(folder / (block.hash() + ".utxo-set")) << block.hash() << "\n";
  printf("%s\n", block.hash().c_str());
}

/// Puts headers into the blockchain's store, up to the first that is damaged. The service
/// `blockchain` sees them when it starts again.
void seed_headers(const Settings& settings, const fs::path& file) {
  const auto store = Store::open(settings.get("blockchain_store"), settings.get("dataFolder"));
  const std::vector<std::string> lines = store->lines();
  if (lines.empty()) {
    throw std::runtime_error("the store has no genesis block");
  }
  for (const std::string& line : lines) {
    if (Json::parse(line).contains("header")) {
      throw std::runtime_error("failed to add block: it exists");
    }
  }
  std::ifstream headers(file);
  for (std::string line; std::getline(headers, line);) {
    const Block block = Json::parse(line);
    store->add(Json(block).dump());
  }
}

/// Looks whether a file is what its name says. There are no coins to put anywhere.
void seed_coins(const fs::path& file) {
  std::ifstream set(file);
  std::string hash;
  std::getline(set, hash);
  if (hash != file.stem().string()) {
    throw std::runtime_error("failed to read UTXO set header");
  }
}

/// What the seeder fills, unless it is told to skip that.
struct SeederPart {
  const char* name;
  const char* skip;
  fs::path file;
  std::function<void(const fs::path&)> fill;
};

/// Fills the stores. Throws if a file is missing; any other failure is only printed.
void seed(const Settings& settings, const std::vector<std::string>& arguments) {
  const fs::path start = fs::path(option(arguments, "inputDir")) / option(arguments, "hash");
  const auto fill_headers = [&](const fs::path& file) { seed_headers(settings, file); };
  std::vector<SeederPart> parts = {
      {"headers", "-skipHeaders", start.string() + ".utxo-headers", fill_headers},
      {"UTXOs", "-skipUTXOs", start.string() + ".utxo-set", seed_coins}};
  std::erase_if(parts, [&](const SeederPart& part) {
    return std::find(arguments.begin(), arguments.end(), part.skip) != arguments.end();
  });
  for (const SeederPart& part : parts) {
    if (!fs::exists(part.file)) {
      throw std::runtime_error("Error: " + part.file.string() + " does not exist");
    }
  }
  const std::string level = settings.get("logLevel", "INFO");
  const bool is_told = level == "INFO" || level == "DEBUG";
  for (const SeederPart& part : parts) {
    try {
      part.fill(part.file);
      if (is_told) {
        log("INFO", "seeder", std::string("Finished processing ") + part.name);
      }
    } catch (const std::exception& error) {
      log("ERROR", "seeder", std::string("Failed to process ") + part.name + ": " + error.what());
    }
  }
}

}  // namespace

int run_cli(const std::vector<std::string>& arguments) {
  const std::string command = arguments.empty() ? "help" : arguments[0];
  const Settings settings;
  Asker blockchain(settings.get("blockchain_grpcAddress"));
  try {
    if (command == "getfsmstate") {
      Json status = wait_for_status(settings, blockchain);
      printf("Current state: %s\n", status["state"].get<std::string>().c_str());
    } else if (command == "setfsmstate") {
      set_state(settings, blockchain, option(arguments, "fsmstate"));
    } else if (command == "bitcointoutxoset") {
      export_set(settings, option(arguments, "outputDir"));
    } else if (command == "seeder") {
      seed(settings, arguments);
    } else {
      printf(
          "Usage: teranode-cli <command> [options]\n\nAvailable Commands:\n"
          "  bitcointoutxoset\n  getfsmstate\n  seeder\n  setfsmstate\n");
      return command == "help" ? 0 : 1;
    }
  } catch (const std::exception& error) {
    fprintf(stderr, "%s\n", error.what());
    return 1;
  }
  return 0;
}

}  // namespace teranode
