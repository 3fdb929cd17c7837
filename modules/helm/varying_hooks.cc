#include "modules/helm/varying_hooks.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <map>
#include <sstream>
#include <string_view>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

using kubectl::text_at;

/// Returns the encoded content by path. A record does not have the files of subcharts.
std::map<std::string, std::string> recorded_chart_files(const Json& record) {
  std::map<std::string, std::string> files;
  for (const char* list : {"/chart/templates", "/chart/files"}) {
    for (const Json& file : kubectl::at_path(record, list)) {
      files[text_at(record, "/chart/metadata/name") + "/" + text_at(file, "/name")] =
          text_at(file, "/data");
    }
  }
  return files;
}

/// A line of a template that renders differently in every revision.
struct VaryingLine {
  std::string start;  ///< the text before its first action, with the indentation
  bool has_other_actions = false;
  bool may_be_in_loop = false;
};

std::vector<VaryingLine> varying_lines(const std::string& source) {
  constexpr std::array<const char*, 6> kVarying{
      ".Release.Revision", "randAlpha", "randNumeric", "uuidv4", "now |", "now }}"};
  std::vector<VaryingLine> varying;
  std::istringstream lines(source);
  bool has_loop = false;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t action = line.find("{{");
    const auto uses = [&](const char* word) {
      return line.find(word, action) != std::string::npos;
    };
    has_loop = has_loop || uses("range ");
    const std::string start = line.substr(0, action);
    if (!trimmed(start).empty() && std::ranges::any_of(kVarying, uses)) {
      varying.push_back({start, line.rfind("{{") != action || uses("printf "), has_loop});
    }
  }
  return varying;
}

bool differs_in_one_word(std::string_view before, std::string_view after) {
  while (!before.empty() && after.starts_with(before.front())) {
    before.remove_prefix(1);
    after.remove_prefix(1);
  }
  while (!before.empty() && after.ends_with(before.back())) {
    before.remove_suffix(1);
    after.remove_suffix(1);
  }
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  return std::ranges::all_of(before, is_in_word) && std::ranges::all_of(after, is_in_word);
}

std::vector<std::string> rendered_hook_lines(const Json& record, const std::string& path) {
  std::vector<std::string> rendered;
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    std::istringstream lines(text_at(hook, "/path") == path ? text_at(hook, "/manifest") : "");
    for (std::string line; std::getline(lines, line);) {
      rendered.push_back(line);
    }
  }
  return rendered;
}

/// A library chart or `lookup` can change any line of an unchanged template. Outside a loop, each
/// varying line therefore accounts for only one difference.
bool differs_only_in(std::vector<VaryingLine> varying, const std::vector<std::string>& before,
                     const std::vector<std::string>& after) {
  if (before.size() != after.size()) {
    return false;
  }
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i] == after[i]) {
      continue;
    }
    const auto cause = std::ranges::find_if(varying, [&](const VaryingLine& line) {
      return before[i].starts_with(line.start) && after[i].starts_with(line.start) &&
             (!line.has_other_actions || differs_in_one_word(before[i], after[i]));
    });
    if (cause == varying.end()) {
      return false;
    }
    if (!cause->may_be_in_loop) {
      varying.erase(cause);
    }
  }
  return true;
}

}  // namespace

std::set<std::string> equivalent_hook_templates(const UpgradePlan& plan) {
  const std::map<std::string, std::string> files = recorded_chart_files(plan.planned);
  if (files != recorded_chart_files(plan.deployed) ||
      kubectl::at_path(plan.planned, "/chart/values") !=
          kubectl::at_path(plan.deployed, "/chart/values")) {
    return {};
  }
  std::set<std::string> paths;
  for (const auto& [path, content] : files) {
    const std::vector<VaryingLine> varying = varying_lines(from_base64(content));
    if (!varying.empty() && differs_only_in(varying, rendered_hook_lines(plan.deployed, path),
                                            rendered_hook_lines(plan.planned, path))) {
      paths.insert(path);
    }
  }
  return paths;
}

}  // namespace runbook::helm
