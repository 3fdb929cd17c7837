#include "modules/helm/chart_inputs.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <system_error>

#include "engine/base/fs/file.h"
#include "modules/input_text.h"

namespace runbook::helm {
namespace {

namespace fs = std::filesystem;

/// Returns the canonical targets of the directory links below this directory, sorted.
std::vector<fs::path> linked_directories(const fs::path& directory) {
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  std::vector<fs::path> targets;
  std::error_code failed;
  for (fs::recursive_directory_iterator next(directory, kOptions, failed), end;
       !failed && next != end; next.increment(failed)) {
    std::error_code broken;
    if (next->is_symlink(broken) && next->is_directory(broken)) {
      targets.push_back(fs::canonical(next->path(), broken));
    }
  }
  std::ranges::sort(targets);
  return targets;
}

/// Adds the project's directories that helm reaches from `paths` through links.
std::vector<fs::path> with_linked_directories(const fs::path& root, std::vector<fs::path> paths) {
  std::error_code absent;
  const fs::path project = fs::canonical(root, absent);
  std::vector<fs::path> covered;
  for (const fs::path& path : paths) {
    if (const fs::path resolved = fs::canonical(path, absent); !resolved.empty()) {
      covered.push_back(resolved);
    }
  }
  for (std::size_t i = 0; i < covered.size(); ++i) {
    for (const fs::path& target : linked_directories(covered[i])) {
      const auto has_target = [&target](const fs::path& path) { return lies_below(target, path); };
      if (target != project && has_target(project) && std::ranges::none_of(covered, has_target)) {
        covered.push_back(target);
        paths.push_back(root / target.lexically_relative(project));
      }
    }
  }
  return paths;
}

bool mentions_chart_files(const fs::path& file) {
  return input_text(file).find(".Files") != std::string::npos;
}

bool uses_chart_files(const fs::path& chart, const std::vector<fs::path>& template_directories) {
  for (const fs::path& templates : template_directories) {
    std::error_code failed;
    for (fs::recursive_directory_iterator next(templates, failed), end; !failed && next != end;
         next.increment(failed)) {
      if (mentions_chart_files(next->path())) {
        return true;
      }
    }
  }
  return mentions_chart_files(chart / "values.yaml");  // a template may pass a value to `tpl`
}

}  // namespace

std::vector<std::filesystem::path> chart_inputs(const std::filesystem::path& root,
                                                const std::filesystem::path& chart,
                                                const Json& /*options*/) {
  std::error_code absent;
  if (!fs::exists(chart / "Chart.yaml", absent)) {
    return {chart};
  }
  const bool is_root = fs::equivalent(chart, root, absent);  // which is never an input
  if (!is_root && uses_chart_files(chart, with_linked_directories(root, {chart / "templates"}))) {
    return with_linked_directories(root, {chart});
  }
  return with_linked_directories(
      root, {chart / "Chart.yaml", chart / "requirements.yaml", chart / "values.yaml",
             chart / "templates", chart / "charts", chart / "crds"});
}

}  // namespace runbook::helm
