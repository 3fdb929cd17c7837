#include "modules/helm/chart_inputs.h"

#include <string>
#include <system_error>

#include "modules/input_text.h"

namespace runbook::helm {
namespace {

bool mentions_chart_files(const std::filesystem::path& file) {
  return input_text(file).find(".Files") != std::string::npos;
}

bool uses_chart_files(const std::filesystem::path& chart) {
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator next(chart / "templates", failed), end;
       !failed && next != end; next.increment(failed)) {
    if (mentions_chart_files(next->path())) {
      return true;
    }
  }
  return mentions_chart_files(chart / "values.yaml");  // a template may pass a value to `tpl`
}

}  // namespace

std::vector<std::filesystem::path> chart_inputs(const std::filesystem::path& root,
                                                const std::filesystem::path& chart) {
  std::error_code absent;
  const bool is_directory = std::filesystem::exists(chart / "Chart.yaml", absent);
  const bool is_root = std::filesystem::equivalent(chart, root, absent);  // which is never an input
  if (!is_directory || (!is_root && uses_chart_files(chart))) {
    return {chart};
  }
  return {chart / "Chart.yaml",  chart / "requirements.yaml",
          chart / "values.yaml", chart / "templates",
          chart / "charts",      chart / "crds"};
}

}  // namespace runbook::helm
