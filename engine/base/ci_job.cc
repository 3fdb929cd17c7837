#include "engine/base/ci_job.h"

#include <fmt/core.h>

#include <cstdlib>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"

namespace runbook {
namespace {

std::string ci_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : one_line(valid_text(value), 2000);
}

/// The URL becomes a link, so other schemes, credentials and markup rule it out.
std::string linkable_url(const std::string& url) {
  const bool is_web = url.starts_with("https://") || url.starts_with("http://");
  return is_web && url.find_first_of("@ \t\n<>\\") == std::string::npos ? url : "";
}

CiJob github_job() {
  CiJob job{.system = "GitHub Actions",
            .id = ci_variable("GITHUB_RUN_ID"),
            .actor = ci_variable("GITHUB_TRIGGERING_ACTOR")};
  if (job.actor.empty()) {  // GITHUB_ACTOR stays the same in a re-run
    job.actor = ci_variable("GITHUB_ACTOR");
  }
  const std::string repository = ci_variable("GITHUB_REPOSITORY");
  if (!repository.empty() && !job.id.empty()) {
    job.url = linkable_url(
        fmt::format("{}/{}/actions/runs/{}", ci_variable("GITHUB_SERVER_URL"), repository, job.id));
  }
  return job;
}

}  // namespace

std::string CiJob::name() const {
  std::string name = system + " job";
  if (!id.empty()) {
    name += " " + id;
  }
  if (!actor.empty()) {
    name += ", started by " + actor;
  }
  return one_line(name);
}

std::string CiJob::text() const {
  return url.empty() ? name() : fmt::format("{} ({})", name(), plain_text(url));
}

void to_json(Json& json, const CiJob& job) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  json = Json{{"system", job.system},
              {"id", or_null(job.id)},
              {"actor", or_null(job.actor)},
              {"url", or_null(job.url)}};
}

std::optional<CiJob> current_ci_job() {
  if (ci_variable("GITHUB_ACTIONS") == "true") {
    return github_job();
  }
  if (ci_variable("GITLAB_CI") == "true") {
    return CiJob{.system = "GitLab CI",
                 .id = ci_variable("CI_JOB_ID"),
                 .actor = ci_variable("GITLAB_USER_LOGIN"),
                 .url = linkable_url(ci_variable("CI_JOB_URL"))};
  }
  return std::nullopt;
}

std::optional<CiJob> recorded_ci_job(const Json& record) {
  if (!record.contains(kCiJob)) {
    return std::nullopt;
  }
  const Json& job = record.at(kCiJob);
  return CiJob{.system = string_field(job, "system"),
               .id = string_field(job, "id"),
               .actor = string_field(job, "actor"),
               .url = linkable_url(string_field(job, "url"))};
}

}  // namespace runbook
