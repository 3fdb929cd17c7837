// The service `blockchain`: state machine and blocks, which the other services ask for and follow.
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <stdexcept>

#include "tests/fakes/teranode/program/chain.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/machine.h"
#include "tests/fakes/teranode/program/services.h"
#include "tests/fakes/teranode/program/store.h"

namespace teranode {

namespace {

class Blockchain {
 public:
  /// Goes on with what the store has. Throws if that cannot be reached.
  explicit Blockchain(const Settings& settings)
      : settings_(settings),
        network_(settings.get("network", "mainnet")),
        machine_(settings.get("standin_version")),
        store_(Store::open(settings.get("blockchain_store"), settings.get("dataFolder", "data"))),
        chain_(genesis_of(network_)) {
    for (const std::string& line : store_->lines()) {
      replay(Json::parse(line));
    }
    if (state_.empty()) {
      const std::string first = machine_.first_state(settings.get("SETTINGS_CONTEXT"));
      store_->add(Json{{"network", network_}}.dump());
      enter(settings.get("blockchain_initializeNodeInState", first));
      log("INFO", "blockchain", "genesis block inserted");
    }
    if (const std::string wanted = settings.get("local_test_start_from_state"); !wanted.empty()) {
      enter(wanted);
    }
  }

  Json answer(const Json& question) {
    std::unique_lock lock(mutex_);
    const std::string call = question.at("call");
    if (call == "status") {  // once something has changed `after` that, or after ten seconds
      const int after = question.value("after", 0);
      condition_.wait_for(lock, std::chrono::seconds(10), [&] { return change_ > after; });
    } else if (call == "send") {
      send(question.at("event"));
    } else if (call == "add") {
      add(question.at("block"));
    } else if (call == "judge") {
      const Json judgement = {{"hash", question.at("hash")}, {"valid", question.at("valid")}};
      chain_.judge(judgement["hash"], judgement["valid"]);
      store_->add(judgement.dump());
      changed();
    } else if (call == "block") {
      const Block* block = question.contains("hash")
                               ? chain_.find(question["hash"].get<std::string>())
                               : chain_.find(question.at("height").get<int>());
      return block == nullptr ? Json() : Json(*block);
    } else if (call == "tips") {
      Json tips = Json::array();
      for (const Block* block : chain_.tips()) {
        tips.push_back(*block);
      }
      return tips;
    } else {
      throw std::runtime_error("unknown call: " + call);
    }
    return status();
  }

 private:
  void replay(const Json& line) {
    if (line.contains("state")) {
      state_ = line["state"];
    } else if (line.contains("valid")) {
      chain_.judge(line["hash"], line["valid"]);
    } else if (line.contains("header")) {
      chain_.add(line);
    } else if (line.at("network") != network_) {
      throw std::runtime_error("the store has the blocks of " + line["network"].get<std::string>() +
                               ", the setting network is " + network_);
    }
  }

  Json status() const {
    const Block& best = chain_.best();
    return {{"change", change_},
            {"state", state_},
            {"height", best.height},
            {"hash", best.hash()},
            {"network", network_}};
  }

  void changed() {
    ++change_;
    condition_.notify_all();
  }

  void enter(const std::string& state) {
    store_->add(Json{{"state", state}}.dump());
    log("INFO", "blockchain", "FSM state changed from \"" + state_ + "\" to \"" + state + "\"");
    state_ = state;
    changed();
  }

  void send(const std::string& event) {
    const std::string next = machine_.after(state_, event);
    const int checkpoint = settings_.number("standin_checkpoint", 50);
    if (event == "RUN" && machine_.has_checkpoints() && chain_.best().height < checkpoint &&
        (network_ == "mainnet" || network_ == "testnet")) {
      throw std::runtime_error("cannot run: height " + std::to_string(chain_.best().height) +
                               " is below the highest checkpoint " + std::to_string(checkpoint));
    }
    enter(next);
  }

  void add(const Block& block) {
    if (const int last = Settings().number("standin_height_stops_at", -1);
        last >= 0 && block.height > last) {
      throw std::runtime_error("the stand-in was told to stop at height " + std::to_string(last));
    }
    if (chain_.add(block)) {
      store_->add(Json(block).dump());
      changed();
    }
  }

  const Settings& settings_;
  const std::string network_;
  const Machine machine_;
  const std::unique_ptr<Store> store_;
  std::mutex mutex_;
  std::condition_variable condition_;
  Chain chain_;
  std::string state_;
  int change_ = 1;
};

}  // namespace

void open_blockchain(Node& node) {
  const auto blockchain = std::make_shared<Blockchain>(node.settings);
  serve_questions(node.settings.get("blockchain_grpcListenAddress"),
                  [blockchain](const Json& question) { return blockchain->answer(question); });
  serve_health(node.settings.get("blockchain_httpListenAddress"));
}

}  // namespace teranode
