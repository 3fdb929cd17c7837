#include "modules/kubectl/secret_update.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/json_exchange.h"
#include "engine/base/numbers/hash.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

/// Returns null if the Secret does not exist, and nullopt if it may not be read: writing needs only
/// the permission `patch`.
Task<std::optional<Json>> read_live_secret(Call& call, std::string name, std::string space) {
  tool::Command command = command_of(
      call,
      {.name = "get",
       .words = {"get", "secret/" + name, "--output=json", "--show-managed-fields",
                 "--ignore-not-found"},
       .is_namespaced = space.empty() && (call.has("namespace") || is_namespaced(call, "secret"))});
  if (!space.empty()) {
    command.arguments.push_back("--namespace=" + space);
  }
  try {
    co_return co_await read_json(call, std::move(command));
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_forbidden) {
      throw;
    }
  }
  co_return std::nullopt;
}

/// Matches the entry of managedFields that `kubectl apply --server-side` maintains.
bool is_own_manager(const Json& entry) {
  return string_field(entry, "manager") == "kubectl" && string_field(entry, "operation") == "Apply";
}

bool manages_key(const Json& entry, const std::string& key) {
  return at_path(entry, "/fieldsV1/f:data").contains("f:" + key);
}

/// Transfers a field from client-side apply to server-side apply. If it still has its last applied
/// value, the server would let kubectl take it from any manager.
void transfer_field(Json& managers, const Json::json_pointer& field, bool is_as_applied) {
  if (std::none_of(managers.begin(), managers.end(), is_own_manager)) {
    managers.push_back({{"manager", "kubectl"},
                        {"operation", "Apply"},
                        {"apiVersion", "v1"},
                        {"fieldsType", "FieldsV1"}});
  }
  for (Json& entry : managers) {
    if (is_own_manager(entry)) {
      entry[field] = Json::object();
    } else if ((is_as_applied || string_field(entry, "manager") == "kubectl-client-side-apply") &&
               entry.contains(field)) {
      entry[field.parent_pointer()].erase(field.back());
    }
  }
}

/// Transfers the fields that are wanted, and the keys that another client-side apply would remove.
Json migration_patch(const Json& live, const Json& wanted, const std::string& annotation) {
  const Json last_applied = try_parse_json(annotation).value_or(Json());
  Json managers = at_path(live, "/metadata/managedFields");
  for (const auto& [section, managed] :
       {std::pair{"/data", "/fieldsV1/f:data"},
        std::pair{"/metadata/labels", "/fieldsV1/f:metadata/f:labels"},
        std::pair{"/metadata/annotations", "/fieldsV1/f:metadata/f:annotations"}}) {
    const Json present = at_path(live, section);
    const Json applied = at_path(last_applied, section);
    const Json given = at_path(wanted, section);
    for (const auto& [key, value] : present.items()) {
      const Json::json_pointer field = Json::json_pointer(managed) / ("f:" + key);
      if (given.contains(key)) {
        transfer_field(managers, field, applied.contains(key) && applied.at(key) == value);
      } else if (applied.contains(key) && std::string_view(section) == "/data") {
        transfer_field(managers, field, false);
      }
    }
  }
  Json patch;
  patch["metadata"] = {{"resourceVersion", text_at(live, "/metadata/resourceVersion")},
                       {"annotations", {{kLastApplied, nullptr}}},
                       {"managedFields", managers}};
  return patch;
}

SecretUpdate secret_update_of(Json live, const Json& wanted) {
  const Json& data = wanted.at("data");
  SecretUpdate update;
  const Json annotations = at_path(live, "/metadata/annotations");
  if (annotations.contains(kLastApplied)) {
    update.migration = migration_patch(live, wanted, string_field(annotations, kLastApplied));
    live.merge_patch(update.migration);
  }
  const Json present = at_path(live, "/data");
  const Json managers = at_path(live, "/metadata/managedFields");
  for (const auto& [key, value] : present.items()) {
    bool is_ours = false;
    bool is_theirs = false;
    for (const Json& entry : managers) {
      (is_own_manager(entry) ? is_ours : is_theirs) |= manages_key(entry, key);
    }
    if (data.contains(key)) {
      update.has_conflict |= is_theirs && data.at(key) != value;
    } else if (is_ours && !is_theirs) {
      update.removed_keys.push_back(key);
    }
  }
  return update;
}

void reject_decoded_data(const Json& object, const Json& live) {
  const Json data = at_path(object, "/data");
  const Json present = at_path(live, "/data");
  for (const auto& [key, value] : data.items()) {
    const std::string& encoded = string_field(present, key.c_str());
    if (value.is_string() && !encoded.empty() && to_base64(value.get<std::string>()) == encoded) {
      refuse(Code::option_invalid,
             fmt::format(
                 "objects: data.{} of secret/{} was decoded by the keep option, but must be base64",
                 key, text_at(object, "/metadata/name")),
             "move the values from data to stringData, or pass them to kubectl.create_secret");
    }
  }
}

}  // namespace

Task<SecretUpdate> plan_secret_update(Call& call, Json wanted) {
  const std::string name = call.text("name");
  const std::optional<Json> live = co_await read_live_secret(call, name, "");
  if (!live && !call.flag("replace")) {
    refuse(Code::kubernetes_forbidden,
           fmt::format("create_secret may not read secret/{}, so it cannot tell whether it would "
                       "remove any key",
                       name),
           "grant the permission to get the Secret, or set replace = true; then runbook resume");
  }
  SecretUpdate update = secret_update_of(live.value_or(Json()), wanted);
  if (!update.removed_keys.empty() && !call.flag("replace")) {
    refuse(Code::kubernetes_conflict,
           fmt::format("create_secret would remove these keys from secret/{}: {}. Nothing was "
                       "changed",
                       name, fmt::join(update.removed_keys, ", ")),
           "to keep them, pass them too, or use kubectl.patch with stringData. To remove them, set "
           "replace = true. Then runbook resume");
  }
  co_return update;
}

Task<void> reject_decoded_secrets(Call& call) {
  const Json objects = call.options().value("objects", Json::array());
  for (const Json& object : objects) {
    const bool was_read = !text_at(object, "/metadata/creationTimestamp").empty();
    if (was_read && text_at(object, "/kind") == "Secret") {
      const std::optional<Json> live = co_await read_live_secret(
          call, text_at(object, "/metadata/name"), text_at(object, "/metadata/namespace"));
      reject_decoded_data(object, live.value_or(Json()));
    }
  }
}

}  // namespace runbook::kubectl
