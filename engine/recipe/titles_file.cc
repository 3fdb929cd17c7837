#include "engine/recipe/titles_file.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <sstream>
#include <string_view>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/lua/lexer.h"
#include "engine/lua/required_sources.h"

namespace runbook {
namespace {

constexpr std::size_t kLargestTitlesFile = std::size_t{1} << 20U;

/// Returns the number of the line that begins with this key, or 1 if there is none.
std::size_t line_of_title(const std::string& text, const std::string& name) {
  std::istringstream lines(text);
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    line.erase(0, line.find_first_not_of(" '\""));
    if (line.starts_with(name) &&
        line.find_first_not_of(" '\"", name.size()) == line.find(':', name.size())) {
      return number;
    }
  }
  return 1;
}

/// Returns why the entry is invalid; empty if it is valid. A title must work wherever a name can
/// be typed, also in --answer STEP.FIELD=VALUE.
std::string title_problem(const std::string& name, const Json& value, const Json& all) {
  if (!value.is_string()) {
    return fmt::format("the title of \"{}\" is not a string", name);
  }
  const auto& title = value.get_ref<const std::string&>();
  try {
    name_segment(name);
    name_segment(title);
  } catch (const Error& error) {
    return error.message;
  }
  if (is_ending(name) || is_ending(title)) {
    return "undo, finally and on_fail are reserved";
  }
  if (title.starts_with('-') || title.find('=') != std::string::npos) {
    return fmt::format("the title \"{}\" begins with - or contains =", title);
  }
  if (title != name && all.contains(title)) {
    return fmt::format("the title \"{}\" is also a step name in this file", title);
  }
  return {};
}

/// Throws Error with the file, the line and the cause.
TitleTable parse_titles(const std::string& text, const std::string& file) {
  const Json document = parse_yaml(text, file);
  if (!document.is_object() && !document.is_null()) {
    refuse(Code::configuration_invalid,
           file + ":1: expected lines of the form \"step name: title\"");
  }
  TitleTable table;
  std::map<std::string, std::string> names;  // by title
  for (const auto& [name, title] : document.items()) {
    std::string problem = title_problem(name, title, document);
    if (problem.empty() && !names.emplace(title.get<std::string>(), name).second) {
      problem = fmt::format(R"("{}" has the same title as "{}")", name,
                            names.at(title.get<std::string>()));
    }
    if (!problem.empty()) {
      refuse(Code::configuration_invalid,
             fmt::format("{}:{}: {}", file, line_of_title(text, name), problem));
    }
    if (title != name) {
      table.emplace(name, title.get<std::string>());
    }
  }
  return table;
}

}  // namespace

std::string titles_file_name(const std::string& recipe) {
  return (std::filesystem::path(recipe).parent_path() / "titles.yaml").string();
}

TitlesFile read_titles_file(const std::filesystem::path& root, const std::string& recipe) {
  const std::string name = titles_file_name(recipe);
  const std::filesystem::path path = root / find_named_file(root, name);
  TitlesFile file;
  if (std::error_code missing; !std::filesystem::is_regular_file(path, missing)) {
    return file;
  }
  try {
    file.titles = parse_titles(read_file(path, kLargestTitlesFile), name);
  } catch (const Error& error) {
    file.warnings = {one_line(error.message, 1000) + "; this file is not used for step titles"};
    return file;
  }
  const std::set<std::string> names = written_step_names(root, recipe).all;
  std::erase_if(*file.titles, [&](const auto& entry) {
    const bool is_taken = names.contains(entry.second);
    if (is_taken && names.contains(entry.first)) {
      file.warnings.push_back(
          fmt::format(R"({}: "{}" keeps its name, because {} has another step named "{}")", name,
                      entry.first, recipe, entry.second));
    }
    return is_taken;
  });
  return file;
}

WrittenStepNames written_step_names(const std::filesystem::path& root, const std::string& recipe) {
  const lua::ReadSource read = [&root](const std::string& name) -> std::optional<std::string> {
    const std::filesystem::path path = root / find_named_file(root, name);
    if (std::error_code missing; !std::filesystem::is_regular_file(path, missing)) {
      return std::nullopt;
    }
    try {
      return read_file(path);
    } catch (const Error&) {
      return std::nullopt;  // loading the recipe reports it
    }
  };
  WrittenStepNames names;
  for (const lua::SourceFile& source :
       lua::required_sources(root, {.path = recipe, .text = read(recipe).value_or("")}, read)) {
    for (const lua::NamePlace& place : lua::find_names(source.text)) {
      if (!place.is_whole) {
        names.has_computed_loop = names.has_computed_loop || place.is_loop;
        continue;
      }
      names.all.insert(place.texts.front());
      if (place.is_loop) {
        names.loops.insert(place.texts.front());
      }
    }
  }
  return names;
}

}  // namespace runbook
