#include "modules/terraform/doubt.h"

#include <fmt/format.h>

#include <algorithm>

namespace runbook::terraform {

namespace {

/// "module.net.aws_subnet.main[0]"
std::string address_of(const Json& resource, const Json& instance) {
  const std::string module = resource.value("module", "");
  const Json index = instance.value("index_key", Json());
  return fmt::format("{}{}{}.{}{}", module, module.empty() ? "" : ".", resource.value("type", ""),
                     resource.value("name", ""),
                     index.is_null() ? "" : fmt::format("[{}]", index.dump()));
}

/// Why a resource that was being made is in doubt; nullptr: it is not.
const char* doubt_of(const std::string& address, const std::string& action, const Json& ids,
                     const Json& intent) {
  const bool is_there = ids.contains(address);
  const Json id = is_there ? ids.at(address) : Json();
  const Json asked = intent.value("asked", Json());
  const bool is_imported =
      asked.is_object() && is_there && (!asked.contains(address) || asked.at(address) != id);
  const bool is_new = is_there && action == "create";  // of a replaced one the state has the former
  if (is_imported || (is_new && id.is_null())) {
    return nullptr;
  }
  if (!intent.contains("made")) {
    return is_new ? nullptr : "";
  }
  const std::string made = intent.at("made").value(address, "");
  if (!made.empty()) {
    return is_there && id == made ? nullptr : "";
  }
  return is_new ? " (in the state, but possibly incomplete)" : "";
}

}  // namespace

Json ids_in(const Json& state, const Json& changes) {
  Json ids = Json::object();
  const Json resources = state.is_null() ? Json::array() : state.value("resources", Json::array());
  for (const Json& resource : resources) {
    const Json instances = resource.value("instances", Json::array());
    for (const Json& instance : instances) {
      const std::string address = address_of(resource, instance);
      const bool is_changed = std::ranges::any_of(
          changes, [&](const Json& change) { return change.at("address") == address; });
      if (is_changed && resource.value("mode", "") == "managed" && !instance.contains("deposed")) {
        const bool is_unfinished = instance.value("status", "") == "tainted";
        const Json attributes = instance.value("attributes", Json::object());
        ids[address] = is_unfinished ? Json() : attributes.value("id", Json(""));
      }
    }
  }
  return ids;
}

std::vector<std::string> in_doubt(const Json& changes, const Json& ids, const Json& intent) {
  std::vector<std::string> doubt;
  for (const Json& change : changes) {
    const std::string address = change.at("address"), action = change.at("action");
    const bool was_begun = !intent.contains("made") || intent.at("made").contains(address);
    if ((action != "create" && action != "replace") || !was_begun) {
      continue;
    }
    if (const char* why = doubt_of(address, action, ids, intent)) {
      const std::string id = intent.value("made", Json::object()).value(address, "");
      doubt.push_back(address + (id.empty() ? why : fmt::format(" (its id is {})", id)));
    }
  }
  return doubt;
}

std::vector<std::string> actions_in_doubt(const Json& actions, const Json& intent) {
  std::vector<std::string> doubt;
  if (intent.value("action_started", true)) {
    for (const Json& action : actions) {
      doubt.push_back(action.at("address"));
    }
  }
  return doubt;
}

std::string doubt_message(const std::vector<std::string>& resources,
                          const std::vector<std::string>& actions, const std::string& program) {
  if (actions.empty()) {
    return fmt::format(
        "terraform was killed while creating {}. If a resource exists but is not in the state, you "
        "have two options. Import it ({} import ADDRESS ID), then runbook resume. Or delete it, "
        "then runbook resume --rerun STEP",
        fmt::join(resources, ", "), program);
  }
  std::string message =
      fmt::format("terraform was killed, and may have invoked {}. ", fmt::join(actions, ", "));
  if (!resources.empty()) {
    message += fmt::format(
        "It may also have created {}. If such a resource exists but is not in the state, import it "
        "({} import ADDRESS ID) or delete it. ",
        fmt::join(resources, ", "), program);
  }
  return message + "If it is safe to invoke the actions again, run: runbook resume --rerun STEP";
}

}  // namespace runbook::terraform
