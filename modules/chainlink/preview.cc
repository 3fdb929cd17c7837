#include "modules/chainlink/preview.h"

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_text.h"
#include "modules/chainlink/job_spec.h"
#include "modules/chainlink/jobs.h"
#include "modules/chainlink/node_options.h"

namespace runbook::chainlink {

namespace {

/// REQUIRES: `job` is a result of job_of().
std::string job_summary(const Json& job) {
  std::string text =
      fmt::format("job {} \"{}\" of type {}", string_field(job, "id"),
                  one_line(string_field(job, "name")), one_line(string_field(job, "type")));
  if (const std::string contract = string_field(job, "contract_id"); !contract.empty()) {
    text += " for contract " + one_line(contract);
  }
  return text;
}

Preview new_job_preview(const Call& call, const JobSpec& spec, std::string note) {
  Preview preview = Preview::change(std::move(note));
  const std::string given = call.text("toml");
  preview.differences.push_back({.name = "new job spec",
                                 .before = {},
                                 .after = given.ends_with('\n') ? given : given + "\n"});
  preview.result = Json::object();
  if (!spec.name.empty()) {
    preview.result["name"] = spec.name;
  }
  // A generated externalJobID depends on the ID of the real run.
  if (spec.toml == given || !call.text_or("external_id", "").empty()) {
    preview.result["external_id"] = spec.external_id;
  }
  return preview;
}

}  // namespace

std::string action_on_node(const Call& call, std::string_view action) {
  if (call.has("node")) {
    return fmt::format("{} on {}", action, call.text("node"));
  }
  try {
    return fmt::format("{} on {}", action, shown_url(call.text("url")));
  } catch (const Error&) {  // the URL is the placeholder of a secret, or invalid
    return fmt::format("{} on a Chainlink node", action);
  }
}

std::string describe_create_job(Call& call) {
  return action_on_node(call, "create a job");
}

std::string describe_replace_job(Call& call) {
  return action_on_node(call, "replace job " + value_text(call.options().at("id")));
}

std::string describe_delete_job(Call& call) {
  std::string action = "delete job";
  for (const char* selector : {"id", "external_id", "name"}) {
    if (call.has(selector)) {
      action += " " + value_text(call.options().at(selector));
    }
  }
  return action_on_node(call, action);
}

Task<Preview> preview_create_job(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  std::string replaces_none;
  co_await require_no_conflict(node, spec, std::move(replaces_none));
  co_return new_job_preview(call, spec, {});
}

Task<Preview> preview_replace_job(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  const std::string id = digits_option(call, "id");
  const std::optional<Resource> old = co_await find_job(node, id);
  if (!old) {
    co_return Preview::unknown(
        fmt::format("{} has no job {}; the call fails unless an earlier attempt deleted that job",
                    node.name(), id));
  }
  co_await require_no_conflict(node, spec, id);
  co_return new_job_preview(call, spec, "replaces " + job_summary(job_of(node, *old)));
}

Task<Preview> preview_delete_job(Call& call) {
  Node node(call);
  const std::optional<Resource> job = co_await find_selected(node);
  Json result = job ? job_of(node, *job) : Json::object();
  result.erase("errors");
  result["deleted"] = job.has_value();
  if (!job) {
    co_return Preview::unchanged(std::move(result));
  }
  Preview preview = Preview::change("deletes " + job_summary(result));
  preview.result = std::move(result);
  preview.is_complete = true;
  co_return preview;
}

}  // namespace runbook::chainlink
