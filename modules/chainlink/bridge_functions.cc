// bridges, bridge, put_bridge: declared and called.

#include <fmt/format.h>

#include <algorithm>

#include "modules/chainlink/document.h"
#include "modules/chainlink/node_options.h"
#include "modules/chainlink/preview.h"
#include "modules/declaration.h"

namespace runbook::chainlink {

namespace {

constexpr const char* kBridges = "/v2/bridge_types";

/// Never its tokens: they are secrets of the node.
Json bridge_of(const Node& node, const Resource& bridge) {
  return {{"name", text_of(node, bridge.attributes, "name")},
          {"bridge_url", text_of(node, bridge.attributes, "url")},
          {"confirmations", bridge.attributes.value("confirmations", Json())}};
}

std::vector<Field> bridge_fields() {
  return {{"name", "string"}, {"bridge_url", "string"}, {"confirmations", "integer?"}};
}

/// As nodes allow them, so it is a part of a path.
std::string bridge_name(const Call& call) {
  std::string name = call.text("name");
  const bool is_name = !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_';
  });
  if (!is_name) {
    refuse(Code::option_invalid,
           fmt::format("\"{}\" is not a valid bridge name: use letters, digits, - and _", name));
  }
  return name;
}

std::string bridge_path(const std::string& name) {
  return fmt::format("{}/{}", kBridges, name);
}

Task<std::optional<Resource>> find_bridge(Node& node, std::string name) {
  std::string path = bridge_path(name);
  const std::optional<Json> document = co_await node.find(std::move(path));
  std::optional<Resource> found;
  if (document) {
    found = resource_of(node, *document);
  }
  co_return found;
}

Task<Json> bridges(Call& call) {
  Node node(call);
  Json result = Json::array();
  const std::vector<Resource> found = co_await all_pages(node, kBridges);
  for (const Resource& bridge : found) {
    result.push_back(bridge_of(node, bridge));
  }
  co_return result;
}

Task<Json> bridge(Call& call) {
  std::string name = bridge_name(call);
  Node node(call);
  const std::optional<Resource> found = co_await find_bridge(node, std::move(name));
  co_return found ? bridge_of(node, *found) : Json();
}

Task<Json> put_bridge(Call& call) {
  const std::string name = bridge_name(call);
  const std::string url = call.text("bridge_url");
  Node node(call);
  const std::optional<Resource> before = co_await find_bridge(node, name);
  Json body = {{"name", name}, {"url", url}};
  const bool is_same = before && text_of(node, before->attributes, "url") == url;
  if (!before) {
    co_await node.send("POST", kBridges, std::move(body));
  } else if (!is_same) {
    for (const char* kept : {"confirmations", "minimumContractPayment"}) {
      body[kept] = before->attributes.value(kept, Json());  // a node resets what is not said
    }
    std::string path = bridge_path(name);
    co_await node.send("PATCH", std::move(path), std::move(body));
  }
  co_return Json{{"name", name}, {"bridge_url", url}, {"changed", !is_same}};
}

std::string describe_put_bridge(Call& call) {
  return action_on_node(call, "set the URL of bridge " + call.text("name"));
}

Task<Preview> preview_put_bridge(Call& call) {
  const std::string name = bridge_name(call);
  const std::string url = call.text("bridge_url");
  Node node(call);
  const std::optional<Resource> before = co_await find_bridge(node, name);
  const bool is_same = before && text_of(node, before->attributes, "url") == url;
  Preview preview =
      Preview::unchanged({{"name", name}, {"bridge_url", url}, {"changed", !is_same}});
  if (!is_same) {
    preview.verdict = Preview::Verdict::change;
    // The old URL may contain an API key that this run does not know.
    preview.differences.push_back({.name = "bridge " + name,
                                   .before = before ? "(previous URL)\n" : "",
                                   .after = url + "\n"});
  }
  co_return preview;
}

Option name_option() {
  return {"name", Type::string, Required::yes, "bridge name"};
}

}  // namespace

std::vector<Function> bridge_functions() {
  return {{.name = "bridges",
           .effect = Effect::read,
           .summary = "Lists the node's bridges to external adapters.",
           .options = with_connection({}),
           .returns = {"table[]", "", bridge_fields()},
           .errors = with_connection_errors({Code::chainlink_not_found}),
           .run = bridges},
          {.name = "bridge",
           .effect = Effect::read,
           .summary = "Reads a bridge by name.",
           .options = with_connection({name_option()}),
           .returns = {"table?", "nil if the bridge does not exist", bridge_fields()},
           .errors = with_connection_errors({}),
           .run = bridge},
          {.name = "put_bridge",
           .effect = Effect::idempotent,  // a name has one bridge, and the same URL changes nothing
           .summary = "Creates a bridge or updates its URL. Changes nothing if the bridge already "
                      "has this URL.",
           .options = with_connection({name_option(),
                                       {"bridge_url", Type::string, Required::yes,
                                        "URL of the external adapter, as reached from the node"}}),
           .returns =
               table_with({{"name", "string"},
                           {"bridge_url", "string"},
                           {"changed", "boolean", "false if the bridge was already up to date"}}),
           .errors = with_connection_errors({Code::chainlink_not_found}),
           .run = put_bridge,
           .describe = describe_put_bridge,
           .preview = preview_put_bridge}};
}

}  // namespace runbook::chainlink
