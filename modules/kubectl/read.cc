// Objects of the cluster, without their secrets.

#include <fmt/core.h>

#include "modules/declaration.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/redaction.h"

namespace runbook::kubectl {

namespace {

const Option kKeepValueOption{
    .name = "keep",
    .type = Type::data,
    .help =
        "values to store as secrets of the run instead of redacting them. For example, { name = "
        "\"/data/password\" } stores the value at that path as the secret `name`. Values from a "
        "Secret are decoded first. For a list, use { [\"name *\"] = \"/*/data/password\" }"};

Json pointers_of(const Call& call) {
  if (!call.keeps()) {
    return Json::object();
  }
  const Json& keep = call.options().at("keep");
  if (!keep.is_object()) {
    refuse(Code::option_invalid, "keep: must be a table that maps secret names to JSON pointers",
           "keep = { password = \"/data/password\" }");
  }
  return keep;
}

Task<Json> get(Call& call) {
  const std::string object = object_of(call);
  const Json keep = pointers_of(call);
  tool::Command command =
      command_of(call, {.name = "get",
                        .words = {"get", object, "--output=json", "--ignore-not-found"},
                        .is_namespaced = is_namespaced(call, kind_of(object))});
  const Json found = co_await read_json(call, std::move(command));
  if (found.is_null() && call.keeps()) {
    refuse(Code::kubernetes_not_found,
           fmt::format("kubectl get: {} does not exist, so the keep option has no value to store",
                       object));
  }
  co_return found.is_null() ? found : redacted_but(found, keep);
}

Task<Json> list(Call& call) {
  const std::string kind = call.text("kind");
  const Json keep = pointers_of(call);
  refuse_option_like("kind", kind);
  std::vector<std::string> words{"get", kind, "--output=json"};
  if (call.flag("all_namespaces")) {
    words.emplace_back("--all-namespaces");
  }
  for (const auto& [option, argument] :
       {std::pair{"selector", "--selector="}, std::pair{"field_selector", "--field-selector="}}) {
    if (call.has(option)) {
      words.push_back(argument + call.text(option));
    }
  }
  tool::Command command = command_of(
      call, {.name = "get", .words = std::move(words), .is_namespaced = is_namespaced(call, kind)});
  const Json found = co_await read_json(call, std::move(command));
  if (!found.is_object() || !found.contains("items")) {
    refuse(Code::option_invalid, fmt::format("kind: \"{}\" is not a resource type", kind),
           "use kubectl.get to read a single object");
  }
  co_return redacted_but(found.at("items"), keep);
}

Function get_function() {
  return {.name = "get",
          .effect = Effect::read,
          .summary =
              "Reads an object. The values in a Secret are replaced by \"(redacted)\", as are "
              "ConfigMap values whose keys suggest credentials. To use such a value, store it as a "
              "secret of the run with the keep option.",
          .options = with_namespace({kObjectOption, kKeepValueOption}),
          .returns = {"table?", "the live object, or nil if it does not exist"},
          .errors = with_errors(
              {Code::kubernetes_type_unknown, Code::kubernetes_not_found, Code::secret_missing}),
          .returns_configuration = true,
          .run = get};
}

Function list_function() {
  return {.name = "list",
          .effect = Effect::read,
          .summary = "Lists the objects of a kind. Secret values are redacted, as in kubectl.get.",
          .options = with_namespace({positional({"kind", Type::string, Required::yes,
                                                 "resource type, such as \"pods\", or several "
                                                 "types, such as \"deployments,services\""}),
                                     kSelectorOption,
                                     {"field_selector", Type::string, Required::no,
                                      "field selector: \"status.phase=Running\""},
                                     kAllNamespacesOption,
                                     kKeepValueOption}),
          .returns = {"table[]", "the live objects"},
          .errors = with_errors(
              {Code::kubernetes_type_unknown, Code::kubernetes_invalid, Code::secret_missing}),
          .returns_configuration = true,
          .run = list};
}

}  // namespace

std::vector<Function> read_functions() {
  return {get_function(), list_function()};
}

}  // namespace runbook::kubectl
