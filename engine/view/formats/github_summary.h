#pragma once
// What GitHub shows on the page of a job about a session: Markdown, in the file that
// $GITHUB_STEP_SUMMARY names.

#include <optional>
#include <string>
#include <string_view>

#include "engine/base/ci_job.h"
#include "engine/view/view.h"

namespace runbook {

/// Returns the text about a run of `recipe` that has ended. `card` is what was printed about it, or
/// empty. `run` is empty if the session never began.
std::string github_summary(std::string_view recipe, std::string_view run, const RunReport& ending,
                           std::string_view card);
/// Returns a list that names the job and links to the run's page. Omits what is unknown.
std::string github_summary_links(const std::optional<CiJob>& ci, std::string_view web_url,
                                 std::string_view run);
/// Appends the text to the file, in which other steps write, too, with the secrets masked that
/// `err` masks. Returns a sentence about what went wrong; empty if nothing did.
std::string append_github_summary(const std::string& file, std::string_view summary,
                                  const TextStream& err);

}  // namespace runbook
