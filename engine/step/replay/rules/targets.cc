#include "engine/step/replay/rules/targets.h"

#include <filesystem>

#include "engine/base/path.h"
#include "engine/base/text/normal_form.h"

namespace runbook::replay {

std::string file_target(const std::string& path) {
  const bool is_normal = path.starts_with('/') && path.find("//") == std::string::npos &&
                         path.find("/.") == std::string::npos;
  std::string target = is_normal ? path : std::filesystem::path(path).lexically_normal().string();
  if (target.size() > 1 && target.ends_with('/')) {
    target.pop_back();
  }
  return target;
}

std::string key_target(std::string_view key) {
  return "=" + shared_spelling(key);
}

bool is_file_target(std::string_view target) {
  return target.starts_with('/');
}

bool overlap(std::string_view left, std::string_view right) {
  if (!is_file_target(left) || !is_file_target(right)) {
    return left == right;
  }
  return is_under(left, right) || is_under(right, left);
}

bool covers(const Targets& targets, std::string_view target) {
  while (is_file_target(target) && !targets.contains(target)) {
    target = target.substr(0, target.rfind('/'));
  }
  return !target.empty() && targets.contains(target);
}

bool overlaps_any(const Targets& targets, const std::string& target) {
  const auto below = targets.lower_bound(target + '/');
  return covers(targets, target) || (below != targets.end() && overlap(*below, target));
}

}  // namespace runbook::replay
