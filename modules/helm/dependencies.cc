#include "modules/helm/dependencies.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "modules/helm/connection.h"

namespace runbook::helm {

namespace {

struct ChartDependency {
  std::string name, version, status;
};

/// Reads the table of `helm dependency list`: name, version, repository and status.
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
      dependencies.push_back({.name = cells[0], .version = cells[1], .status = cells[3]});
    }
  }
  return dependencies;
}

std::vector<std::string> outdated_dependencies(const std::vector<ChartDependency>& all) {
  std::vector<std::string> outdated;
  for (const ChartDependency& one : all) {
    if (one.status == "missing") {
      return {};  // helm fails, or with --dependency-update replaces all of them
    }
    const bool needs_several = std::ranges::any_of(all, [&one](const ChartDependency& other) {
      return other.name == one.name && other.version != one.version;
    });
    if (one.status == "wrong version" || (one.status == "too many matches" && !needs_several)) {
      outdated.push_back(one.name + " " + one.version);
    }
  }
  return outdated;
}

}  // namespace

Task<std::string> outdated_dependency_warning(Call& call) {
  const std::string chart = call.text("chart");
  const std::filesystem::path directory = std::filesystem::path(chart) / "charts";
  std::error_code absent;
  if (!std::filesystem::is_directory(call.host().root / directory, absent)) {
    co_return "";
  }
  tool::Command list = command_of(call, "dependency list", {"dependency", "list", chart});
  const tool::Tool helm = tool_of(call);
  std::vector<std::string> outdated;
  try {
    const tool::Output listed = co_await tool::run(call, helm, std::move(list));
    outdated = outdated_dependencies(listed_dependencies(listed.out));
  } catch (const Error& error) {  // the upgrade reports an invalid chart
    call.announce("note: cannot check the chart's dependencies: " + error.message);
  }
  if (outdated.empty()) {
    co_return "";
  }
  co_return fmt::format(
      "the chart requires {}, but helm uses a different version from {}. To replace it, run: helm "
      "dependency update {}",
      fmt::join(outdated, ", "), directory.string(), shell_word(chart));
}

}  // namespace runbook::helm
