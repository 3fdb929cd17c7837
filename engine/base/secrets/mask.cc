#include "engine/base/secrets/mask.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <sstream>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/secrets/credential_fields.h"

namespace runbook {
namespace {

/// The last three are base64, one for each alignment.
constexpr std::array<std::string_view, 5> kMaskForms{kRedacted, "%28redacted%29", "KHJlZGFjdGVkK",
                                                     "hyZWRhY3RlZC", "ocmVkYWN0ZWQp"};

bool has_masked_string(const Json& data) {
  if (data.is_structured()) {
    return std::any_of(data.begin(), data.end(), has_masked_string);
  }
  return data.is_string() && contains_mask(data.get_ref<const std::string&>());
}

void add_masked_fields(const Json& data, const std::string& path, std::vector<std::string>& paths) {
  if (!has_masked_string(data)) {
    return;
  }
  if (data.is_string()) {
    paths.push_back(path);
    return;
  }
  std::size_t number = 0;
  for (const auto& [key, value] : data.items()) {
    if (data.is_array()) {
      add_masked_fields(value, fmt::format("{}[{}]", path, ++number), paths);
    } else {
      add_masked_fields(value, path.empty() ? key : path + "." + key, paths);
    }
  }
}

/// Documentation in a manifest, such as the description of a CRD's field, may mention the mask.
void clear_prose(const std::string& name, Json& value) {
  if (name == "description" && value != kRedacted) {
    value = nullptr;
  }
}

/// For text that the tool may accept although our parser does not, such as YAML with unknown tags.
std::vector<std::string> masked_lines(const std::string& text) {
  std::vector<std::string> found;
  std::istringstream lines(text);
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    if (!line.starts_with('#') && contains_mask(line.substr(0, line.find(" #")))) {
      found.push_back(fmt::format("line {}", number));
    }
  }
  return found;
}

void reject_masked_fields(const std::vector<std::string>& fields, const std::string& prefix,
                          std::string_view hint) {
  constexpr std::ptrdiff_t kMostNamed = 8;
  if (fields.empty()) {
    return;
  }
  const std::ptrdiff_t named = std::min(std::ssize(fields), kMostNamed);
  std::string list = fmt::format("{}", fmt::join(fields.begin(), fields.begin() + named, ", "));
  if (named < std::ssize(fields)) {
    list += fmt::format(" and {} more", std::ssize(fields) - named);
  }
  throw Error(Code::mask_in_input,
              fmt::format("{}the text {} would be written instead of the real value of {}", prefix,
                          kRedacted, list),
              std::string(hint), Json{{"fields", fields}})
      .with_effect(EffectDone::none);
}

}  // namespace

bool contains_mask(std::string_view text) {
  return std::ranges::any_of(kMaskForms, [text](std::string_view form) {
    // Unlike find(), memmem does not stop at each occurrence of the first letter.
    return text.size() >= form.size() &&
           ::memmem(text.data(), text.size(), form.data(), form.size()) != nullptr;
  });
}

std::vector<std::string> masked_fields(const Json& data, const std::string& name) {
  std::vector<std::string> paths;
  add_masked_fields(data, name, paths);
  return paths;
}

void reject_masks(const Json& data, const std::string& name, std::string_view hint) {
  reject_masked_fields(masked_fields(data, name), "", hint);
}

void reject_masks_in_text(const std::string& text, const std::string& name, std::string_view hint,
                          void (*prepare)(Json& document)) {
  if (!contains_mask(text)) {
    return;
  }
  std::vector<std::string> fields;
  try {
    for (Json& document : parse_yaml_documents(text, name)) {
      if (prepare != nullptr) {
        prepare(document);
      }
      walk_scalars(document, clear_prose);
      add_masked_fields(document, "", fields);
    }
  } catch (const Error&) {
    fields = masked_lines(text);
  }
  reject_masked_fields(fields, name + ": ", hint);
}

}  // namespace runbook
