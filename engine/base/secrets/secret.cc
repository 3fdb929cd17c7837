#include "engine/base/secrets/secret.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret_forms.h"

namespace runbook {

namespace {

constexpr std::string_view kPrefix = "rbsecret-";
constexpr std::size_t kDigits = 16;
constexpr std::size_t kPlaceholderSize = kPrefix.size() + kDigits;
constexpr const char* kReference = "$secret";

/// The first text at or after `from` that has the shape of a placeholder, or npos.
std::size_t find_placeholder(std::string_view text, std::size_t from) {
  for (auto at = text.find(kPrefix, from); at != std::string_view::npos;
       at = text.find(kPrefix, at + 1)) {
    const std::string_view digits = text.substr(at + kPrefix.size(), kDigits);
    if (digits.size() == kDigits &&
        digits.find_first_not_of("0123456789abcdef") == std::string_view::npos) {
      return at;
    }
  }
  return std::string_view::npos;
}

/// The text with what stands between placeholders passed through `change`.
std::string around_references(std::string_view text,
                              const std::function<std::string(std::string_view)>& change) {
  std::string result;
  std::size_t begin = 0;
  for (auto at = find_placeholder(text, 0); at != std::string_view::npos;
       at = find_placeholder(text, begin)) {
    result += change(text.substr(begin, at - begin));
    result += text.substr(at, kPlaceholderSize);
    begin = at + kPlaceholderSize;
  }
  return result + change(text.substr(begin));
}

/// Returns the entry with the longest key that `text` begins with; null if there is none.
template <typename Map>
const typename Map::value_type* longest_prefix(const Map& map, std::string_view text) {
  while (text.size() >= kShortestSecret) {
    auto entry = map.upper_bound(text);
    if (entry == map.begin()) {
      break;
    }
    --entry;
    if (text.starts_with(entry->first)) {
      return &*entry;
    }
    // A key that fits is no longer than the part that this one shares with the text.
    const auto shared = std::ranges::mismatch(text, entry->first).in1 - text.begin();
    text = text.substr(0, static_cast<std::size_t>(shared));
  }
  return nullptr;
}

}  // namespace

std::string redact_around_references(const Redactor& redactor, std::string_view text) {
  return around_references(text,
                           [&redactor](std::string_view part) { return redactor.redact(part); });
}

Json recordable(const SecretVault& vault, Json value) {
  return vault.to_references(vault.conceal(std::move(value)));
}

SecretVault::SecretVault(std::string run_id, Redactor& redactor)
    : run_id_(std::move(run_id)), redactor_(redactor) {}

SecretVault::~SecretVault() = default;

std::string SecretVault::add(std::string_view name, std::string_view value) {
  refuse_short_secret(name, value);
  const bool is_taken = made_.contains(name) && this->value(name) != value;
  return put(is_taken ? declared_name(name) : std::string(name), value);
}

std::string SecretVault::add_made(std::string_view name, std::string_view value) {
  Numbering& numbering = numberings_[std::string(name)];
  for (;;) {
    if (const auto known = numbering.made.find(value); known != numbering.made.end()) {
      return known->second;
    }
    const std::string next = numbering.taken == 0
                                 ? std::string(name)
                                 : fmt::format("{} ({})", name, numbering.taken + 1);
    if (!values_.contains(next)) {
      put(next, value);
      made_.insert(next);
    }
    if (made_.contains(next)) {
      numbering.made.emplace(*this->value(next), next);
    }
    ++numbering.taken;
  }
}

void SecretVault::add_stored(std::string_view name, std::string_view value) {
  if (is_protected_name(name)) {
    declare(name);
  } else {
    add_made(name, value);
  }
}

std::string SecretVault::put(const std::string& name, std::string_view value) {
  const bool is_masked = value.size() >= kShortestSecret;
  if (is_masked) {
    redactor_.add(name, value);
  }
  std::string placeholder = declare(name);
  if (const std::optional<std::string> former = this->value(name)) {
    const auto owners = owners_.find(*former);
    if (owners != owners_.end() && owners->second.erase(name) > 0 && owners->second.empty()) {
      owners_.erase(owners);
    }
  }
  values_.insert_or_assign(name, std::string(value));
  if (is_masked) {
    owners_[std::string(value)].insert(name);
  }
  if (on_added && is_masked) {
    on_added(name, value);
  }
  return placeholder;
}

std::string SecretVault::declared_name(std::string_view name) {
  return fmt::format("{} (declared)", name);
}

std::optional<std::string> SecretVault::declared(std::string_view name) const {
  std::optional<std::string> beside = value(declared_name(name));
  return beside || made_.contains(name) ? beside : value(name);
}

std::string SecretVault::declare(std::string_view name) {
  std::string text = placeholder(name);
  values_.try_emplace(std::string(name));
  if (names_.insert_or_assign(text, std::string(name)).second) {
    owners_[text].emplace(name);
    redactor_.add(name, text);  // what is shown has the secret's name, not its placeholder
  }
  return text;
}

std::string SecretVault::placeholder(std::string_view name) const {
  return std::string(kPrefix) +
         to_hex(hmac_sha256(run_id_, fmt::format("name:{}", name))).substr(0, kDigits);
}

std::optional<std::string> SecretVault::value(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::nullopt : found->second;
}

std::vector<std::pair<std::string, std::string>> SecretVault::known() const {
  std::vector<std::pair<std::string, std::string>> pairs;
  for (const auto& [name, value] : values_) {
    if (value && value->size() >= kShortestSecret) {
      pairs.emplace_back(name, *value);
    }
  }
  return pairs;
}

std::optional<std::string> SecretVault::name_of(std::string_view value) const {
  const auto owners = owners_.find(value);
  if (owners == owners_.end() || is_placeholder(value)) {
    return std::nullopt;
  }
  return *owners->second.begin();
}

// Each value and placeholder is one of the redactor's forms, so it lies inside one of its places.
std::vector<SecretVault::Occurrence> SecretVault::occurrences(
    std::string_view text, const std::vector<Redactor::Place>& places) const {
  std::vector<Occurrence> found;
  for (const Redactor::Place& place : places) {
    for (std::size_t at = place.begin; at < place.end;) {
      const auto* entry = longest_prefix(owners_, text.substr(at, place.end - at));
      if (entry == nullptr) {
        ++at;
        continue;
      }
      found.push_back({at, at + entry->first.size(), &*entry->second.begin()});
      at = found.back().end;
    }
  }
  return found;
}

std::set<std::string> SecretVault::names_in(std::string_view text) const {
  std::set<std::string> names;
  for (const Occurrence& found : occurrences(text, redactor_.places(text))) {
    if (!is_placeholder(text.substr(found.begin, found.end - found.begin))) {
      names.insert(*found.name);
    }
  }
  return names;
}

bool SecretVault::has_name_starting_with(std::string_view prefix) const {
  const auto first = values_.lower_bound(prefix);
  return first != values_.end() && first->first.starts_with(prefix);
}

bool SecretVault::is_placeholder(std::string_view text) const {
  return text.size() == kPlaceholderSize && names_.contains(text);
}

bool SecretVault::mentions(std::string_view text) const {
  for (auto at = find_placeholder(text, 0); at != std::string_view::npos;
       at = find_placeholder(text, at + 1)) {
    if (names_.contains(text.substr(at, kPlaceholderSize))) {
      return true;
    }
  }
  return false;
}

Json SecretVault::reveal(Json value) const {
  return change_strings(std::move(value), [this](std::string_view text) { return reveal(text); });
}

std::string SecretVault::reveal(std::string_view text) const {
  std::string result;
  std::size_t written = 0;
  for (auto at = find_placeholder(text, 0); at != std::string_view::npos;
       at = find_placeholder(text, written)) {
    const std::string_view placeholder = text.substr(at, kPlaceholderSize);
    const auto name = names_.find(placeholder);
    const auto secret = name == names_.end() ? std::nullopt : value(name->second);
    if (!secret) {
      refuse(Code::secret_missing,
             name == names_.end()
                 ? fmt::format("the placeholder {} does not belong to any secret of this run",
                               placeholder)
                 : fmt::format("the secret {} has no value", name->second));
    }
    result += text.substr(written, at - written);
    result += *secret;
    written = at + kPlaceholderSize;
  }
  result += text.substr(written);
  return result;
}

Json SecretVault::conceal(Json value) const {
  if (values_.empty()) {
    return value;
  }
  return change_strings(std::move(value), [this](std::string_view text) { return conceal(text); });
}

std::string SecretVault::conceal(std::string_view text) const {
  if (values_.empty()) {
    return std::string(text);
  }
  const std::vector<Redactor::Place> places = redactor_.places(text);
  if (places.empty()) {
    return std::string(text);
  }
  std::string concealed;
  std::size_t written = 0;
  for (const Occurrence& found : occurrences(text, places)) {
    concealed += text.substr(written, found.begin - written);
    concealed += placeholder(*found.name);
    written = found.end;
  }
  concealed += text.substr(written);
  return around_references(concealed,
                           [this](std::string_view part) { return conceal_forms(part); });
}

// Other encodings of a value, and parts of one.
std::string SecretVault::conceal_forms(std::string_view text) const {
  std::string result;
  std::size_t written = 0;
  for (const Redactor::Place& place : redactor_.places(text)) {
    const std::string found(text.substr(place.begin, place.end - place.begin));
    result += text.substr(written, place.begin - written);
    result += !keep_found || found.size() < kShortestSecret ? fmt::format("[secret {}]", place.name)
                                                            : keep_found(place.name, found);
    written = place.end;
  }
  result += text.substr(written);
  return result;
}

Json SecretVault::to_references(Json value) const {
  if (names_.empty()) {
    return value;
  }
  if (value.is_string()) {
    const auto name = names_.find(value.get_ref<const std::string&>());
    return name == names_.end() ? value : Json{{kReference, name->second}};
  }
  if (value.is_structured()) {
    for (Json& item : value) {
      item = to_references(std::move(item));
    }
  }
  return value;
}

Json SecretVault::from_references(Json value) const {
  if (value.is_object() && value.size() == 1 && value.begin().key() == kReference &&
      value.begin()->is_string()) {
    return placeholder(value.begin()->get_ref<const std::string&>());
  }
  if (value.is_structured()) {
    for (Json& item : value) {
      item = from_references(std::move(item));
    }
  }
  return value;
}

std::string SecretVault::fingerprint(std::string_view value) const {
  // The journal holds this, and the run id with it: repetition makes guessing weak values slow.
  constexpr int kRounds = 2000;  // half a millisecond
  return to_hex(hmac_sha256(run_id_, fmt::format("value:{}", value), kRounds)).substr(0, kDigits);
}

}  // namespace runbook
