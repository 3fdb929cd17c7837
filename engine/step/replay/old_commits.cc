#include "engine/step/replay/old_commits.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "engine/base/text/shown_text.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/records/input_changes.h"

namespace runbook {
namespace {

constexpr const char* kResultKey = "result";
constexpr const char* kTagKey = "tag";
constexpr const char* kGitKey = "git";

/// An unchanged fact keeps its event, so that --reuse holds until HEAD moves again.
void record_old_commit_work(Session& session, const std::string& step, const char* key,
                            OldCommitWork work) {
  const auto known = records::kOldCommitWork.find(session.state(), step, key);
  const bool is_known = known && known->fact == work.fact;
  work.found = is_known ? known->found : session.state().last + 1;
  work.is_asked = !work.fact.empty();
  if (!is_known || known->is_asked != work.is_asked) {
    session.journal.append(records::kOldCommitWork.event(work, key), step);
  }
}

bool are_tags_at_head(const Session& session, std::vector<std::string> tags) {
  std::istringstream names(
      run_git(session.settings.root, {"tag", "--points-at", "HEAD"}).value_or(ProcessResult()).out);
  for (std::string name; std::getline(names, name);) {
    std::erase(tags, shell_word(name));
  }
  return tags.empty();
}

}  // namespace

void record_old_commit_result(Session& session, const std::string& step, const std::string& commit,
                              const std::string& head) {
  for (const auto& earlier : records::kOldCommitWork.all(session.state())) {
    if (earlier.key == kResultKey && earlier.scope != step) {
      record_old_commit_work(session, earlier.scope, kResultKey, {});
    }
  }
  if (!step.empty()) {
    record_old_commit_work(
        session, step, kResultKey,
        {.fact =
             fmt::format("has {:.12} in its result, but HEAD has moved to {:.12}", commit, head)});
  }
}

void record_old_git_uses(Session& session, const std::map<std::string, std::string>& heads) {
  for (const auto& earlier : records::kOldCommitWork.all(session.state())) {
    if (earlier.key == kGitKey && !heads.contains(earlier.scope)) {
      record_old_commit_work(session, earlier.scope, kGitKey, {});
    }
  }
  for (const auto& [step, head] : heads) {
    record_old_commit_work(
        session, step, kGitKey,
        {.fact = fmt::format("ran while Git was used, before HEAD moved to {:.12}", head)});
  }
}

void record_old_commit_tags(Session& session,
                            const std::map<std::string, std::vector<std::string>>& tags) {
  for (auto& [step, key, work] : records::kOldCommitWork.all(session.state())) {
    if (key == kTagKey && !work.fact.empty() && !tags.contains(step)) {
      const bool is_current = are_tags_at_head(session, work.tags);
      record_old_commit_work(session, step, kTagKey, is_current ? OldCommitWork() : work);
    }
  }
  for (const auto& [step, names] : tags) {
    record_old_commit_work(
        session, step, kTagKey,
        {.fact = fmt::format("has tagged a commit as {}, but HEAD has moved since",
                             fmt::join(names, ", ")),
         .tags = names});
  }
}

}  // namespace runbook
