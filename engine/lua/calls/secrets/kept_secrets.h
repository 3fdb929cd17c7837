#pragma once
// Which parts of a call's result are secrets, and what they are called: its option `keep`.

#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook::lua {

struct KeptSecret {
  std::string name;
  std::string value;
};

/// Throws Error(option_invalid) if `keep` is neither a name nor consists of JSON pointers.
void check_keep(const Json& keep);
/// Returns the part of the value that the pointer finds; nullptr if there is none.
const Json* part_at(const Json& value, const std::string& pointer);
/// Returns the secrets that `keep` names in a result. `keep` is a name for all of stdout, or of the
/// body; or { name = "/json/pointer" } into the result's `value`, or into the result if that has
/// none. In a pointer `*` means every element, and `-` the last of a list; a `*` in the name
/// becomes the element's key, or its position from 1. Throws Error(secret_missing) if a pointer
/// finds no text; if `*` finds nothing there is nothing to keep. All of stdout lacks the newlines
/// at its end, and may be empty. REQUIRES: check_keep(), and that `keep` is no list.
std::vector<KeptSecret> kept_secrets(const Json& keep, const Json& result);

}  // namespace runbook::lua
