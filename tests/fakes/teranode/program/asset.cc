// The service `asset`: blocks and the state machine over HTTP, and the dashboard's page.
#include <algorithm>
#include <stdexcept>

#include "tests/fakes/teranode/program/block.h"
#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/machine.h"
#include "tests/fakes/teranode/program/services.h"

namespace teranode {

namespace {

const char* const dashboard = R"(<!doctype html>
<title>Teranode</title>
<h1>Blocks</h1>
<ul id="blocks"></ul>
<script>
fetch('/api/v1/lastblocks?n=20').then((answer) => answer.json()).then((blocks) => {
  for (const { height, hash } of blocks) {
    const line = document.createElement('li');
    line.textContent = `${height} ${hash}`;
    document.getElementById('blocks').append(line);
  }
});
</script>
)";

HttpResponse refusal(int status, const std::string& message) {
  return {status, Json{{"error", message}}.dump()};
}

/// What others show, and what this stand-in needs to take it over (block.h).
Json shown(const Block& block) {
  Json json = block;
  json["hash"] = block.hash();
  json["previousblockhash"] = block.previous();
  json["time"] = block.field(68);
  return json;
}

class Asset {
 public:
  explicit Asset(Node& node) : node_(node), machine_(node.settings.get("standin_version")) {}

  HttpResponse answer(const HttpRequest& request) {
    if (request.path == "/") {
      return {200, dashboard, "text/html; charset=utf-8"};
    }
    if (request.path == "/health" || request.path == "/alive") {
      return {200, "OK", "text/plain"};
    }
    const std::string start = node_.settings.get("asset_apiPrefix", "/api/v1");
    if (!request.path.starts_with(start + "/")) {
      return refusal(404, "Not Found");
    }
    try {
      const std::string path = request.path.substr(start.size());
      return path.starts_with("/fsm/") ? answer_state(request, path.substr(5))
                                       : answer_block(request, split(path.substr(1), '/'));
    } catch (const std::exception& error) {
      return refusal(500, error.what());
    }
  }

 private:
  HttpResponse answer_state(const HttpRequest& request, const std::string& path) {
    if (path == "states") {
      Json states = Json::array();
      for (const std::string& state : machine_.states) {
        states.push_back({{"name", state}, {"value", value_of(state)}});
      }
      return {200, states.dump()};
    }
    Json events = Json::array();
    for (const Transition& transition : machine_.transitions) {
      events.push_back(transition.event);
    }
    if (path == "events") {
      return {200, Json{{"events", events}}.dump()};
    }
    if (path != "state") {
      return refusal(404, "Not Found");
    }
    Json status;
    if (request.method == "POST") {
      const Json body = Json::parse(request.body, nullptr, false);
      const Json event = body.is_object() ? body.value("event", Json()) : Json();
      if (std::find(events.begin(), events.end(), event) == events.end()) {
        return refusal(400, "Invalid event: " + event.dump());
      }
      status = node_.ask_blockchain({{"call", "send"}, {"event", event}});
    } else {
      status = node_.ask_blockchain({{"call", "status"}});
    }
    return {200,
            Json{{"state", status["state"]}, {"state_value", value_of(status["state"])}}.dump()};
  }

  long value_of(const std::string& state) const {
    return std::find(machine_.states.begin(), machine_.states.end(), state) -
           machine_.states.begin();
  }

  /// "block", HASH, "json"; "bestblockheader", "json"; "lastblocks"
  HttpResponse answer_block(const HttpRequest& request, const std::vector<std::string>& path) {
    const Json status = node_.ask_blockchain({{"call", "status"}});
    if (path[0] == "lastblocks") {
      const auto wanted = request.query.find("n");
      int count = wanted == request.query.end() ? 10 : std::atoi(wanted->second.c_str());
      Json blocks = Json::array();
      for (int height = status["height"]; height >= 0 && count > 0; --height, --count) {
        blocks.push_back(shown(node_.block(height)));
      }
      return {200, blocks.dump()};
    }
    Json block;
    if (path[0] == "bestblockheader") {
      block = node_.block(status["hash"]);
    } else if (path[0] == "block" && path.size() > 1) {
      block = node_.block(path[1]);
    }
    return block.is_null() ? refusal(404, "not found") : HttpResponse{200, shown(block).dump()};
  }

  Node& node_;
  const Machine machine_;
};

}  // namespace

void open_asset(Node& node) {
  const auto asset = std::make_shared<Asset>(node);
  serve_http(node.settings.get("asset_httpListenAddress"),
             [asset](const HttpRequest& request) { return asset->answer(request); });
  serve_health(node.settings.get("asset_centrifugeListenAddress"));
}

}  // namespace teranode
