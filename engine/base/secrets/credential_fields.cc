#include "engine/base/secrets/credential_fields.h"

#include <iterator>
#include <utility>
#include <vector>

#include "engine/base/secrets/credential_masker.h"

namespace runbook {
namespace {

DataField data_field_at(const Json& parent, const Json::const_iterator& item) {
  DataField field{.parent = parent, .key = {}, .name = {}, .value = *item};
  if (parent.is_object()) {
    field.key = item.key();
    const std::string& variable = string_field(parent, "name");
    const bool is_variable = !variable.empty() && (field.key == "value" || field.key == "default");
    field.name = is_variable ? variable : field.key;
  } else if (item != parent.begin() && item->is_string() && std::prev(item)->is_string()) {
    const auto& flag = std::prev(item)->get_ref<const std::string&>();
    if (is_credential_argument(flag, item->get_ref<const std::string&>())) {
      field.name = flag;
    }
  }
  return field;
}

struct FieldWalker {
  const FieldTest& matches;
  const FieldVisitor& on_match;
  const FieldVisitor& on_other;

  void walk(const std::string& name, Json& data) const {
    if (!data.is_structured()) {
      if (on_other) {
        on_other(name, data);
      }
      return;
    }
    std::vector<std::pair<std::string, bool>> tested;
    for (auto item = data.cbegin(); item != data.cend(); ++item) {
      const DataField field = data_field_at(data, item);
      tested.emplace_back(field.name.empty() ? name : field.name, matches(field));
    }
    auto item = data.begin();
    for (const auto& [item_name, is_match] : tested) {
      if (is_match) {
        on_match(item_name, *item);
      } else {
        walk(item_name, *item);
      }
      ++item;
    }
  }
};

}  // namespace

void walk_fields(Json& data, const FieldTest& matches, const FieldVisitor& on_match,
                 const FieldVisitor& on_other) {
  FieldWalker{matches, on_match, on_other}.walk("", data);
}

void walk_scalars(Json& data, const FieldVisitor& visit) {
  const FieldTest never = [](const DataField& /*field*/) { return false; };
  walk_fields(data, never, {}, visit);
}

bool is_reference_field(const DataField& field) {
  if (field.key != "key") {
    return field.key.ends_with("Name");
  }
  const Json& parent = field.parent;
  return parent.contains("name") || parent.contains("operator") || parent.contains("effect") ||
         parent.contains("path");
}

}  // namespace runbook
