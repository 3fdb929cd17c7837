// kainjow's parser, and a renderer over JSON that knows what is missing.

#include "modules/template/mustache.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>
#include <vector>

#include <kainjow/mustache.hpp>

#include "engine/base/error.h"
#include "engine/base/input_size.h"
#include "engine/base/text/utf8.h"

namespace runbook::templates {

namespace {

namespace km = kainjow::mustache;
using Component = km::component<std::string>;
using Tag = km::tag_type;

constexpr std::size_t kDeepestPartial = 32;
constexpr int kDeepestSection = 100;

class Source {
 public:
  Source(const std::string& text, std::string name) : text_(text), name_(std::move(name)) {}

  [[noreturn]] void refuse(std::size_t offset, std::string_view reason,
                           std::string hint = {}) const {
    const std::string_view before = std::string_view(text_).substr(0, offset);
    const auto newline = before.rfind('\n');
    const auto line = std::ranges::count(before, '\n') + 1;
    const auto column =
        newline == std::string_view::npos ? before.size() + 1 : before.size() - newline;
    runbook::refuse(Code::template_invalid,
                    fmt::format("{}:{}:{}: {}", name_, line, column, reason), std::move(hint),
                    {{"line", line}, {"column", column}});
  }

  /// Returns the start of the line up to `offset`, if it has only spaces and tabs.
  std::optional<std::string> indentation_at(std::size_t offset) const {
    const std::size_t begin = std::string_view(text_).substr(0, offset).find_last_not_of(" \t") + 1;
    if (begin > 0 && text_[begin - 1] != '\n') {
      return std::nullopt;
    }
    return text_.substr(begin, offset - begin);
  }

  /// The tree of tags.
  Component parse() const {
    check_input_size(text_, name_, Code::template_invalid);
    check_nesting();
    km::context<std::string> none;
    km::context_internal<std::string> state(none);
    Component root;
    std::string problem;
    km::parser<std::string>(text_, state, root, problem);
    if (!problem.empty()) {
      // "Unclosed section "x" at 12"
      const auto at = problem.rfind(" at ");
      std::size_t offset = 0;
      std::from_chars(problem.data() + at + 4, problem.data() + problem.size(), offset);
      refuse(offset, problem.substr(0, at));
    }
    return root;
  }

 private:
  /// The parser copies the text of each section, so deep nesting takes quadratic memory.
  void check_nesting() const {
    std::string open = "{{";
    std::string close = "}}";
    int depth = 0;
    for (std::size_t at = text_.find(open); at != std::string::npos;) {
      const std::size_t begin = at + open.size();
      const std::size_t end = text_.find(close, begin);
      if (end == std::string::npos) {
        return;  // the parser reports it
      }
      const std::string_view tag = trimmed(std::string_view(text_).substr(begin, end - begin));
      const std::size_t next = end + close.size();
      if (tag.starts_with('#') || tag.starts_with('^')) {
        ++depth;
      } else if (tag.starts_with('/')) {
        --depth;
      } else if (tag.size() > 2 && tag.starts_with('=')) {
        std::istringstream(std::string(tag.substr(1, tag.size() - 2))) >> open >> close;
      }
      if (depth > kDeepestSection) {
        refuse(at, fmt::format("sections are nested deeper than {} levels", kDeepestSection));
      }
      at = text_.find(open, next);
    }
  }

  const std::string& text_;
  std::string name_;
};

/// The line of a partial tag that has only whitespace around it.
struct StandaloneLine {
  std::string indentation;
  std::string newline;   ///< empty at the end of the text
  std::size_t last = 0;  ///< the index of the line's last component
};

std::optional<StandaloneLine> standalone_line(const Source& source, const Component& parent,
                                              std::size_t index) {
  const std::vector<Component>& parts = parent.children;
  if (parts[index].tag.type != Tag::partial) {
    return std::nullopt;
  }
  std::size_t next = index + 1;
  while (next < parts.size() && parts[next].is_non_newline_whitespace()) {
    ++next;
  }
  const bool ends_line =
      next < parts.size() ? parts[next].is_newline() : !parent.tag.is_section_begin();
  const std::optional<std::string> indentation = source.indentation_at(parts[index].position);
  if (!ends_line || !indentation) {
    return std::nullopt;
  }
  if (next == parts.size()) {
    return StandaloneLine{*indentation, "", next - 1};
  }
  return StandaloneLine{*indentation, parts[next].text, next};
}

/// Returns the text with `indentation` before each line but the first. Empty lines stay empty.
std::string indented(std::string_view text, std::string_view indentation) {
  std::string result;
  for (const char c : text) {
    if (result.ends_with('\n') && c != '\n' && c != '\r') {
      result += indentation;
    }
    result += c;
  }
  return result;
}

std::string escaped_html(const std::string& text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

/// Lua cannot tell an empty list from an empty table, so both are nothing to a section.
bool is_nothing(const Json* value) {
  return value == nullptr || value->is_null() || *value == false ||
         (value->is_structured() && value->empty()) || (value->is_string() && *value == "");
}

class Renderer {
 public:
  Renderer(const Json& values, const MustacheOptions& options) : options_(options) {
    scopes_.push_back(&values);
  }

  void render_root(const Source& source, const Component& root) {
    render_children(source, root);
    end_line("");
  }
  std::string take() { return std::move(out_); }

 private:
  void render_children(const Source& source, const Component& parent) {
    for (std::size_t index = 0; index < parent.children.size(); ++index) {
      const Component& child = parent.children[index];
      const std::optional<StandaloneLine> line = standalone_line(source, parent, index);
      if (line) {
        standalone_partial(source, child, *line);
        index = line->last;
      } else {
        render(source, child);
      }
      check_size(source, child);
    }
  }

  void check_size(const Source& source, const Component& part) const {
    if (out_.size() + line_.size() > kLargestInput) {
      source.refuse(part.position,
                    fmt::format("the result is larger than {} MiB", kLargestInput >> 20),
                    "split the template and render the parts separately");
    }
  }

  void render(const Source& source, const Component& part) {
    if (part.is_newline()) {
      end_line(part.text);
      return;
    }
    switch (part.tag.type) {
      case Tag::text:
        line_ += part.text;
        break;
      case Tag::variable:
      case Tag::unescaped_variable:
        line_has_value_ = true;
        line_ += variable(source, part);
        break;
      case Tag::section_begin:
      case Tag::section_begin_inverted:
        section(source, part);
        break;
      case Tag::partial:
        partial(source, part);
        break;
      case Tag::section_end:
      case Tag::comment:
      case Tag::set_delimiter:
        line_has_tag_ = true;
        break;
    }
  }

  /// A line of nothing but section tags, comments and space is not part of the result.
  void end_line(const std::string& newline) {
    const bool blank = line_.find_first_not_of(" \t") == std::string::npos;
    if (!(line_has_tag_ && !line_has_value_ && blank)) {
      out_ += line_ + newline;
    }
    line_.clear();
    line_has_tag_ = false;
    line_has_value_ = false;
  }

  void section(const Source& source, const Component& part) {
    const Json* value = find(part.tag.name);
    const bool inverted = part.tag.type == Tag::section_begin_inverted;
    line_has_tag_ = true;
    if (inverted && is_nothing(value)) {
      render_children(source, part);
    } else if (!inverted && !is_nothing(value) && value->is_array()) {
      for (const Json& item : *value) {
        inside(source, part, item);
      }
    } else if (!inverted && !is_nothing(value)) {
      inside(source, part, *value);
    }
    line_has_tag_ = true;  // for the line of its end
  }

  void inside(const Source& source, const Component& part, const Json& scope) {
    line_has_tag_ = true;
    scopes_.push_back(&scope);
    render_children(source, part);
    scopes_.pop_back();
  }

  const std::string& partial_text(const Source& source, const Component& part) const {
    const std::string& name = part.tag.name;
    if (!options_.partials.is_object() || !options_.partials.contains(name) ||
        !options_.partials[name].is_string()) {
      source.refuse(part.position, fmt::format("there is no partial \"{}\"", name),
                    "pass it with partials = { name = \"text\" }");
    }
    if (open_partials_.size() == kDeepestPartial) {
      if (std::ranges::find(open_partials_, name) != open_partials_.end()) {
        source.refuse(part.position, fmt::format("the partial \"{}\" includes itself", name));
      }
      source.refuse(part.position,
                    fmt::format("partials are nested deeper than {} levels", kDeepestPartial),
                    "render the inner partials first, and pass the result as a value");
    }
    return options_.partials[name].get_ref<const std::string&>();
  }

  void partial(const Source& source, const Component& part) {
    const bool starts_line = line_.find_first_not_of(" \t") == std::string::npos;
    line_has_value_ = true;
    render_partial(part.tag.name, indented(partial_text(source, part), starts_line ? line_ : ""));
  }

  /// The partial replaces the tag's line. Unlike in Mustache, the line's newline stays if the
  /// result would otherwise be joined with the next line.
  void standalone_partial(const Source& source, const Component& part, const StandaloneLine& line) {
    line_.resize(line_.size() - line.indentation.size());
    render_partial(part.tag.name,
                   indented("\n" + partial_text(source, part), line.indentation).substr(1));
    end_line("");
    if (!out_.empty() && !out_.ends_with('\n')) {
      out_ += line.newline;
    }
  }

  void render_partial(const std::string& name, const std::string& text) {
    open_partials_.push_back(name);
    const Source inner(text, name);
    render_children(inner, inner.parse());
    open_partials_.pop_back();
  }

  std::string variable(const Source& source, const Component& part) const {
    const std::string& name = part.tag.name;
    const Json* value = find(name);
    if (value == nullptr || value->is_null()) {
      if (options_.missing_empty) {
        return {};
      }
      source.refuse(part.position, fmt::format("\"{}\" has no value", name),
                    "add it to values, or set missing = \"empty\"");
    }
    if (value->is_structured()) {
      source.refuse(part.position, fmt::format("\"{}\" is a table, not a string", name),
                    "iterate over it with a section: {{#" + name + "}} … {{/" + name + "}}");
    }
    const std::string text = value->is_string() ? value->get<std::string>() : value->dump();
    return options_.html && part.tag.type == Tag::variable ? escaped_html(text) : text;
  }

  /// "a.b" is looked up from the innermost scope that has an "a".
  const Json* find(const std::string& name) const {
    if (name == ".") {
      return scopes_.back();
    }
    const auto dot = name.find('.');
    const std::string first = name.substr(0, dot);
    for (auto scope = scopes_.rbegin(); scope != scopes_.rend(); ++scope) {
      if ((*scope)->is_object() && (*scope)->contains(first)) {
        const Json& value = (**scope)[first];
        return dot == std::string::npos ? &value : member(value, name.substr(dot + 1));
      }
    }
    return nullptr;
  }

  static const Json* member(const Json& value, const std::string& path) {
    const auto dot = path.find('.');
    const std::string first = path.substr(0, dot);
    if (!value.is_object() || !value.contains(first)) {
      return nullptr;
    }
    return dot == std::string::npos ? &value[first] : member(value[first], path.substr(dot + 1));
  }

  const MustacheOptions& options_;
  std::vector<const Json*> scopes_;
  std::string out_;
  std::string line_;
  bool line_has_tag_ = false;
  bool line_has_value_ = false;
  std::vector<std::string> open_partials_;
};

}  // namespace

std::string render_mustache(const std::string& text, const std::string& name, const Json& values,
                            const MustacheOptions& options) {
  const Source source(text, name);
  Renderer renderer(values, options);
  renderer.render_root(source, source.parse());
  return renderer.take();
}

}  // namespace runbook::templates
