#include "engine/lua/comments.h"

#include <algorithm>
#include <optional>

#include "engine/base/text/byte_order_mark.h"

namespace runbook {
namespace {

/// The end of a type at the beginning of `text`: types hold spaces in brackets and behind colons.
std::size_t type_end(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    depth += c == '(' || c == '{' || c == '<' || c == '[' ? 1 : 0;
    depth -= c == ')' || c == '}' || c == '>' || c == ']' ? 1 : 0;
    if (c == ' ' && depth == 0 && text[at - 1] != ':') {
      return at;
    }
  }
  return text.size();
}

std::string_view after(std::string_view text, std::size_t position) {
  text.remove_prefix(std::min(position, text.size()));
  return text.substr(std::min(text.find_first_not_of(' '), text.size()));
}

Annotation read_entry(std::string_view text) {
  const std::size_t end = std::min(text.find(' '), text.size());
  Annotation entry = read_type(after(text, end));
  entry.name = text.substr(0, end);
  if (entry.name.ends_with('?')) {
    entry.is_optional = true;
    entry.name.pop_back();
  }
  return entry;
}

/// Returns the parameter or field that the line declares, or null.
Annotation* read_tag(std::string_view line, Annotations& into) {
  const std::size_t end = std::min(line.find(' '), line.size());
  const std::string_view tag = line.substr(0, end);
  const std::string_view rest = after(line, end);
  if (tag == "@param") {
    return &into.parameters.emplace_back(read_entry(rest));
  }
  if (tag == "@field") {
    return &into.fields.emplace_back(read_entry(rest));
  }
  if (tag == "@return") {
    into.result = rest;
  } else if (tag == "@class") {
    into.type = rest.substr(0, rest.find(':'));
    into.parent = into.type.size() == rest.size() ? "" : after(rest, into.type.size() + 1);
  } else if (tag == "@alias") {
    into.type = rest.substr(0, rest.find(' '));
    into.meaning = after(rest, into.type.size());
  }
  return nullptr;
}

/// "Errors: RB0612" and the like. False if the line says nothing of that kind.
bool read_fact(std::string_view line, Annotations& into) {
  const auto behind = [&line](std::string_view word) {
    const bool is_said = line.starts_with(word);
    line.remove_prefix(is_said ? word.size() : 0);
    return is_said;
  };
  if (behind("Errors: ")) {
    into.errors = line;
  } else if (behind("Also: ")) {
    into.also = line;
  } else if (behind("Effect: ")) {
    into.effect = line;
  } else if (behind("Evidence: ")) {
    into.evidence = line;
  } else if (line == "Dry run: execute") {
    into.executes_in_dry_run = true;
  } else if (line == "Replay: reverts nothing") {
    into.reverts_nothing = true;
  } else if (line == "Role: command") {
    into.role = CallRole::command;
  } else if (line == "Role: convergent") {
    into.role = CallRole::convergent;
  } else if (line == "Role: temporary") {
    into.role = CallRole::temporary;
  } else if (line.rfind(' ') == line.find(' ') && behind("Input: ")) {  // not a sentence
    into.inputs.emplace_back(line);
  } else if (behind("Program: ")) {
    into.programs.emplace_back(line);
  } else if (behind("Check ")) {
    into.checks.emplace_back(line);
  } else {
    return false;
  }
  return true;
}

}  // namespace

std::vector<LuaComment> lua_comments(std::string_view lua) {
  std::vector<LuaComment> blocks;
  bool open = false;
  lua = without_byte_order_mark(lua);
  for (int number = 1; !lua.empty(); ++number) {
    const std::size_t end = std::min(lua.find('\n'), lua.size() - 1);
    std::string_view line = lua.substr(0, lua[end] == '\n' ? end : end + 1);
    line.remove_suffix(line.ends_with('\r') ? 1 : 0);
    lua.remove_prefix(end + 1);
    if (line.starts_with("---")) {
      if (!open) {
        blocks.emplace_back();
      }
      blocks.back().lines.emplace_back(line.substr(line.starts_with("--- ") ? 4 : 3));
    } else if (open) {
      blocks.back().code = line;
      blocks.back().line = number;
    }
    open = line.starts_with("---");
  }
  return blocks;
}

Annotation read_type(std::string_view text) {
  const std::size_t end = type_end(text);
  Annotation annotation;
  annotation.type = text.substr(0, end);
  annotation.help = after(text, end);
  return annotation;
}

Annotations read_annotations(const std::vector<std::string>& lines) {
  Annotations said;
  bool in_example = false;
  Annotation* continued = nullptr;
  for (const std::string& line : lines) {
    if (continued != nullptr && line.starts_with(' ')) {
      continued->help.append(" ").append(after(line, 0));
      continue;
    }
    continued = nullptr;
    if (line.starts_with("```")) {
      in_example = !in_example;
    } else if (in_example) {
      said.example += line + "\n";
    } else if (line.starts_with('@')) {
      continued = read_tag(line, said);
    } else if (!read_fact(line, said)) {
      said.text += (said.text.empty() ? "" : " ") + line;
    }
  }
  return said;
}

std::vector<Code> annotated_codes(std::string_view errors) {
  constexpr std::string_view kBetween = " · ";
  std::vector<Code> codes;
  while (!errors.empty()) {
    const std::string_view one = errors.substr(0, errors.find(kBetween));
    errors.remove_prefix(std::min(errors.size(), one.size() + kBetween.size()));
    if (const std::optional<Code> code = parse_code(one.substr(0, one.find(' ')))) {
      codes.push_back(*code);
    }
  }
  return codes;
}

}  // namespace runbook
