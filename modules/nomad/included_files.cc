#include "modules/nomad/included_files.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include <boost/algorithm/string/replace.hpp>

#include "engine/base/fs/temporary_directory.h"
#include "modules/hcl.h"
#include "modules/input_text.h"
#include "modules/nomad/program.h"

namespace runbook::nomad {
namespace {

struct ParsedJob {
  Json job = Json::object();
  std::optional<Error> error;
};

Task<ParsedJob> parse_in_directory(Call& call, std::string source, std::string variables,
                                   std::filesystem::path directory) {
  ParsedJob parsed;
  try {
    parsed.job = co_await read_by_program(call, std::move(source), std::move(variables),
                                          std::move(directory));
  } catch (const Error& error) {
    if (error.code != Code::nomad_job_invalid) {
      throw;
    }
    parsed.error = error;
  }
  co_return parsed;
}

std::set<std::string> differing_job_fields(const Json& left, const Json& right) {
  std::set<std::string> paths;
  for (const Json& operation : Json::diff(left, right)) {
    paths.insert(operation.at("path").get<std::string>());
  }
  return paths;
}

[[noreturn]] void reject_ambiguous_files(const std::filesystem::path& file,
                                         const std::string& source) {
  const std::string problem = fmt::format(
      "{} reads a relative path that has different contents in {} and in the project "
      "root",
      file.string(), file.parent_path().string());
  const std::string hint =
      hides_file_errors(source)
          ? "use absolute paths, or move the job file to the project root"
          : fmt::format(
                R"(rename one of the files, or write the paths from the project root, as in file("{}/NAME"))",
                file.parent_path().string());
  refuse(Code::nomad_job_invalid, problem, hint);
}

std::vector<std::string> literal_file_arguments(const std::string& source) {
  std::vector<std::string> paths;
  for (const std::string_view opening : {"file(\"", "filebase64(\"", "file(abspath(\""}) {
    for (auto at = source.find(opening); at != std::string::npos; at = source.find(opening, at)) {
      at += opening.size();
      paths.push_back(source.substr(at, source.find('"', at) - at));
    }
  }
  return paths;
}

}  // namespace

bool calls_file_function(const std::string& source) {
  return hcl_calls_any(source, {"abspath", "basename", "dirname", "file", "filebase64",
                                "fileexists", "fileset", "pathexpand"});
}

bool hides_file_errors(const std::string& source) {
  return hcl_calls_any(source, {"try", "can"}) && calls_file_function(source);
}

bool reads_only_missing_files(Call& call, std::string source) {
  const std::filesystem::path& root = call.host().root;
  const std::filesystem::path directory = (root / call.text_or("file", "")).parent_path();
  for (const std::string& path : literal_file_arguments(source)) {
    std::error_code absent;
    const bool is_computed = path.find_first_of("$%\\~") != std::string::npos;
    if (is_computed || std::filesystem::exists(root / path, absent) ||
        std::filesystem::exists(directory / path, absent)) {
      return false;
    }
    for (const char* function : {"file", "filebase64"}) {
      boost::replace_all(source, fmt::format("{}(\"{}\")", function, path), "null");
    }
  }
  return !calls_file_function(source);
}

std::vector<std::filesystem::path> job_inputs(const std::filesystem::path& root,
                                              const std::filesystem::path& file,
                                              const Json& /*options*/) {
  std::vector<std::filesystem::path> files{file};
  for (const std::string& path : literal_file_arguments(input_text(file))) {
    for (const std::filesystem::path& directory : {file.parent_path(), root}) {
      std::error_code absent;
      if (std::filesystem::is_regular_file(directory / path, absent)) {
        files.push_back(directory / path);
      }
    }
  }
  return files;
}

Task<Json> read_with_included_files(Call& call, std::string source, std::string variables) {
  const std::filesystem::path root = call.host().root;
  const std::filesystem::path file = call.text_or("file", "");
  const std::filesystem::path name = file.lexically_normal().lexically_proximate(root);
  if (!name.has_parent_path()) {
    co_return co_await read_by_program(call, std::move(source), std::move(variables), root);
  }
  const std::filesystem::path directory = file.parent_path();
  const ParsedJob beside = co_await parse_in_directory(call, source, variables, directory);
  const ParsedJob in_root = co_await parse_in_directory(call, source, variables, root);
  if (beside.error && in_root.error) {
    Error error = *beside.error;
    error.message += fmt::format(" (paths must all be relative to {}, or all to the project root)",
                                 name.parent_path().string());
    throw Error(error);
  }
  if (beside.error) {
    co_return in_root.job;
  }
  if (in_root.error || in_root.job == beside.job) {
    co_return beside.job;
  }
  // Functions such as uuidv4() give another job each time.
  const Json again = co_await read_by_program(call, source, variables, directory);
  const std::set<std::string> random = differing_job_fields(beside.job, again);
  const auto is_same = [&random](const ParsedJob& left, const ParsedJob& right) {
    return std::ranges::includes(random, differing_job_fields(left.job, right.job));
  };
  if (is_same(beside, in_root)) {
    co_return beside.job;
  }
  if (hides_file_errors(source)) {
    // With try(), the job is also valid in a directory that has none of its files.
    const TemporaryDirectory scratch("runbook-nomad");
    const std::filesystem::path empty =
        scratch.path() / directory.lexically_normal().relative_path();
    std::filesystem::create_directories(empty);  // at that depth, "../NAME" finds nothing either
    const ParsedJob fallback = co_await parse_in_directory(call, source, variables, empty);
    if (is_same(beside, fallback)) {
      co_return in_root.job;
    }
    if (is_same(in_root, fallback)) {
      co_return beside.job;
    }
  }
  reject_ambiguous_files(name, source);
}

}  // namespace runbook::nomad
