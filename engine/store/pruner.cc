#include "engine/store/pruner.h"

#include "engine/base/json.h"

namespace runbook {

std::string once_for_origin(std::string_view created_payload) {
  const Json created = Json::parse(created_payload, nullptr, false);
  Json origin = Json::object();
  for (const char* field : {"root", "profile", "item_limit", "mocked"}) {
    if (created.contains(field)) {
      origin[field] = created.at(field);
    }
  }
  return dump_json(origin);
}

}  // namespace runbook
