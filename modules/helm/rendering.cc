#include "modules/helm/rendering.h"

#include <algorithm>
#include <iterator>
#include <sstream>

#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/history.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

/// Returns the whitespace-separated columns of each line that the discovery command prints.
Task<std::vector<std::vector<std::string>>> discovery_rows(Call& call,
                                                           std::vector<std::string> words) {
  tool::Command command =
      kubectl::command_of(call, {.name = words.front(), .words = words, .is_namespaced = false});
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};  // 1 with a partial list if an aggregated API is unavailable
  const tool::Output ran = co_await tool::run(call, kubectl::program(), std::move(command));
  if (ran.out.empty()) {
    throw kubectl::program().diagnose({"kubectl " + words.front(), ran.out, ran.err, ran.exit});
  }
  std::vector<std::vector<std::string>> rows;
  std::istringstream lines(ran.out);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream columns(line);
    rows.emplace_back(std::istream_iterator<std::string>(columns),
                      std::istream_iterator<std::string>());
  }
  co_return rows;
}

Task<std::string> run_template(Call& call, RenderTarget target, std::vector<std::string> flags,
                               bool with_crds) {
  if (!target.is_install) {
    flags.emplace_back("--is-upgrade");
  }
  tool::Command command = template_command(call, target.reused_values, flags);
  if (with_crds) {  // helm installs crds/ without post-rendering
    command.arguments.emplace_back("--include-crds");
    std::erase_if(command.arguments,
                  [](const std::string& word) { return word.starts_with("--post-renderer"); });
  }
  tool::expect_json(command);  // for its output limit
  command.logged = tool::Logged::nothing;
  const tool::Tool helm = tool_of(call);
  const tool::Output ran = co_await tool::run(call, helm, std::move(command));
  if (ran.truncated) {
    refuse(Code::tool_output, "helm template printed more than 64 MiB");
  }
  co_return ran.out;
}

/// Returns the record of the revision whose values an upgrade reuses; null if there is none.
Task<Json> current_record(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  if (history.empty()) {
    co_return Json();
  }
  const Revision current = deployed_revision(history).value_or(history.back());
  co_return co_await record_of(call, current);
}

}  // namespace

Task<std::set<std::string>> cluster_apis(Call& call) {
  std::vector<std::string> list_versions{"api-versions"};
  std::vector<std::string> list_resources{"api-resources", "--no-headers"};
  const auto versions = co_await discovery_rows(call, std::move(list_versions));
  const auto resources = co_await discovery_rows(call, std::move(list_resources));
  std::set<std::string> apis;
  for (const std::vector<std::string>& row : versions) {
    apis.insert(row.begin(), row.end());
  }
  for (const std::vector<std::string>& row : resources) {
    if (row.size() >= 3) {  // NAME [SHORTNAMES] APIVERSION NAMESPACED KIND
      apis.insert(row[row.size() - 3] + "/" + row.back());
    }
  }
  co_return apis;
}

Task<std::string> render_with_cluster(Call& call, RenderTarget target, bool with_crds) {
  const int version = co_await major_version(call);
  std::vector<std::string> flags{"--dry-run=server"};
  if (with_crds) {  // this dry run would otherwise reject each CRD that already exists
    flags.emplace_back("--take-ownership");
  }
  if (version == 3) {
    flags.emplace_back("--validate");
  }
  co_return co_await run_template(call, std::move(target), std::move(flags), with_crds);
}

Task<std::string> render_without_validation(Call& call, RenderTarget target,
                                            std::set<std::string> apis, bool with_crds) {
  const int version = co_await major_version(call);
  std::vector<std::string> question{"version", "--output=json"};
  const Json server = co_await kubectl::read_quietly(call, "version", std::move(question), false);
  std::vector<std::string> flags{"--kube-version=" +
                                 kubectl::text_at(server, "/serverVersion/gitVersion")};
  if (version == 3) {
    flags.emplace_back("--dry-run=server");  // enables `lookup`; helm 4 would also validate
  }
  for (const std::string& api : apis) {
    flags.push_back("--api-versions=" + api);
  }
  co_return co_await run_template(call, std::move(target), std::move(flags), with_crds);
}

Task<RenderTarget> render_target(Call& call, bool is_install) {
  RenderTarget target{.is_install = is_install};
  const bool keeps_defaults = flag_is(call, "reuse-values", true);
  if (is_install || (!reuses_values(call) && !keeps_defaults)) {
    co_return target;
  }
  const Json record = co_await current_record(call);
  target.reused_values = kubectl::at_path(record, "/config");
  if (Json values = kubectl::at_path(record, "/chart/values");
      keeps_defaults && values.is_object()) {
    values.merge_patch(record.value("config", Json::object()));
    target.reused_values = std::move(values);
  }
  co_return target;
}

}  // namespace runbook::helm
