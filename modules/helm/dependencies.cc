#include "modules/helm/dependencies.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>
#include <utility>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/base/version_range.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/input_text.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

struct ChartDependency {
  std::string name, version, repository, status;
};

/// Reads the table of `helm dependency list`.
std::vector<ChartDependency> listed_dependencies(const std::string& table) {
  std::vector<ChartDependency> dependencies;
  std::istringstream lines(table);
  for (std::string line; std::getline(lines, line);) {
    std::vector<std::string> cells;
    std::istringstream row(line);
    for (std::string cell; std::getline(row, cell, '\t');) {
      cells.emplace_back(trimmed(cell));
    }
    if (cells.size() == 4) {
      dependencies.push_back({cells[0], cells[1], cells[2], cells[3]});
    }
  }
  return dependencies;
}

/// Returns "1.2.3" for "v1.2.3+build", and an empty string for a range.
std::string exact_version(std::string version) {
  version.erase(0, version.starts_with('v') ? 1 : 0);
  version = version.substr(0, version.find_first_of("+_"));  // a registry writes + as _
  const std::string numbers = version.substr(0, version.find('-'));
  const bool is_exact = std::ranges::count(numbers, '.') == 2 &&
                        numbers.find_first_not_of("0123456789.") == std::string::npos &&
                        version.find_first_of(" |,") == std::string::npos;
  return is_exact ? version : "";
}

/// With several versions in charts/, helm's status describes only one, but it renders them all.
std::optional<Error> version_conflict(Call& call, const std::vector<ChartDependency>& all) {
  const std::filesystem::path chart = call.text("chart");
  std::map<std::string, std::set<std::string>> required;
  for (const ChartDependency& one : all) {
    required[one.name].insert(one.version);
  }
  for (const ChartDependency& one : all) {
    std::vector<std::string> copies;
    for (const auto& copy : copies_of_dependency(call.host().root / chart, one.name)) {
      copies.push_back(copy.second);
    }
    if (copies.size() > required[one.name].size()) {
      return Error(Code::helm_chart,
                   fmt::format("helm would deploy every version of {} in {}: {}", one.name,
                               (chart / "charts").string(), fmt::join(copies, ", ")),
                   "delete the versions that the chart does not require, then runbook resume");
    }
    if (copies.size() <= 1 && one.status == "wrong version") {
      return Error(Code::helm_chart,
                   fmt::format("the chart requires {} {}, but {} has another version", one.name,
                               one.version, (chart / "charts").string()),
                   one.repository.empty()
                       ? "correct the version in Chart.yaml, or replace the subchart; then "
                         "runbook resume"
                       : fmt::format("run: helm dependency update {}; then runbook resume",
                                     shell_word(chart.string())));
    }
  }
  return std::nullopt;
}

/// Returns the exact versions that the lock file has for a dependency, and none if Chart.yaml has
/// exact versions itself: the lock may then be the outdated file.
std::set<std::string> locked_versions(const std::filesystem::path& chart, const std::string& name,
                                      const std::vector<ChartDependency>& all) {
  std::set<std::string> versions;
  const auto is_range = [&name](const ChartDependency& one) {
    return one.name == name && exact_version(one.version).empty() && !one.repository.empty();
  };
  if (std::ranges::none_of(all, is_range)) {
    return versions;
  }
  for (const Json& entry : declared_dependencies(chart, ".lock")) {
    if (kubectl::text_at(entry, "/name") == name) {
      versions.insert(exact_version(kubectl::text_at(entry, "/version")));
    }
  }
  return versions.contains("") ? std::set<std::string>() : versions;
}

Task<std::optional<Error>> lock_conflict(Call& call, std::vector<ChartDependency> all) {
  const std::filesystem::path chart = call.text("chart");
  const tool::Tool helm = tool_of(call);
  for (const ChartDependency& one : all) {
    const std::set<std::string> locked = locked_versions(call.host().root / chart, one.name, all);
    const auto copies = copies_of_dependency(call.host().root / chart, one.name);
    for (const auto& copy : copies) {
      if (locked.empty() || locked.contains(exact_version(copy.first))) {
        continue;
      }
      // An archive need not be named after its version.
      const std::string path = (chart / "charts" / copy.second).string();
      tool::Command show = command_of(call, "show chart", {"show", "chart", path});
      const tool::Output shown = co_await tool::run(call, helm, std::move(show));
      const std::string version = kubectl::text_at(chart_document(shown.out, path), "/version");
      if (!locked.contains(exact_version(version))) {
        co_return std::make_optional<Error>(
            Code::helm_chart,
            fmt::format("the chart's lock file has {} {}, but {} is version {}", one.name,
                        fmt::join(locked, " and "), path, version),
            fmt::format("run: helm dependency build {}; then runbook resume",
                        shell_word(chart.string())));
      }
    }
  }
  co_return std::nullopt;
}

Task<std::optional<Error>> dependency_conflict(Call& call) {
  tool::Command list =
      command_of(call, "dependency list", {"dependency", "list", call.text("chart")});
  const tool::Tool helm = tool_of(call);
  const tool::Output listed = co_await tool::run(call, helm, std::move(list));
  const std::vector<ChartDependency> all = listed_dependencies(listed.out);
  if (std::ranges::find(all, "missing", &ChartDependency::status) != all.end()) {
    co_return std::nullopt;  // helm fails, or with --dependency-update replaces all of them
  }
  if (std::optional<Error> conflict = version_conflict(call, all)) {
    co_return conflict;
  }
  co_return co_await lock_conflict(call, all);
}

}  // namespace

std::vector<Json> declared_dependencies(const std::filesystem::path& chart,
                                        const std::string& extension) {
  for (const char* stem : {"requirements", "Chart"}) {
    const std::filesystem::path file = chart / (stem + extension);
    const Json listed =
        kubectl::at_path(chart_document(input_text(file), file.string()), "/dependencies");
    if (listed.is_array()) {
      return listed.get<std::vector<Json>>();
    }
  }
  return {};
}

std::map<std::string, std::string> copies_of_dependency(const std::filesystem::path& chart,
                                                        const std::string& name) {
  std::map<std::string, std::string> copies;
  std::error_code failed;
  for (std::filesystem::directory_iterator next(chart / "charts", failed), end;
       !failed && next != end; next.increment(failed)) {
    const std::string stem = next->path().stem();
    if (next->path().extension() != ".tgz" || !stem.starts_with(name + "-")) {
      continue;
    }
    const std::string version = stem.substr(name.size() + 1);
    const std::string number = first_version(version);
    if (!number.empty() && (version.starts_with(number) || version.starts_with("v" + number))) {
      copies[version] = next->path().filename();
    }
  }
  const std::filesystem::path unpacked = chart / "charts" / name / "Chart.yaml";
  const Json metadata = chart_document(input_text(unpacked), unpacked.string());
  if (metadata.is_object()) {
    copies[string_field(metadata, "version")] = name + "/";
  }
  return copies;
}

Task<void> reject_outdated_dependencies(Call& call) {
  if (call.has("repository") || !has_entries(call.host().root / call.text("chart") / "charts")) {
    co_return;
  }
  std::optional<Error> conflict;
  try {
    conflict = co_await dependency_conflict(call);
  } catch (const Error& error) {  // the upgrade reports an invalid chart
    call.log(Stream::err, "cannot check the chart's dependencies: " + error.message);
  }
  if (conflict) {
    throw conflict->with_effect(EffectDone::none);
  }
}

}  // namespace runbook::helm
