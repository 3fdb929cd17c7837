// The service `rpc`: JSON-RPC with HTTP Basic.
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <cmath>
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/services.h"

namespace teranode {

namespace {

using Clock = std::chrono::steady_clock;

struct Refusal {
  int code;
  std::string message;
};

double difficulty_of(const Block& block) {
  const std::uint32_t bits = block.field(72);
  return 0xffff / static_cast<double>(bits & 0xffffff) *
         std::pow(256.0, 0x1d - static_cast<int>(bits >> 24));
}

class Rpc {
 public:
  explicit Rpc(Node& node)
      : node_(node),
        assembly_(node.settings.get("blockassembly_grpcAddress")),
        peers_{node.settings.get("p2p_grpcAddress"), node.settings.get("legacy_grpcAddress")},
        admin_(login("rpc_user", "rpc_pass")),
        reader_(login("rpc_limit_user", "rpc_limit_pass")),
        most_(node.settings.number("rpc_max_clients", 3)) {}

  HttpResponse answer(const HttpRequest& request) {
    struct Client {
      explicit Client(std::atomic<int>& its_count) : count(its_count), number(++count) {}
      ~Client() { --count; }
      std::atomic<int>& count;
      const int number;
    };
    const Client client(clients_);
    const char* const text = "text/plain; charset=utf-8";
    if (client.number > most_) {
      log("INFO", "rpc", "Max RPC clients exceeded [" + std::to_string(most_) + "]");
      return {503, "503 Too busy.  Try again later.\n", text};
    }
    const auto header = request.headers.find("authorization");
    const std::string login = header == request.headers.end() ? "" : header->second;
    if (login != admin_ && login != reader_) {
      return {401, "401 Unauthorized.\n", text, "WWW-Authenticate: Basic realm=\"RPC\"\r\n"};
    }
    std::this_thread::sleep_for(
        std::chrono::milliseconds(node_.settings.number("standin_rpc_takes", 0)));
    const Json call = Json::parse(request.body, nullptr, false);
    Json reply = {{"result", nullptr}, {"error", nullptr}, {"id", nullptr}};
    const auto refuse = [&](int code, const std::string& message) {
      reply["error"] = {{"code", code}, {"message", message}};
    };
    try {
      if (!call.is_object()) {
        throw Refusal{-32700, "Failed to parse request"};
      }
      if (call.value("params", Json()).is_object()) {
        throw Refusal{-32700, "Failed to parse request: params is not an array"};
      }
      reply["id"] = call.value("id", Json());
      reply["result"] =
          run(call.value("method", ""), call.value("params", Json::array()), login == admin_);
    } catch (const Refusal& refusal) {
      refuse(refusal.code, refusal.message);
    } catch (const Json::exception& error) {
      refuse(-32602, error.what());
    } catch (const std::runtime_error& error) {
      refuse(-32603, error.what());
    }
    return {200, reply.dump() + "\n"};
  }

 private:
  std::string login(const char* user, const char* password) const {
    const Settings& settings = node_.settings;
    return "Basic " + base64(settings.get(user) + ":" + settings.get(password));
  }

  Json run(const std::string& method, const Json& params, bool is_admin) {
    if (method == "generate" || method == "generatetoaddress" || method == "invalidateblock" ||
        method == "reconsiderblock" || method == "submitminingsolution" || method == "stop") {
      if (!is_admin) {
        throw Refusal{-32602, "limited user not authorized for this method"};
      }
      return change(method, params);
    }
    if (method == "getblockchaininfo" || method == "getinfo" || method == "getpeerinfo" ||
        method == "getbestblockhash") {
      return remembered(method);
    }
    const bool is_verbose = params.size() < 2 || (params[1] != false && params[1] != 0);
    if (method == "getblockhash") {
      return found(params.at(0).get<int>()).hash();
    }
    if (method == "getblock" || method == "getblockheader") {
      return shown(found(params.at(0).get<std::string>()), is_verbose);
    }
    if (method == "getblockbyheight") {
      return shown(found(params.at(0).get<int>()), is_verbose);
    }
    if (method == "getdifficulty") {
      return difficulty_of(best());
    }
    if (method == "getmininginfo") {
      const Block last = best();
      return {{"blocks", last.height},
              {"currentblocksize", 0},
              {"currentblocktx", 0},
              {"difficulty", difficulty_of(last)},
              {"errors", ""},
              {"networkhashps", 0},
              {"chain", name_of_the_chain()}};
    }
    if (method == "getchaintips") {
      const std::string active = best().hash();
      Json tips = Json::array();
      for (const Block block : node_.ask_blockchain({{"call", "tips"}})) {
        tips.push_back({{"height", block.height},
                        {"hash", block.hash()},
                        {"status", block.hash() == active ? "active" : "valid-fork"}});
      }
      return tips;
    }
    if (method == "getminingcandidate") {
      Json candidate = assembly_.ask({{"call", "candidate"}});
      if (params.empty() || params[0] != true) {
        candidate.erase("coinbase");
      }
      return candidate;
    }
    if (method == "version") {
      return {{"versionstring", node_.settings.get("standin_version")}};
    }
    if (method == "getblockcount") {
      throw Refusal{-1, "Command unimplemented"};
    }
    throw Refusal{-32601, "Method not found"};
  }

  Json change(const std::string& method, const Json& params) {
    if (method == "stop") {
      kill(getpid(), SIGTERM);
      return "teranode stopping.";
    }
    if (method == "submitminingsolution") {
      return assembly_.ask({{"call", "submit"}, {"solution", params.at(0)}});
    }
    if (method.ends_with("block")) {
      node_.ask_blockchain(
          {{"call", "judge"}, {"hash", params.at(0)}, {"valid", method == "reconsiderblock"}});
      return nullptr;
    }
    const int count = params.at(0);
    if (node_.settings.get("network") != "regtest" || count < 1) {
      throw Refusal{-32603, count < 1 ? "the number of blocks must be greater than 0"
                                      : "No support for `generate` on the current network"};
    }
    return assembly_.ask({{"call", "generate"}, {"count", count}});
  }

  /// These answers are ten seconds old at times.
  Json remembered(const std::string& method) {
    const std::lock_guard lock(mutex_);
    auto& [asked, result] = remembered_[method];
    if (result.is_null() || Clock::now() - asked > std::chrono::seconds(10) ||
        node_.settings.get("rpc_cache_enabled") == "false") {
      result = inform(method);
      asked = Clock::now();
    }
    return result;
  }

  Json inform(const std::string& method) {
    if (method == "getpeerinfo") {
      return peers();
    }
    const Block last = best();
    if (method == "getbestblockhash") {
      return last.hash();
    }
    const std::string chain = name_of_the_chain();
    if (method == "getinfo") {
      return {{"version", 1},
              {"protocolversion", 70016},
              {"blocks", last.height},
              {"connections", peers().size()},
              {"difficulty", difficulty_of(last)},
              {"testnet", chain == "testnet3"},
              {"stn", false}};
    }
    return {{"chain", chain},
            {"blocks", last.height},
            {"headers", 863341},
            {"bestblockhash", last.hash()},
            {"difficulty", difficulty_of(last)},
            {"mediantime", 0},
            {"verificationprogress", 0},
            {"chainwork", ""},
            {"pruned", false},
            {"softforks", Json::array()}};
  }

  /// Those of p2p and legacy, as far as these run.
  Json peers() const {
    Json all = Json::array();
    for (const std::string& address : peers_) {
      try {
        for (const Json& peer : Asker(address).ask({{"call", "peers"}})) {
          all.push_back(peer);
        }
      } catch (const std::runtime_error&) {
        // It does not run, or waits for the state machine.
      }
    }
    return all;
  }

  std::string name_of_the_chain() const {
    const std::string network = node_.settings.get("network");
    return network == "testnet" ? "testnet3" : network;
  }

  Block best() { return node_.block(node_.ask_blockchain({{"call", "status"}})["hash"]); }

  Block found(const Json& hash_or_height) {
    const Json block = node_.block(hash_or_height);
    if (block.is_null()) {
      throw Refusal{-5, "Block not found"};
    }
    return block;
  }

  Json shown(const Block& block, bool is_verbose) {
    if (!is_verbose) {
      return block.header;
    }
    Json json = {{"hash", block.hash()},
                 {"confirmations", best().height - block.height + 1},
                 {"height", block.height},
                 {"version", block.field(0)},
                 {"time", block.field(68)},
                 {"nonce", block.field(76)},
                 {"difficulty", difficulty_of(block)},
                 {"previousblockhash", block.previous()}};
    if (const Json next = node_.block(block.height + 1); !next.is_null()) {
      json["nextblockhash"] = Block(next).hash();
    }
    return json;
  }

  Node& node_;
  Asker assembly_;
  const std::vector<std::string> peers_;
  const std::string admin_;
  const std::string reader_;
  const int most_;
  std::atomic<int> clients_ = 0;
  std::mutex mutex_;
  std::map<std::string, std::pair<Clock::time_point, Json>> remembered_;
};

}  // namespace

void open_rpc(Node& node) {
  const auto rpc = std::make_shared<Rpc>(node);
  serve_http(node.settings.get("rpc_listener_url"),
             [rpc](const HttpRequest& request) { return rpc->answer(request); });
}

}  // namespace teranode
