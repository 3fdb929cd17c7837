// The service `blockassembly`: makes blocks.
#include <time.h>

#include <map>
#include <stdexcept>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/services.h"

namespace teranode {

namespace {

struct Candidate {
  int height;
  std::string previous;
  std::string coinbase;  ///< the only transaction
  HeaderFields fields;

  Block block() const {
    HeaderFields all = fields;
    all.merkle_root = double_hash(coinbase);
    return {height, header_of(previous, all), printable(coinbase)};
  }
};

class Assembly {
 public:
  explicit Assembly(Node& node) : node_(node) {}

  /// {"call": "generate", "count": 3}, "candidate", or "submit" a "solution".
  Json answer(const Json& question) {
    const std::lock_guard lock(mutex_);
    const std::string call = question.at("call");
    if (call == "generate") {
      Json hashes = Json::array();
      for (int count = question.at("count"); count > 0; --count) {
        Candidate candidate = candidates_.at(begin());
        while (!has_work(candidate.block())) {
          ++candidate.fields.nonce;
        }
        add(candidate.block());
        hashes.push_back(candidate.block().hash());
      }
      return hashes;
    }
    return call == "candidate" ? shown(begin()) : submit(question.at("solution"));
  }

 private:
  /// The id of a new candidate.
  std::string begin() {
    const Json status = node_.ask_blockchain({{"call", "status"}});
    if (status["state"] != "RUNNING") {
      throw std::runtime_error("cannot get mining candidate: the state is " +
                               status["state"].get<std::string>() + ", not RUNNING");
    }
    const Block best = node_.block(status["hash"]);
    Candidate candidate{best.height + 1, best.hash(), "", {}};
    candidate.coinbase = node_.settings.get("coinbase_arbitrary_text",
                                            "/" + node_.settings.get("clientName") + "/") +
                         std::to_string(candidate.height) + "/" +
                         std::to_string(candidates_.size());
    candidate.fields.bits = best.field(72);
    candidate.fields.time = static_cast<std::uint32_t>(time(nullptr));
    const std::string id = double_hash(candidate.previous + candidate.coinbase);
    candidates_[id] = candidate;
    return id;
  }

  Json shown(const std::string& id) const {
    const Candidate& its = candidates_.at(id);
    return {{"id", id},
            {"prevhash", its.previous},
            {"coinbase", to_hex(its.coinbase)},
            {"coinbaseValue", 5000000000},
            {"version", its.fields.version},
            {"nBits", to_hex(big_endian(its.fields.bits, 4))},
            {"time", its.fields.time},
            {"height", its.height},
            {"num_tx", 0},
            {"sizeWithoutCoinbase", 0},
            {"merkleProof", Json::array()}};
  }

  Json submit(const Json& solution) {
    const auto found = candidates_.find(solution.at("id"));
    if (found == candidates_.end()) {
      throw std::runtime_error("no candidate has the id " + solution["id"].get<std::string>());
    }
    Candidate candidate = found->second;
    candidate.coinbase = from_hex(solution.at("coinbase"));
    candidate.fields.nonce = solution.at("nonce");
    candidate.fields.time = solution.value("time", candidate.fields.time);
    candidate.fields.version = solution.value("version", candidate.fields.version);
    add(candidate.block());
    return true;
  }

  void add(const Block& block) {
    if (!has_work(block)) {
      throw std::runtime_error("block " + block.hash() + " is above the target");
    }
    node_.ask_blockchain({{"call", "add"}, {"block", block}});
  }

  Node& node_;
  std::mutex mutex_;
  std::map<std::string, Candidate> candidates_;
};

}  // namespace

void open_assembly(Node& node) {
  const auto assembly = std::make_shared<Assembly>(node);
  serve_questions(node.settings.get("blockassembly_grpcListenAddress"),
                  [assembly](const Json& question) { return assembly->answer(question); });
}

}  // namespace teranode
