#include "engine/recipe/env_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <deque>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/fs/local_path.h"
#include "engine/base/text/utf8.h"
#include "engine/recipe/parameter_files.h"

namespace runbook {
namespace {

[[noreturn]] void reject_env_file(const std::string& file, const std::string& problem) {
  refuse(Code::parameters_invalid, fmt::format("env_file {}: {}", file, problem),
         "correct the file, and run the command again");
}

bool is_env_file_name(std::string_view name) {
  return std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '-';
  });
}

ParameterFile parse_named_env_file(const std::string& name, const std::filesystem::path& path) {
  std::string text;
  ParameterFile file{.name = name, .is_env = true};
  try {
    text = read_given_text(path);
    file.text = parse_env_file(text);
  } catch (const Error& error) {
    reject_env_file(name, error.message);
  }
  if (trimmed(text).empty()) {
    reject_env_file(name,
                    "is empty: check the command that wrote it. To set nothing, write a comment");
  }
  for (const EnvValue& value : file.text) {
    if (!is_env_file_name(value.name) || value.value.find('\0') != std::string::npos) {
      reject_env_file(name, fmt::format("line {} does not have the form NAME=VALUE", value.line));
    }
  }
  return file;
}

std::string defect_of_variable(const FileValue& value) {
  // runbook has read its own settings before it knows the recipe.
  if (value.key.starts_with("RUNBOOK_")) {
    return "configures runbook itself, so it must be exported before runbook starts";
  }
  const EnvValue& line = *value.env;
  if (line.quote == '\0' && line.value.starts_with('~')) {
    return "starts with ~, which is not expanded: write the path in full. If it is meant "
           "literally, put it in single quotes";
  }
  if (line.quote == '\0' && line.is_exported &&
      line.value.find_first_of(" \t;") != std::string::npos) {
    return "contains a space or semicolon, at which a shell would end it: put it in single quotes, "
           "and write one variable on each line";
  }
  return value.defect(EnvRules::today);
}

/// A line such as PATH=bin:$PATH is meant to change the exported value, which would override it.
bool extends_itself(const EnvValue& line) {
  return line.value.find("$" + line.name) != std::string::npos ||
         line.value.find("${" + line.name + "}") != std::string::npos;
}

}  // namespace

std::vector<std::string> env_file_paths(const Header& header, const std::filesystem::path& root) {
  std::vector<std::string> paths;
  paths.reserve(header.env_files.size());
  for (const std::string& file : header.env_files) {
    paths.push_back(unchecked_local_path(file, root).lexically_normal());
  }
  return paths;
}

VariableValues read_env_files(const Header& header, const std::filesystem::path& root,
                              MissingEnvFile missing) {
  std::deque<ParameterFile> files;
  std::map<std::string, FileValue> winners;
  for (const std::string& name : header.env_files) {
    const std::filesystem::path path = local_path(name, root, "env_file");
    std::error_code unreadable;  // reading the file reports it
    if (!std::filesystem::exists(path, unreadable) && !unreadable) {
      if (missing == MissingEnvFile::skipped) {
        continue;
      }
      refuse(Code::file_not_found,
             fmt::format("the recipe's env_file {} does not exist", path.string()),
             "create the file. If the environment has all the variables, a comment is enough");
    }
    const ParameterFile& file = files.emplace_back(parse_named_env_file(name, path));
    for (const EnvValue& value : file.text) {
      winners[value.name] = {.file = &file, .key = value.name, .env = &value};
    }
  }
  VariableValues values;
  for (const auto& [name, winner] : winners) {
    const std::string defect = defect_of_variable(winner);
    if (!defect.empty() && (std::getenv(name.c_str()) == nullptr || extends_itself(*winner.env))) {
      reject_env_file(winner.file->name, fmt::format("line {}: {} {}", winner.env->line,
                                                     shown_name(*winner.env), defect));
    }
    values[name] = winner.env->value;
  }
  return values;
}

std::unique_ptr<AddedVariables> load_env_files(const Header& header,
                                               const std::filesystem::path& root,
                                               MissingEnvFile missing) {
  if (header.env_files.empty()) {
    return nullptr;
  }
  return std::make_unique<AddedVariables>(env_file_paths(header, root),
                                          read_env_files(header, root, missing));
}

std::optional<Error> env_file_error_of_call(const std::string& name, const Header& called,
                                            const std::vector<std::string>& listed,
                                            const std::filesystem::path& root) {
  for (const std::string& path : env_file_paths(called, root)) {
    if (std::ranges::find(listed, path) == listed.end()) {
      return Error(Code::recipe_header_invalid,
                   fmt::format("{} has the env_file {}, which the run's recipe must list too", name,
                               std::filesystem::path(path).lexically_proximate(root).string()),
                   "add it to env_file in the recipe that starts the run");
    }
  }
  return std::nullopt;
}

}  // namespace runbook
