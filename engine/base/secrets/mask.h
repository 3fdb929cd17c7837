#pragma once
// The mask that modules put in place of a credential in their results, and the check that keeps it
// from being written back.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

inline constexpr std::string_view kRedacted = "(redacted)";
/// The engine adds this switch to a call's options if the masks in them cannot stand for a
/// credential. The call then does not reject them.
inline constexpr const char* kLiteralMasks = "literal_masks";

/// Returns whether the text contains the mask, also in base64 or percent encoding.
bool contains_mask(std::string_view text);

/// Returns the paths of the strings that contain the mask, such as "values.users[1].password".
/// `name` is the path of `data` itself.
std::vector<std::string> masked_fields(const Json& data, const std::string& name);

/// Throws Error(mask_in_input) with this hint if there are any masked_fields().
void reject_masks(const Json& data, const std::string& name, std::string_view hint);

/// Does the same for YAML or JSON text, but ignores comments and `description` fields.
/// `prepare`, if given, can remove fields from each document first.
void reject_masks_in_text(const std::string& text, const std::string& name, std::string_view hint,
                          void (*prepare)(Json& document) = nullptr);

}  // namespace runbook
