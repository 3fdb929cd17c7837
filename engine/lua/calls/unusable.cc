#include "engine/lua/calls/unusable.h"

#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

constexpr const char* kError =
    "$error";  // no key of a plain value: those that begin so are escaped

}  // namespace

Json unusable_record(const Unusable& unusable) {
  Json record = escape_keys(unusable.result);
  record[kError] = unusable.to_json();  // its detail is in stored form already
  return record;
}

void throw_unusable(const Json& result) {
  if (result.is_object() && result.contains(kError)) {
    throw Error::from_json(result.at(kError)).with_effect(EffectDone::done);
  }
}

}  // namespace runbook::lua
