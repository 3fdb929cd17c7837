// What the state of a workspace says: which it is, and its outputs.

#include <algorithm>
#include <optional>

#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/secret_name.h"
#include "modules/declaration.h"
#include "modules/terraform/backend_switch.h"
#include "modules/terraform/state.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

Task<Json> connect(Call& call) {
  const BackendTarget target = co_await backend_as_target(call);
  Json result{{"program", call.text("program")},
              {"backend", target.backend},
              {"workspace", call.text("workspace")}};
  if (!target.other_state.empty()) {
    result["other_state"] = target.other_state;
  }
  co_return result;
}

/// A part of a sensitive output.
struct OutputPart {
  std::string path;  ///< "login.port"
  std::string name;  ///< of the innermost field, or of the output: "port"
  Json keys;         ///< the path as a list of Lua keys
  bool is_field = false;
  bool is_named_like_secret = false;  ///< any name in the path is

  OutputPart field(const std::string& key) const {
    OutputPart part{path + "." + key, key, keys, true,
                    is_named_like_secret || field_suggests_secret_number(key)};
    part.keys.push_back(key);
    return part;
  }
  OutputPart element(std::size_t index) const {
    OutputPart part{path + "." + std::to_string(index), name, keys, is_field, is_named_like_secret};
    part.keys.push_back(index + 1);
    return part;
  }
};

/// Sorts the values in sensitive outputs into plain values, secrets, and those that can be neither.
struct SensitiveOutputs {
  std::vector<std::string> plain;  ///< the option
  Json secrets = Json::object();   ///< by path
  /// { name, keys } of each omitted field. The option `plain` accepts that name.
  Json unreadable = Json::array();

  /// Adds the value to `object`, or to `unreadable`.
  void add_field(Json& object, const OutputPart& part, const Json& value) {
    const auto before = static_cast<std::ptrdiff_t>(unreadable.size());
    std::optional<Json> kept = filter(part, value);
    if (!kept) {
      unreadable.erase(unreadable.begin() + before, unreadable.end());  // the fields inside it
      unreadable.push_back(
          {{"name", value.is_array() ? part.name : part.path}, {"keys", part.keys}});
    } else if (!kept->is_null()) {
      object[part.name] = std::move(*kept);
    }
  }

  /// Returns nullopt for a scalar that cannot be masked, and for a list with one: a loop would end
  /// at the gap without an error.
  std::optional<Json> filter(const OutputPart& part, const Json& value) {
    if (!value.is_structured()) {
      return filter_scalar(part, value);
    }
    Json kept = value.is_array() ? Json::array() : Json::object();
    for (const auto& [key, inner] : value.items()) {
      if (value.is_object()) {
        add_field(kept, part.field(key), inner);
      } else if (std::optional<Json> element = filter(part.element(kept.size()), inner)) {
        kept.push_back(std::move(*element));
      } else {
        return std::nullopt;
      }
    }
    return std::make_optional(std::move(kept));
  }

  std::optional<Json> filter_scalar(const OutputPart& part, const Json& value) {
    const bool is_listed = std::ranges::any_of(
        plain, [&](const std::string& name) { return name == part.name || name == part.path; });
    const bool is_setting = !value.is_string() && part.is_field && !part.is_named_like_secret;
    if (is_listed || is_setting || value.is_null()) {
      return std::make_optional(value);
    }
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    if (text.size() >= kShortestSecret && (value.is_string() || part.is_named_like_secret)) {
      secrets[part.path] = text;
      return std::make_optional(Json(text));
    }
    return std::nullopt;
  }
};

// The adapter keeps /secrets, and puts references to them wherever their values stand.
Task<Json> output(Call& call) {
  co_await make_ready(call);
  tool::Command command = command_of(call, {"output", "-json"});
  const Json all = co_await read_json(call, std::move(command));
  Json values = Json::object();
  SensitiveOutputs sensitive{.plain = call.options().value("plain", std::vector<std::string>())};
  for (const auto& [name, found] : all.items()) {
    const Json& value = found.at("value");
    if (found.value("sensitive", false)) {
      const OutputPart whole{name, name, Json::array({name}), false,
                             field_suggests_secret_number(name)};
      sensitive.add_field(values, whole, value);
    } else {
      values[name] = value;
    }
  }
  co_return Json{{"values", std::move(values)},
                 {"secrets", std::move(sensitive.secrets)},
                 {"unreadable", std::move(sensitive.unreadable)}};
}

}  // namespace

Function connect_function() {
  return {.name = "connect",
          .effect = Effect::read,
          .summary =
              "Initialises the directory and returns its backend and workspace. "
              "terraform.workspace records the result as a target of the run.",
          .options = with_variables({}),
          .returns = table_with({{"program", "string"},
                                 {"backend", "string", "such as \"s3 states/infra.tfstate\""},
                                 {"workspace", "string"},
                                 {"other_state", "string?",
                                  "how the state differs from the one that the run has used"}}),
          .errors = with_errors({}),
          .run = connect,
          .reverts_nothing = true};
}

Function output_function() {
  Option keep = kKeepOption;
  keep.help = "names of the secrets that store the sensitive outputs";
  keep.fallback = Json{{"output *", "/secrets/*"}};
  return {.name = "output",
          .effect = Effect::read,
          .summary = "Returns the outputs by name. Sensitive values become secrets of the run.",
          .options = with_variables(
              {keep,
               {"plain", Type::strings, Required::no,
                "fields of sensitive outputs that are not secret: \"user\", \"login.host\""}}),
          .returns = {"table",
                      "the outputs by name. Reading a sensitive value that runbook cannot mask in "
                      "logs is an error, unless the `plain` option lists it"},
          .errors = with_errors({}),
          .run = output};
}

}  // namespace runbook::terraform
