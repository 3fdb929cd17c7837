// Parts of objects that are there already: labels, annotations, replicas.

#include <fmt/core.h>

#include "modules/declaration.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/outcome.h"

namespace runbook::kubectl {

Function patch_function();  ///< patch.cc

namespace {

/// "deployment/web", or all of a kind that a selector chooses.
std::vector<std::string> chosen(const Call& call) {
  if (call.has("object") == call.has("kind")) {
    refuse(Code::option_missing, "specify either object or kind",
           "set object = \"deployment/web\", or kind = \"pods\" and selector = \"app=web\"");
  }
  if (call.has("object")) {
    return {object_of(call)};
  }
  refuse_option_like("kind", call.text("kind"));
  if (!call.has("selector")) {
    refuse(Code::option_missing, "kind: a selector is required",
           "add a selector, such as selector = \"app=web\"");
  }
  return {call.text("kind"), "--selector=" + call.text("selector")};
}

std::string chosen_kind(const Call& call) {
  return call.has("object") ? kind_of(call.text("object")) : call.text_or("kind", "");
}

std::string value_of(const std::string& key, const Json& value) {
  if (value.is_string()) {
    return value.get<std::string>();
  }
  if (value.is_number_integer() || value == Json(true)) {
    return value.dump();
  }
  refuse(Code::option_invalid, fmt::format("{}: the value must be a string or an integer", key),
         "use false to remove the key");
}

/// "tier=front", or "tier-" for false.
std::vector<std::string> marks_of(const Call& call, const char* option) {
  std::vector<std::string> marks;
  for (const auto& [key, value] : call.options().at(option).items()) {
    refuse_option_like(option, key);
    marks.push_back(value == Json(false) ? key + "-"
                                         : fmt::format("{}={}", key, value_of(key, value)));
  }
  if (marks.empty()) {
    refuse(Code::option_missing, fmt::format("{}: the table is empty", option));
  }
  return marks;
}

Task<Json> mark(Call& call, std::string verb, const char* option) {
  tool::Command command = command_of(
      call,
      {.name = verb, .words = {verb}, .is_namespaced = is_namespaced(call, chosen_kind(call))});
  for (const std::string& word : chosen(call)) {
    command.arguments.push_back(word);
  }
  if (call.flag("all_namespaces")) {
    command.arguments.emplace_back("--all-namespaces");
  }
  if (call.flag("overwrite")) {
    command.arguments.emplace_back("--overwrite");
  }
  for (std::string& argument : marks_of(call, option)) {
    command.arguments.push_back(std::move(argument));
  }
  const tool::Output ran = co_await run(call, std::move(command));
  co_return outcomes_of(call, ran.out);
}

Task<Json> label(Call& call) {
  return mark(call, "label", "labels");
}

Task<Json> annotate(Call& call) {
  return mark(call, "annotate", "annotations");
}

Task<Json> scale(Call& call) {
  const std::string object = object_of(call);
  tool::Command command = command_of(
      call,
      {.name = "scale",
       .words = {"scale", object, fmt::format("--replicas={}", call.integer_or("replicas", 0))},
       .is_namespaced = is_namespaced(call, kind_of(object))});
  const tool::Output ran = co_await run(call, std::move(command));
  co_return outcome_of(call, ran.out);
}

std::vector<Option> marking_options(const char* option, std::string_view help) {
  return with_namespace(
      {positional({"object", Type::string, Required::no, "kind and name: \"namespace/web\""}),
       positional({option, Type::table, Required::yes, help}),
       {"kind", Type::string, Required::no,
        "alternative to the object option: change all objects of this kind that match the "
        "selector"},
       kSelectorOption,
       {"overwrite", Type::boolean, Required::no, "overwrite an existing value"},
       kAllNamespacesOption});
}

Function label_function() {
  return {
      .name = "label",
      .effect = Effect::idempotent,
      .summary = "Sets labels on objects.",
      .options = marking_options(
          "labels", "labels to set, such as { tier = \"front\" }; the value false removes a label"),
      .returns = {"table[]", "",
                  object_fields(
                      {{"outcome", "string", "\"labeled\", \"unlabeled\" or \"not labeled\""}})},
      .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_conflict,
                             Code::kubernetes_invalid, Code::kubernetes_type_unknown}),
      .run = label};
}

Function annotate_function() {
  return {
      .name = "annotate",
      .effect = Effect::idempotent,
      .summary = "Sets annotations on objects.",
      .options = marking_options(
          "annotations",
          "annotations to set, such as { owner = \"ops\" }; the value false removes an annotation"),
      .returns = {"table[]", "", object_fields({{"outcome", "string", "annotated"}})},
      .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_conflict,
                             Code::kubernetes_invalid, Code::kubernetes_type_unknown}),
      .run = annotate};
}

Function scale_function() {
  return {.name = "scale",
          .effect = Effect::idempotent,
          .summary = "Sets the number of replicas of a workload.",
          .options = with_namespace(
              {kObjectOption,
               positional({"replicas", Type::integer, Required::yes, "number of replicas"})}),
          .returns = table_with(object_fields({{"outcome", "string", "scaled"}})),
          .errors = with_errors(
              {Code::kubernetes_not_found, Code::kubernetes_type_unknown, Code::tool_output}),
          .run = scale};
}

}  // namespace

std::vector<Function> change_functions() {
  return {label_function(), annotate_function(), scale_function(), patch_function()};
}

}  // namespace runbook::kubectl
