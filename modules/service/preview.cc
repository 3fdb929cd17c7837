#include "modules/service/preview.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "modules/service/owner.h"

namespace runbook::service {
namespace {

/// The services whose start the dry run has skipped.
struct SkippedServices {
  std::map<std::string, bool> would_run;  ///< by name; false after a skipped stop
};

bool names_own_run(Call& call) {
  return call.text_or("run", call.host().run_id) == call.host().run_id;
}

bool is_start_skipped(Call& call) {
  return names_own_run(call) &&
         call.host().of_session<SkippedServices>().would_run.contains(call.text("name"));
}

}  // namespace

bool is_started_by_dry_run(Call& call) {
  if (!call.is_dry_run() || !names_own_run(call)) {
    return false;
  }
  const std::vector<std::string> names = owner_of(call).names();
  return std::ranges::find(names, call.text("name")) != names.end();
}

Services& observed_owner(Call& call) {
  if (!call.is_dry_run() || !names_own_run(call) || is_started_by_dry_run(call)) {
    return owner_of(call);
  }
  if (is_start_skipped(call)) {
    abandon_step(
        fmt::format("needs service {}, which a dry run does not start", call.text("name")));
  }
  return services_in_runs_folder(call.host(), call.host().run_id);
}

std::string describe_start(Call& call) {
  const std::filesystem::path& root = call.host().root;
  const std::filesystem::path cwd = call.text_or("cwd", root.string());
  std::string text = fmt::format("start service {}:", call.text("name"));
  if (cwd != root) {
    const std::filesystem::path shown = lies_below(cwd, root) ? cwd.lexically_relative(root) : cwd;
    text += fmt::format(" cd {} &&", shell_word(shown.string()));
  }
  const Json variables = call.options().value("env", Json::object());
  for (const auto& [name, value] : variables.items()) {
    text += fmt::format(" {}=…", name);
  }
  for (const Json& argument : call.options().at("argv")) {
    text += " " + shell_word(argument.get<std::string>());
  }
  return text;
}

std::string describe_stop(Call& call) {
  const std::string text = "stop service " + call.text("name");
  return text + (names_own_run(call) ? "" : " of run " + call.text("run"));
}

Preview skip_start(Call& call, int port) {
  call.host().of_session<SkippedServices>().would_run[call.text("name")] = true;
  Preview preview = Preview::change();
  preview.result["name"] = call.text("name");
  if (!call.has("port")) {
    preview.result["port"] = nullptr;
  } else if (call.options().at("port").is_number_integer()) {
    preview.result["port"] = port;
  }
  return preview;
}

Preview skip_stop(Call& call) {
  const std::string name = call.text("name");
  Preview preview = Preview::change();
  if (is_start_skipped(call)) {
    const bool runs =
        std::exchange(call.host().of_session<SkippedServices>().would_run[name], false);
    preview.verdict = runs ? Preview::Verdict::change : Preview::Verdict::unchanged;
    preview.result["stopped"] = runs;
    return preview;
  }
  const ServiceStatus status = observed_owner(call).status(name);
  preview.result["stopped"] = status.supervised;
  if (status.running || status.supervised) {
    return preview;
  }
  preview.result["exit"] = status.exit ? Json(*status.exit) : Json();
  preview.result["signal"] = status.signal ? Json(*status.signal) : Json();
  return Preview::unchanged(std::move(preview.result));
}

}  // namespace runbook::service
