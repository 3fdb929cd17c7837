// The service `p2p`: tells the peers in its settings of blocks, and hears of theirs.
#include <atomic>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <list>
#include <set>
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/identity.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/services.h"
#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

/// The setting, or a key that is made once and kept.
std::string own_key(const Settings& settings) {
  std::string key = settings.get("p2p_private_key");
  if (key.empty()) {
    const std::filesystem::path file = settings.get("dataFolder", "data") + "/p2p.key";
    std::filesystem::create_directories(file.parent_path());
    if (!std::filesystem::exists(file)) {
      std::ofstream(file) << new_key();
    }
    std::ifstream(file) >> key;
  }
  return key;
}

std::vector<std::string> list_setting(const Settings& settings, const std::string& key) {
  std::vector<std::string> items;
  for (const std::string& item : split(settings.get(key), '|')) {
    if (!trimmed(item).empty()) {
      items.push_back(trimmed(item));
    }
  }
  return items;
}

std::vector<std::string> announced_addresses(const Settings& settings) {
  std::vector<std::string> addresses = list_setting(settings, "p2p_advertise_addresses");
  if (addresses.empty() && settings.is_true("p2p_share_private_addresses")) {
    return list_setting(settings, "p2p_listen_addresses");
  }
  return addresses;
}

class Peers {
 public:
  explicit Peers(Node& node)
      : node_(node),
        id_(peer_id(own_key(node.settings))),
        cache_(node.settings.get("dataFolder", "data") + "/teranode_peer_registry") {
    log("INFO", "p2p", "peer ID: " + id_);
    std::ifstream cache(cache_);
    for (std::string id; cache >> id;) {
      cached_.insert(id);
    }
    for (const std::string& peer : list_setting(node.settings, "p2p_bootstrap_peers")) {
      if (!peer.starts_with('/')) {
        log("ERROR", "p2p", "Invalid bootstrap address " + peer + ": must begin with /");
      } else if (!peer.starts_with("/dnsaddr/")) {  // the public networks are not simulated
        std::thread(&Peers::keep, this, peer).detach();
      }
    }
  }

  /// Until the connection ends. `wanted`: the id that it must have, or "" for any.
  void talk(Socket& socket, const std::string& wanted, const std::string& address) {
    socket.send(hello().dump() + "\n");
    const Json theirs = Json::parse(socket.line());
    if (!wanted.empty() && theirs.at("id") != wanted) {
      throw std::runtime_error("peer id mismatch: expected " + wanted +
                               ", but remote key matches " + theirs["id"].get<std::string>());
    }
    for (const char* key : {"network", "p2p_shared_key"}) {
      if (theirs.at(key) != hello()[key]) {
        throw std::runtime_error(std::string("failed to negotiate: other ") + key);
      }
    }
    log("INFO", "p2p", "connected to " + theirs["id"].get<std::string>());
    const Json known = {{"peerid", theirs["id"]},    {"addr", address},
                        {"inbound", wanted.empty()}, {"startingheight", 0},
                        {"currentheight", 0},        {"banscore", 0},
                        {"subver", theirs["agent"]}};
    std::list<Json>::iterator peer;
    {
      const std::lock_guard lock(mutex_);
      peer = peers_.insert(peers_.end(), known);
      cached_.erase(theirs["id"].get<std::string>());
      std::ofstream(cache_, std::ios::app) << theirs["id"].get<std::string>() << '\n';
    }
    std::atomic<bool> has_ended = false;
    std::thread speaker(&Peers::speak, this, std::ref(socket), std::cref(has_ended));
    try {
      for (;;) {
        hear(Json::parse(socket.line()), *peer);
      }
    } catch (const std::exception&) {
      has_ended = true;
    }
    speaker.join();
    log("INFO", "p2p", "disconnected from " + theirs["id"].get<std::string>());
    const std::lock_guard lock(mutex_);
    peers_.erase(peer);
  }

  /// The connected peers, and those that are known only from an earlier start.
  Json all() const {
    const std::lock_guard lock(mutex_);
    Json listed = peers_;
    for (const std::string& id : cached_) {
      listed.push_back({{"peerid", id}});
    }
    return listed;
  }

 private:
  Json hello() const {
    return {{"id", id_},
            {"network", node_.settings.get("network")},
            {"p2p_shared_key", double_hash(node_.settings.get("p2p_shared_key"))},
            {"agent", "teranode/" + node_.settings.get("clientName")}};
  }

  /// Keeps a connection to "/dns4/HOST/tcp/PORT/p2p/ID".
  void keep(const std::string& address) {
    std::string said;
    for (;;) {
      try {
        const std::vector<std::string> parts = split(address, '/');
        if (parts.size() != 7 || parts[3] != "tcp" || parts[5] != "p2p") {
          throw std::runtime_error("failed to parse multiaddr");
        }
        Socket socket = Socket::to({parts[2], parts[4]}, std::chrono::seconds(30));
        if (socket.is_private() && !node_.settings.is_true("p2p_allow_private_ips")) {
          throw std::runtime_error("gater disallows connection to peer: a private address");
        }
        said.clear();
        talk(socket, parts[6], address);
      } catch (const std::exception& error) {
        if (said != error.what()) {
          said = error.what();
          log("WARN", "p2p", address + ": " + said);
        }
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
  }

  /// Announces the best block, again each second: others may not have been ready for it.
  void speak(Socket& socket, const std::atomic<bool>& has_ended) const {
    const std::string url = node_.settings.get("asset_httpPublicAddress");
    Json told;
    try {
      while (!has_ended) {
        Json status = node_.status();
        Json message = {{"height", 0}};
        if (!status.is_null() && node_.settings.get("listen_mode") == "full") {
          message = {{"height", status["height"]},
                     {"hash", status["hash"]},
                     {"url", url.empty() ? node_.settings.get("asset_httpAddress") : url}};
        }
        socket.send(message.dump() + "\n");
        node_.wait_until(
            [&](const Json& now) { return has_ended || now["hash"] != status["hash"]; },
            std::chrono::seconds(1));
      }
    } catch (const std::exception&) {
      // The other side has gone.
    }
  }

  void hear(const Json& message, Json& peer) {
    {
      const std::lock_guard lock(mutex_);
      peer["currentheight"] = message.at("height");
      peer["lastsend"] = std::time(nullptr);
    }
    Json status = node_.status();
    if (message.contains("hash") && !status.is_null() && status["state"] != "IDLE" &&
        node_.block(message["hash"]).is_null()) {
      node_.queue.put("KAFKA_BLOCKS", message);
    }
  }

  Node& node_;
  const std::string id_;
  const std::string cache_;
  mutable std::mutex mutex_;
  std::list<Json> peers_;
  std::set<std::string> cached_;
};

}  // namespace

void check_peer_settings(const Settings& settings) {
  for (const std::string& address : announced_addresses(settings)) {
    if (!address.starts_with('/')) {
      throw std::runtime_error("invalid announce address " + address + ": must begin with /");
    }
  }
  if (list_setting(settings, "p2p_bootstrap_peers").empty()) {
    throw std::runtime_error("without bootstrap peers, Teranode would dial public IPFS servers");
  }
}

void open_peer(Node& node) {
  const auto peers = std::make_shared<Peers>(node);
  const bool is_announced = !announced_addresses(node.settings).empty();
  const std::string port = is_announced ? node.settings.get("p2p_port") : "0";
  listen_at(node.settings.get("p2p_listen_addresses") + ":" + port,
            [peers](Socket& socket) { peers->talk(socket, "", socket.other_side()); });
  serve_questions(node.settings.get("p2p_grpcListenAddress"),
                  [peers](const Json&) { return peers->all(); });
  serve_health(node.settings.get("p2p_httpListenAddress"));
}

}  // namespace teranode
