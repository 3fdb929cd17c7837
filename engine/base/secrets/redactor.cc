#include "engine/base/secrets/redactor.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "engine/base/secrets/form_index.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/unescaped_text.h"
#include "engine/base/secrets/url_logins.h"

namespace runbook {

/// Finds the secrets of one redactor.
struct SecretSearch {
  std::vector<std::string> names;               ///< by id
  std::vector<std::string> masks;               ///< by id
  FormIndex logins{FormSearch::Blanks::exact};  ///< see kUrlLoginName
  FormIndex exact{FormSearch::Blanks::exact};
  FormIndex loose{FormSearch::Blanks::loose};
};

struct Redactor::Automaton {
  SecretSearch search;
};

namespace {

/// Bytes that one mask stands for.
struct Region {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t first = 0;  ///< what a match needs to be found again
  std::uint32_t id = 0;
  std::uint32_t longest = 0;  ///< the longest match in it names it
  bool written = false;       ///< its mask is in an earlier output
};

void add_region(std::vector<Region>& regions, Region region) {
  while (!regions.empty() && regions.back().end > region.begin) {
    const Region& back = regions.back();
    region.begin = std::min(region.begin, back.begin);
    region.end = std::max(region.end, back.end);
    region.first = std::min(region.first, back.first);
    region.written |= back.written;
    if (back.longest > region.longest) {
      region.longest = back.longest;
      region.id = back.id;
    }
    regions.pop_back();
  }
  regions.push_back(region);
}

struct Found {
  std::vector<Region> regions;  ///< in order, none overlaps another
  std::size_t safe;             ///< a match that is not complete yet may begin here, and is to wait
  std::size_t kept;             ///< as `safe`, with what is too little to wait
};

/// What lies open at the end of `text`; `origin` tells where a place of it is in the whole.
template <typename Origin>
void look_at_end(SecretSearch& secrets, std::string_view text, Found& found, Origin origin) {
  for (FormIndex* search : {&secrets.exact, &secrets.loose, &secrets.logins}) {
    const FormSearch::Open open = search->open(text);
    found.safe = std::min<std::size_t>(found.safe, origin(open.held));
    found.kept = std::min<std::size_t>(found.kept, origin(open.begin));
  }
}

/// Whether a search includes the logins of URLs.
enum class Logins : std::uint8_t { ignored, included };

void find_forms(SecretSearch& secrets, std::string_view text, Logins logins,
                std::vector<FormSearch::Match>& matches) {
  secrets.exact.find(text, matches);
  secrets.loose.find(text, matches);
  if (logins == Logins::included) {
    secrets.logins.find(text, matches);
  }
}

/// What is written with escapes, by its place in `text`.
void find_escaped(SecretSearch& secrets, std::string_view text, bool is_end, Logins logins,
                  std::vector<FormSearch::Match>& matches, Found& found) {
  const UnescapedText plain = unescape(text, is_end);
  const std::size_t known = matches.size();
  if (!plain.replacements.empty()) {
    find_forms(secrets, plain.text, logins, matches);
  }
  for (std::size_t i = known; i < matches.size(); ++i) {
    matches[i].end = plain.end_of(matches[i].end);
    matches[i].begin = plain.origin(matches[i].begin);
    matches[i].first = plain.origin(matches[i].first);
  }
  if (!is_end) {
    look_at_end(secrets, plain.text, found, [&plain](std::size_t at) { return plain.origin(at); });
  }
}

/// The union of all matches, so that of two secrets that overlap nothing remains. What lies in
/// `hidden` stands behind a mask that is already written.
Found find(SecretSearch& secrets, std::string_view text, const Region& hidden, bool is_end,
           Logins logins) {
  Found found{{}, text.size(), text.size()};
  std::vector<FormSearch::Match> matches;
  find_forms(secrets, text, logins, matches);
  if (!is_end) {
    look_at_end(secrets, text, found, [](std::size_t at) { return at; });
  }
  if (may_have_escapes(text)) {
    find_escaped(secrets, text, is_end, logins, matches, found);
  }
  // Of two equal matches the older secret comes last, and so gives the mask its name.
  std::ranges::sort(matches, [](const FormSearch::Match& a, const FormSearch::Match& b) {
    return a.end != b.end ? a.end < b.end : a.id > b.id;
  });
  if (hidden.end > hidden.begin) {
    found.regions.push_back(hidden);
  }
  for (const FormSearch::Match& match : matches) {
    add_region(found.regions, {match.begin, match.end, match.first, match.id, match.length, false});
  }
  return found;
}

/// What a stream has of its text.
struct Window {
  std::string_view text;
  std::size_t written;  ///< so many bytes at the front were written as they are,
  std::size_t hidden;   ///< and behind these so many stand behind a mask that is written
};

struct MaskedText {
  std::string out;
  std::size_t kept;  ///< from here on the text is to be searched again with what follows
  std::size_t written;
  std::size_t hidden;
};

MaskedText mask(SecretSearch& secrets, Window window, bool is_end) {
  const std::string_view text = window.text;
  std::size_t at = window.written + window.hidden;
  const Region hidden{window.written, at, window.written, 0, 0, true};
  const Found found = find(secrets, text, hidden, is_end, Logins::included);
  const std::size_t safe = is_end ? text.size() : std::max(found.safe, window.written);
  MaskedText result{{}, std::min(found.kept, safe), 0, 0};
  std::size_t begin = window.written;  // of the last mask
  for (const Region& region : found.regions) {
    if (region.begin >= safe && !region.written) {
      result.kept = std::min(result.kept, region.first);
      continue;
    }
    if (region.end <= at && !region.written) {
      continue;
    }
    result.out += text.substr(at, std::max(region.begin, at) - at);
    if (!region.written) {
      result.out += secrets.masks[region.id];
    }
    begin = region.begin;
    at = region.end;
  }
  if (at > safe) {
    begin = std::max(begin, result.kept);
    result.written = begin - result.kept;
    result.hidden = at - begin;
  } else {
    result.out += text.substr(at, safe - at);
    result.written = safe - result.kept;
  }
  return result;
}

}  // namespace

Redactor::Redactor() = default;
Redactor::~Redactor() = default;

void Redactor::add(std::string_view name, std::string_view value) {
  refuse_short_secret(name, value);
  if (told_) {
    told_(value);
  }
  if (!automaton_) {
    automaton_ = std::make_unique<Automaton>();
  }
  const auto id = static_cast<std::uint32_t>(automaton_->search.names.size());
  SecretSearch& search = automaton_->search;
  const bool is_login = name == kUrlLoginName;
  search.names.emplace_back(name);
  search.masks.push_back(is_login ? mask_login_text(value) : fmt::format("[secret {}]", name));
  for (const std::string& form : secret_forms(value)) {
    (is_login ? search.logins : search.exact).add(form, id);
  }
  if (!is_login) {
    for (const std::string& form : loose_secret_forms(value)) {
      search.loose.add(form, id);
    }
  }
}

bool Redactor::empty() const {
  return automaton_ == nullptr;
}

std::string Redactor::redact(std::string_view text) const {
  if (empty()) {
    return std::string(text);
  }
  return mask(automaton_->search, {text, 0, 0}, true).out;
}

std::vector<Redactor::Place> Redactor::places(std::string_view text) const {
  std::vector<Place> places;
  if (!empty()) {
    for (const Region& region : find(automaton_->search, text, {}, true, Logins::ignored).regions) {
      places.push_back({automaton_->search.names[region.id], region.begin, region.end});
    }
  }
  return places;
}

Json Redactor::redact(const Json& value) const {
  if (empty()) {
    return value;
  }
  if (value.is_string()) {
    return redact(std::string_view(value.get_ref<const std::string&>()));
  }
  Json result = value;
  if (value.is_array()) {
    for (Json& item : result) {
      item = redact(item);
    }
  } else if (value.is_object()) {
    result = Json::object();
    for (const auto& [key, item] : value.items()) {
      result[redact(std::string_view(key))] = redact(item);
    }
  }
  return result;
}

std::size_t Redactor::whole_length(std::string_view beginning) const {
  if (empty()) {
    return beginning.size();
  }
  const Found found = find(automaton_->search, beginning, {}, false, Logins::included);
  std::size_t length = found.safe;
  for (const Region& region : found.regions) {
    if (region.end > length) {
      length = std::min(length, region.begin);
    }
  }
  return length;
}

std::string Redactor::Stream::write(std::string_view chunk) {
  if (redactor_.empty()) {
    return std::string(chunk);
  }
  pending_ += chunk;
  MaskedText result = mask(redactor_.automaton_->search, {pending_, written_, hidden_}, false);
  pending_.erase(0, result.kept);
  written_ = result.written;
  hidden_ = result.hidden;
  return std::move(result.out);
}

std::string Redactor::Stream::finish() {
  if (pending_.empty()) {
    return {};
  }
  const MaskedText result = mask(redactor_.automaton_->search, {pending_, written_, hidden_}, true);
  pending_.clear();
  written_ = 0;
  hidden_ = 0;
  return result.out;
}

}  // namespace runbook
