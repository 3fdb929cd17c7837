#include "engine/base/formats/text_edit.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <sstream>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/formats/source_tree.h"
#include "engine/base/formats/value_path.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/formats/yaml_writer.h"
#include "engine/base/text/byte_order_mark.h"

namespace runbook {
namespace {

struct TextSplice {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::string text;
  std::string indent{};  ///< of each line that `text` starts
};

std::string apply_splice(std::string_view text, const TextSplice& splice) {
  const bool has_crlf = text.substr(source_line_end(text, 0)).starts_with("\r\n");
  const std::string line_break = (has_crlf ? "\r\n" : "\n") + splice.indent;
  std::string result(text.substr(0, splice.begin));
  for (const char c : splice.text) {
    if (c == '\n') {
      result += line_break;
    } else {
      result += c;
    }
  }
  return result.append(text.substr(splice.end));
}

/// Removes a byte order mark from the text, and returns it.
std::string take_order_mark(std::string_view& text) {
  std::string mark(text.substr(0, text.size() - without_byte_order_mark(text).size()));
  text.remove_prefix(mark.size());
  return mark;
}

std::string_view line_before_entry(std::string_view text, const SourceNode& node) {
  const std::string_view before = text.substr(0, node.entry);
  return before.substr(before.rfind('\n') + 1);
}

/// Returns the indentation of an entry that starts its line, and otherwise an empty string.
std::string own_line_indent(std::string_view text, const SourceNode& node) {
  const std::string_view before = line_before_entry(text, node);
  return std::string(before.find_first_not_of(" \t") == std::string_view::npos ? before : "");
}

std::string_view rest_of_source_line(std::string_view text, std::size_t at) {
  return text.substr(at, source_line_end(text, at) - at);
}

TextSplice append_in_brackets(std::string_view text, const SourceNode& parent,
                              const std::string& entry) {
  if (parent.children.empty()) {
    return {parent.begin + 1, parent.begin + 1, entry};
  }
  const SourceNode& last = parent.children.back();
  const std::string indent = own_line_indent(text, last);
  const std::string rest(rest_of_source_line(text, last.end));
  const std::size_t next = rest.find_first_not_of(" \t,");
  if (!indent.empty() && next != std::string::npos && rest[next] == '#') {
    const bool has_comma = rest.find(',') < next;
    return {last.end, last.end + rest.size(),
            has_comma ? rest + "\n" + entry + "," : "," + rest + "\n" + entry, indent};
  }
  return {last.end, last.end, (indent.empty() ? ", " : ",\n") + entry, indent};
}

// --- YAML ----------------------------------------------------------------------------------------

std::string yaml_block_text(const Json& value) {
  std::string text = dump_yaml(value);
  text.pop_back();
  return text;
}

std::string yaml_flow_text(const Json& value) {
  if (!value.is_structured()) {
    return yaml_block_text(value);
  }
  std::string entries;
  for (const auto& [key, item] : value.items()) {
    entries += entries.empty() ? "" : ", ";
    entries += (value.is_object() ? yaml_block_text(key) + ": " : "") + yaml_flow_text(item);
  }
  return value.is_object() ? "{" + entries + "}" : "[" + entries + "]";
}

/// Uses the quotes of the old value for a string that needs no escapes.
std::string yaml_text_like(std::string_view old, const Json& value) {
  std::string text = yaml_flow_text(value);
  const bool was_quoted = old.starts_with('"') || old.starts_with('\'');
  if (was_quoted && value.is_string() && text.find_first_of("\\'") == std::string::npos) {
    return old.front() + value.get<std::string>() + old.front();
  }
  return text;
}

TextSplice append_yaml_entry(std::string_view text, const EditPlace& place) {
  const SourceNode& parent = *place.parent;
  Json entry;
  (parent.kind == SourceNode::Kind::map ? entry[place.key] : entry[0]) = place.value;
  if (parent.is_flow) {
    const std::string bracketed = yaml_flow_text(entry);
    return append_in_brackets(text, parent, bracketed.substr(1, bracketed.size() - 2));
  }
  const std::size_t end = source_line_end(text, parent.end);
  const std::size_t column = line_before_entry(text, parent.children.front()).size();
  return {end, end, "\n" + yaml_block_text(entry), std::string(column, ' ')};
}

bool is_block_scalar(std::string_view text, const SourceNode& node) {
  return node.kind == SourceNode::Kind::scalar && node.begin < node.end &&
         (text[node.begin] == '|' || text[node.begin] == '>');
}

bool is_block_collection(const SourceNode& node) {
  return node.is_collection() && !node.is_flow;
}

/// Returns the line's comment, with the spaces before it. REQUIRES: no scalar follows `at`.
std::string yaml_comment_after(std::string_view text, std::size_t at) {
  const std::string_view line = rest_of_source_line(text, at);
  const std::size_t space = std::min(line.find(" #"), line.find("\t#"));
  return std::string(
      space == std::string_view::npos ? "" : line.substr(line.find_last_not_of(" \t", space) + 1));
}

/// Returns the comments on the entry itself. Those inside a collection describe its old entries.
std::string yaml_entry_comment(std::string_view text, const SourceNode& node) {
  std::string comment = yaml_comment_after(text.substr(0, node.begin), node.slot);
  if (!is_block_collection(node)) {
    comment += yaml_comment_after(text, is_block_scalar(text, node) ? node.begin : node.end);
  }
  return comment;
}

/// Returns the edit that keeps the style of a block scalar, if the new value allows it.
std::optional<TextSplice> replace_block_scalar(std::string_view text, const EditPlace& place) {
  if (place.node == nullptr || !is_block_scalar(text, *place.node) || !place.node->tag.empty() ||
      !place.value.is_string() || !fits_block_scalar(place.value.get<std::string>())) {
    return std::nullopt;
  }
  const SourceNode& node = *place.node;
  const auto& value = place.value.get_ref<const std::string&>();
  const auto first_indent = [](std::string_view lines) {
    lines = lines.substr(0, lines.find_first_not_of(" \r\n"));
    return lines.size() - (lines.rfind('\n') + 1);
  };
  const std::size_t outer = line_before_entry(text, node).size();
  const std::size_t written = first_indent(text.substr(source_line_end(text, node.begin)));
  const std::size_t content = first_indent(node.scalar);
  const std::size_t step = written > outer + content ? written - content - outer : 2;

  const bool is_one_line = value.find('\n') >= value.size() - 1;  // so folding changes nothing
  std::string block(1, is_one_line ? text[node.begin] : '|');
  if (const char first = value[value.find_first_not_of('\n')]; first == ' ' || first == '\t') {
    block += std::to_string(step);
  }
  if (!value.ends_with('\n')) {
    block += '-';
  } else if (value.ends_with("\n\n")) {
    block += '+';
  }
  block += yaml_comment_after(text, node.begin);
  std::istringstream lines(value);
  for (std::string line; std::getline(lines, line);) {
    block.append("\n").append(line.empty() ? 0 : outer + step, ' ').append(line);
  }
  return TextSplice{node.begin, node.end, node.end == text.size() ? block + "\n" : block};
}

TextSplice replace_yaml_value(std::string_view text, const EditPlace& place) {
  const SourceNode& node = *place.node;
  const bool becomes_block = !node.is_flow && !place.parent->is_flow &&
                             place.value.is_structured() && !place.value.empty();
  if (!becomes_block && !is_block_collection(node) && node.tag.empty() && node.begin < node.end) {
    const std::string header_comment =
        is_block_scalar(text, node) ? yaml_comment_after(text, node.begin) : "";
    return {node.begin, node.end,
            yaml_text_like(text.substr(node.begin), place.value) + header_comment};
  }
  const std::string anchor = node.anchor.empty() ? "" : " &" + node.anchor;
  if (place.parent->is_flow) {
    return {node.slot, node.end, anchor + " " + yaml_flow_text(place.value)};
  }
  const std::string comment = yaml_entry_comment(text, node);
  const std::size_t end = node.end + yaml_comment_after(text, node.end).size();
  if (!becomes_block) {
    return {node.slot, end, anchor + " " + yaml_flow_text(place.value) + comment};
  }
  const std::string head = anchor + comment;
  const bool follows_dash = place.parent->kind == SourceNode::Kind::list && head.empty();
  return {node.slot, end, head + (follows_dash ? " " : "\n") + yaml_block_text(place.value),
          std::string(line_before_entry(text, node).size() + 2, ' ')};
}

/// An application's tag may be right for the new value (!override), or wrong (!vault).
void check_replaced_tag(const EditPlace& place, const Json& path) {
  const std::string tag = place.node == nullptr ? "" : place.node->tag;
  if (!tag.empty() && !tag.starts_with("tag:yaml.org,2002:")) {
    refuse(Code::yaml_invalid,
           fmt::format("cannot set {}: the old value has the tag {}", dump_json(path), tag),
           "remove the tag from the text, or set an entry inside the tagged map or list");
  }
}

TextSplice yaml_splice(std::string_view text, const EditPlace& place) {
  if (place.node == nullptr) {
    return append_yaml_entry(text, place);
  }
  if (place.parent != nullptr) {
    return replace_yaml_value(text, place);
  }
  const SourceNode& empty_root = *place.node;
  const bool starts_line = empty_root.begin == 0 || text[empty_root.begin - 1] == '\n';
  return {empty_root.begin, empty_root.end, (starts_line ? "" : "\n") + dump_yaml(place.value)};
}

bool is_same_source(const SourceNode& one, const SourceNode& other) {
  return one.kind == other.kind && one.key == other.key && one.scalar == other.scalar &&
         one.anchor == other.anchor && one.tag == other.tag &&
         std::ranges::equal(one.children, other.children, is_same_source);
}

void erase_source_node(std::vector<SourceNode>& nodes, std::span<const std::size_t> trail) {
  if (trail.front() >= nodes.size()) {
    return;
  }
  if (trail.size() == 1) {
    nodes.erase(nodes.begin() + static_cast<std::ptrdiff_t>(trail.front()));
  } else {
    erase_source_node(nodes[trail.front()].children, trail.subspan(1));
  }
}

/// Returns why `edited` is not the old documents with only this value changed; empty if it is.
std::string yaml_edit_problem(std::vector<SourceNode> before, const std::string& edited,
                              std::size_t document, const EditPlace& place) {
  std::vector<Json> decoded;
  try {
    decoded = parse_yaml_documents(edited, "the result", YamlRules::any_tag);
  } catch (const Error& error) {
    if (error.code == Code::out_of_memory) {
      throw;
    }
    return error.message;
  }
  std::vector<SourceNode> after = yaml_source_trees(edited);
  std::vector<std::size_t> trail = place.trail;
  trail.insert(trail.begin(), document);
  erase_source_node(before, trail);
  erase_source_node(after, trail);
  const bool has_value = document < decoded.size() && decoded[document].contains(place.pointer) &&
                         decoded[document].at(place.pointer) == place.value;
  const bool is_exact = has_value && std::ranges::equal(before, after, is_same_source);
  return is_exact ? "" : "the edit would change other values";
}

/// Without a number, empty documents do not count, such as the one after a final "---".
std::size_t yaml_document_index(std::optional<std::int64_t> document,
                                const std::vector<Json>& documents) {
  const auto has_content = [](const Json& one) { return !one.is_null(); };
  if (!document && std::ranges::count_if(documents, has_content) == 1) {
    return static_cast<std::size_t>(std::ranges::find_if(documents, has_content) -
                                    documents.begin());
  }
  const std::size_t count = documents.size();
  const std::int64_t number = document.value_or(count == 1 ? 1 : 0);
  if (number < 1 || std::cmp_greater(number, count)) {
    refuse(Code::option_invalid,
           fmt::format("option \"document\" must select a YAML document from 1 to {}", count),
           "yaml.set(text, path, value, { document = 1 })");
  }
  return static_cast<std::size_t>(number - 1);
}

// --- JSON ----------------------------------------------------------------------------------------

/// Writes a collection on several lines if `neighbour` has a line of its own.
std::string json_text_like(std::string_view text, const SourceNode& root,
                           const SourceNode& neighbour, const Json& value) {
  std::string line = dump_json(value);
  if (root.children.empty() || own_line_indent(text, neighbour).empty()) {
    return line;
  }
  const std::string unit = own_line_indent(text, root.children.front());
  return unit.empty() ? line : value.dump(static_cast<int>(unit.size()), unit.front());
}

TextSplice json_splice(std::string_view text, const SourceNode& root, const EditPlace& place) {
  if (place.node != nullptr) {
    return {place.node->begin, place.node->end,
            json_text_like(text, root, *place.node, place.value),
            own_line_indent(text, *place.node)};
  }
  const SourceNode& parent = *place.parent;
  const std::string key = parent.kind == SourceNode::Kind::map ? dump_json(place.key) + ": " : "";
  const std::string value = parent.children.empty()
                                ? dump_json(place.value)
                                : json_text_like(text, root, parent.children.back(), place.value);
  return append_in_brackets(text, parent, key + value);
}

}  // namespace

std::string set_in_yaml(std::string_view text, const Json& path, const Json& value,
                        std::optional<std::int64_t> document) {
  std::vector<Json> decoded = parse_yaml_documents(text, "text", YamlRules::any_tag);
  const std::string mark = take_order_mark(text);
  std::vector<SourceNode> trees = yaml_source_trees(text);
  if (trees.empty()) {
    decoded.emplace_back();
    trees.push_back({.begin = text.size(), .end = text.size()});
  }
  const std::size_t index = yaml_document_index(document, decoded);
  const EditPlace place = find_edit_place(trees.at(index), decoded.at(index), path, value);
  check_replaced_tag(place, path);
  // Unlike a quoted string, a block can absorb the blank lines and comments that follow it.
  if (const auto block = replace_block_scalar(text, place)) {
    const std::string with_block = apply_splice(text, *block);
    if (yaml_edit_problem(trees, with_block, index, place).empty()) {
      return mark + with_block;
    }
  }
  const std::string edited = apply_splice(text, yaml_splice(text, place));
  if (const std::string problem = yaml_edit_problem(trees, edited, index, place);
      !problem.empty()) {
    refuse(Code::yaml_invalid, fmt::format("cannot set {}: {}", dump_json(path), problem),
           "check that the old value has no anchor that is used elsewhere, and that the text ends "
           "with a newline; or use yaml.decode and yaml.encode");
  }
  return mark + edited;
}

std::string set_in_json(std::string_view text, const Json& path, const Json& value) {
  parse_json(text, "text");  // only validates it: JSON has no merge keys to look up
  const std::string mark = take_order_mark(text);
  const SourceNode root = json_source_tree(text, value_path_parts(path));
  const EditPlace place = find_edit_place(root, nullptr, path, value);
  return mark + apply_splice(text, json_splice(text, root, place));
}

}  // namespace runbook
