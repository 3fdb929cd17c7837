#pragma once
// The shapes in which a secret may turn up in what a program prints.

#include <set>
#include <string>
#include <string_view>

namespace runbook {

/// The fewest bytes that can be masked without masking half of every log.
constexpr std::size_t kShortestSecret = 6;
/// Throws Error(secret_too_short), which has the name, if the value has fewer bytes than that.
void refuse_short_secret(std::string_view name, std::string_view value);

/// Returns all forms of a value: as it is, its lines, base64 (at three offsets, of both alphabets,
/// wrapped), percent encodings, escapes of JSON, YAML, HCL, unit files and shells, and hex.
/// REQUIRES: at least kShortestSecret bytes.
std::set<std::string> secret_forms(std::string_view value);

/// What tools put between the bytes of a key that they print.
constexpr std::string_view kBetweenBytes = " \t\r\n:";

/// Returns the forms that tools print over several lines, or with kBetweenBytes in them: hex,
/// base64, and a long value itself, without what stands between. REQUIRES: as secret_forms().
std::set<std::string> loose_secret_forms(std::string_view value);

}  // namespace runbook
