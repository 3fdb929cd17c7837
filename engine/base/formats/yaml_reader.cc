// The reader: yaml-cpp's events, checked here. Its own tree would accept duplicate keys, expand
// aliases without limit and forget which scalars were quoted.
#include "engine/base/formats/yaml_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <istream>
#include <map>
#include <optional>
#include <utility>

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_input.h"
#include "engine/base/formats/yaml_question_marks.h"
#include "engine/base/formats/yaml_quote.h"
#include "engine/base/formats/yaml_scalar.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/input_size.h"
#include "engine/base/parse_budget.h"
#include "engine/base/text/byte_order_mark.h"
#include "engine/base/verbatim_scalar.h"

namespace runbook {

namespace {

using yaml_input::Quotes;

constexpr std::size_t kDeepestYaml = 128;
constexpr std::size_t kMostDocuments = 100'000;
constexpr std::size_t kMostExpandedNodes = 1'000'000;
constexpr std::size_t kMostExpandedBytes = std::size_t{64} << 20;
constexpr std::string_view kCoreTag = "tag:yaml.org,2002:";

/// What an alias of a node adds to the result.
struct Size {
  std::size_t nodes = 0;
  std::size_t bytes = 0;
  Size& operator+=(const Size& other) {
    nodes += other.nodes;
    bytes += other.bytes;
    return *this;
  }
};

void charge_copy(const Size& size) {
  constexpr std::size_t kAverageNodeBytes = 96;
  ParseBudget::charge(size.nodes * kAverageNodeBytes + size.bytes);
}

struct AnchoredNode {
  Json value;
  Size size;
};

class Reader final : public YAML::EventHandler {
 public:
  /// The first `added` bytes of the text are not part of the input.
  Reader(std::string_view text, std::size_t added, std::string_view what, YamlRules rules,
         bool is_verbatim)
      : text_(text), added_(added), what_(what), rules_(rules), is_verbatim_(is_verbatim) {}

  std::vector<Json> take_documents() { return std::move(documents_); }
  std::size_t count() const { return documents_.size(); }
  /// Where the last scalar begins, unless it is a plain one.
  const std::optional<YAML::Mark>& last_quoted() const { return last_quoted_; }

  void OnDocumentStart(const YAML::Mark&) override {
    anchors_.clear();
    document_ = nullptr;
  }
  void OnDocumentEnd() override { documents_.push_back(std::move(document_)); }

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (wants_key()) {
      refuse(mark, "a key is missing or null");
    }
    add(mark, nullptr, {1, 0}, anchor);
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) {
      refuse(mark, "an alias refers to a node that contains it");
    }
    expanded_ += found->second.size;
    if (expanded_.nodes > kMostExpandedNodes || expanded_.bytes > kMostExpandedBytes) {
      refuse(mark, "aliases expand to more than a million nodes or 64 MiB");
    }
    if (!wants_key()) {
      charge_copy(found->second.size);
      add(mark, found->second.value, found->second.size, 0);
      return;
    }
    const Json& key = found->second.value;
    if (!key.is_string() && !key.is_binary()) {
      refuse(mark, "an alias used as a key must refer to a string");
    }
    set_key(mark, key.is_string() ? key.get<std::string>() : verbatim_text(key));
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& scanned) override {
    const std::string text = with_question_marks_restored(scanned);
    last_quoted_ = tag == "?" ? std::nullopt : std::optional(mark);
    if (wants_key() && tag == "?" && text == "<<") {
      open_.back().key = text;
      open_.back().is_merging = true;
      return;
    }
    if (wants_key() && tag == "?" && text.starts_with("\xC2\xA0")) {
      refuse(mark,
             "this line is indented with a non-breaking space; YAML allows only regular spaces");
    }
    if (wants_key() && tag == "?" && text.find(":\xC2\xA0") != std::string::npos) {
      refuse(mark, "found a non-breaking space after the colon; use a regular space");
    }
    Json value = scalar(mark, tag, text);
    if (wants_key()) {
      if (tag == "?") {
        check_colon_after_key(mark, text);
      }
      if (value.is_null()) {
        refuse(mark, "a key is null");
      }
      if (anchor != 0) {
        anchors_[anchor] = {text, {1, text.size()}};
      }
      set_key(mark, text);  // 8080: and true: are keys by their text, as in JSON
      return;
    }
    add(mark, std::move(value), {1, text.size()}, anchor);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    check_tag(mark, tag, "seq");
    open(mark, Json::array(), anchor);
    open_.back().is_block = style == YAML::EmitterStyle::Block;
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    check_tag(mark, tag, "map");
    open(mark, Json::object(), anchor);
    open_.back().is_block = style == YAML::EmitterStyle::Block;
  }
  void OnMapEnd() override { close(); }

  [[noreturn]] void refuse(const YAML::Mark& mark, std::string_view reason,
                           Quotes quotes = Quotes::nothing) const {
    const auto column = static_cast<std::size_t>(mark.column + 1);
    yaml_input::refuse_at(what_, static_cast<std::size_t>(mark.line + 1),
                          mark.line == 0 && column > added_ ? column - added_ : column, reason,
                          quotes);
  }

 private:
  struct Open {
    Json value;
    YAML::Mark mark;
    YAML::anchor_t anchor;
    Size size;
    std::optional<std::string> key;
    bool is_block = false;
    bool is_merging = false;            ///< `key` is a merge key
    Json merged = Json::value_t::null;  ///< the list of maps that a merge key has named
  };

  bool wants_key() const {
    return !open_.empty() && open_.back().value.is_object() && !open_.back().key;
  }

  /// yaml-cpp reads a last line such as "replicas:3" as a key without a value.
  void check_colon_after_key(const YAML::Mark& mark, const std::string& key) const {
    const auto begin = std::min(static_cast<std::size_t>(mark.pos), text_.size());
    if (!open_.back().is_block || key.empty() || !text_.substr(begin).starts_with(key)) {
      return;  // in a flow mapping, or after an anchor
    }
    const std::size_t before = text_.substr(0, begin).find_last_not_of(" \t\r\n");
    const bool is_explicit = before != std::string_view::npos && text_[before] == '?';
    const std::size_t after = text_.find_first_not_of(" \t", begin + key.size());
    if (!is_explicit && (after == std::string_view::npos || text_[after] != ':')) {
      refuse(mark, "expected \"key: value\", with a space after the colon");
    }
  }

  void set_key(const YAML::Mark& mark, const std::string& key) {
    if (rules_ != YamlRules::helm && open_.back().value.contains(key)) {
      refuse(mark, fmt::format("the key \"{}\" appears twice", key), Quotes::text);
    }
    ParseBudget::charge_key(key);
    open_.back().key = key;
    open_.back().size.bytes += key.size();
  }

  void open(const YAML::Mark& mark, Json value, YAML::anchor_t anchor) {
    if (wants_key()) {
      refuse(mark, "a list or map cannot be used as a key");
    }
    if (open_.size() == kDeepestYaml) {
      refuse(mark, fmt::format("nested deeper than {} levels", kDeepestYaml));
    }
    open_.push_back({std::move(value), mark, anchor, {1, 0}, std::nullopt});
  }

  void close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    for (const Json& map : done.merged) {
      done.value.insert(map.begin(), map.end());  // existing keys win
    }
    add(done.mark, std::move(done.value), done.size, done.anchor);
  }

  void add(const YAML::Mark& mark, Json value, Size size, YAML::anchor_t anchor) {
    ParseBudget::charge_value(value);
    if (anchor != 0) {
      charge_copy(size);
      anchors_[anchor] = {value, size};
    }
    if (open_.empty()) {
      document_ = std::move(value);
      return;
    }
    Open& parent = open_.back();
    parent.size += size;
    if (parent.value.is_array()) {
      constexpr std::size_t kIndentMarkerBytes = 48;  // yaml-cpp keeps one for each such item
      ParseBudget::charge(parent.is_block ? kIndentMarkerBytes : 0);
      ParseBudget::append(parent.value, std::move(value));
      return;
    }
    if (!parent.key) {
      refuse(mark, "a value has no key");
    }
    if (std::exchange(parent.is_merging, false)) {
      set_merged(mark, std::move(value));
    } else {
      parent.value[*parent.key] = std::move(value);
    }
    parent.key.reset();
  }

  void set_merged(const YAML::Mark& mark, Json value) {
    Json& maps = open_.back().merged;
    if (rules_ != YamlRules::helm && !maps.is_null()) {
      refuse(mark, "a map has two merge keys; write <<: [*first, *second]");
    }
    const Json earlier =
        std::exchange(maps, value.is_array() ? std::move(value) : Json::array({std::move(value)}));
    for (const Json& map : earlier) {
      maps.push_back(map);
    }
    if (!std::all_of(maps.begin(), maps.end(), [](const Json& map) { return map.is_object(); })) {
      refuse(mark, "a merge key (<<) needs a map or a list of maps");
    }
  }

  Json scalar(const YAML::Mark& mark, const std::string& tag, const std::string& text) const {
    if (tag == "!" || tag == fmt::format("{}str", kCoreTag)) {
      return text;
    }
    const auto value = resolve_plain_scalar(text);
    if (tag == "?") {
      if (!value) {
        refuse(mark, fmt::format("{} is not a number that can be recorded", text), Quotes::text);
      }
      const bool is_ambiguous = is_verbatim_ && value->is_string() && may_have_other_type(text);
      return is_ambiguous ? verbatim_scalar(text) : *value;
    }
    const bool fits =
        value && ((tag == fmt::format("{}int", kCoreTag) && value->is_number_integer()) ||
                  (tag == fmt::format("{}float", kCoreTag) && value->is_number()) ||
                  (tag == fmt::format("{}bool", kCoreTag) && value->is_boolean()) ||
                  (tag == fmt::format("{}null", kCoreTag) && value->is_null()));
    if (!fits) {
      if (rules_ != YamlRules::strict) {
        return text;
      }
      refuse(mark,
             fmt::format("the tag {} is not supported or does not match its value",
                         with_question_marks_restored(tag)),
             Quotes::text);
    }
    return *value;
  }

  void check_tag(const YAML::Mark& mark, const std::string& tag, std::string_view kind) const {
    if (rules_ == YamlRules::strict && !tag.empty() && tag != "?" && tag != "!" &&
        tag != fmt::format("{}{}", kCoreTag, kind)) {
      refuse(mark, fmt::format("the tag {} is not supported", with_question_marks_restored(tag)),
             Quotes::text);
    }
  }

  std::string_view text_;
  std::size_t added_;
  std::string_view what_;
  YamlRules rules_;
  bool is_verbatim_;
  std::vector<Json> documents_;
  Json document_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, AnchoredNode> anchors_;
  Size expanded_;
  std::optional<YAML::Mark> last_quoted_;
};

void check_last_quote(std::string_view text, const Reader& reader) {
  if (const std::optional<YAML::Mark>& mark = reader.last_quoted()) {
    const std::string_view problem = quote_problem(text, static_cast<std::size_t>(mark->pos));
    if (!problem.empty()) {
      reader.refuse(*mark, problem);
    }
  }
}

std::vector<Json> read_documents(std::string_view text, std::string_view what, YamlRules rules,
                                 bool is_verbatim) {
  check_input_size(text, what, Code::yaml_invalid);
  yaml_input::check_bytes(text, what);
  text = without_byte_order_mark(text);  // yaml-cpp does not count it
  const std::string_view marker = yaml_input::document_marker_for(text);
  std::string marked;
  if (!marker.empty()) {
    text = marked.append(marker).append(text);
  }
  Reader reader(text, marker.size(), what, rules, is_verbatim);
  try {
    yaml_input::MeteredBuffer buffer(text_for_yaml_parser(std::string(text)), std::ios::in);
    std::istream stream(&buffer);
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(reader)) {
      if (reader.count() > kMostDocuments) {
        refuse(Code::yaml_invalid, fmt::format("{}: more than {} documents", what, kMostDocuments),
               "split the text, or process it with an external program");
      }
    }
  } catch (const YAML::Exception& error) {
    check_last_quote(text, reader);
    if (error.msg == YAML::ErrorMsg::EOF_IN_SCALAR || error.msg == YAML::ErrorMsg::DOC_IN_SCALAR) {
      // An end within quotes: read up to there, as a line, it is known where they begin.
      const auto end = static_cast<std::size_t>(error.mark.pos);
      parse_yaml_documents(fmt::format("{}\n", text.substr(0, end).substr(marker.size())), what,
                           rules);
    }
    const auto line = static_cast<std::size_t>(error.mark.line + 1);
    yaml_input::check_indentation(text, what, line);
    for (const std::size_t near : {line, line - 1}) {  // it may be seen behind the end of the line
      if (const std::string_view reason = left_from_page(text, near); !reason.empty()) {
        yaml_input::refuse_at(what, near, 1, reason);
      }
    }
    const auto at = static_cast<std::size_t>(error.mark.pos);
    if (error.msg == YAML::ErrorMsg::UNKNOWN_TOKEN && at < text.size() && text[at] == '?') {
      reader.refuse(error.mark, "inside [ ] or { }, put quotes around a value that contains \"?\"");
    }
    reader.refuse(error.mark, with_question_marks_restored(error.msg), Quotes::text);
  }
  check_last_quote(text, reader);
  return reader.take_documents();
}

Json only_document(std::vector<Json> documents, std::string_view what) {
  if (documents.size() > 1) {
    refuse(Code::yaml_invalid,
           fmt::format("{}: found {} documents, but expected one", what, documents.size()),
           "use yaml.decode_all to read multiple documents");
  }
  return documents.empty() ? Json(nullptr) : std::move(documents.front());
}

}  // namespace

std::vector<Json> parse_yaml_documents(std::string_view text, std::string_view what,
                                       YamlRules rules) {
  return read_documents(text, what, rules, false);
}

std::vector<Json> parse_verbatim_yaml_documents(std::string_view text, std::string_view what) {
  return read_documents(text, what, YamlRules::strict, true);
}

Json parse_yaml(std::string_view text, std::string_view what) {
  return only_document(parse_yaml_documents(text, what), what);
}

Json parse_verbatim_yaml(std::string_view text, std::string_view what) {
  return only_document(parse_verbatim_yaml_documents(text, what), what);
}

}  // namespace runbook
