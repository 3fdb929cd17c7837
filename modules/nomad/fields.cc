#include "modules/nomad/fields.h"

namespace runbook::nomad {

const Json& field(const Json& object, const char* name) {
  static const Json kNone;
  const auto found = object.find(name);  // the end, of what is no object
  return found == object.end() ? kNone : *found;
}

std::int64_t number_in(const Json& object, const char* name) {
  const Json& value = field(object, name);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

bool flag_in(const Json& object, const char* name) {
  return field(object, name) == true;
}

}  // namespace runbook::nomad
