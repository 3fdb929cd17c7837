#include "modules/terraform/unsaved_state.h"

#include <fmt/format.h>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "modules/terraform/known_state.h"
#include "modules/terraform/saved_plan.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kLargestState = std::size_t{1} << 30;

/// A plan without the state in `file` would be wrong, and a dry run must not push or move it.
void abandon_if_dry_run(const Call& call, const fs::path& file) {
  if (call.is_dry_run()) {
    abandon_step(fmt::format("the run would first recover the unsaved state in {}", file.string()));
  }
}

/// Stores the state that stands in `file`, which goes then.
Task<void> push_state(Call& call, fs::path file) {
  abandon_if_dry_run(call, file);
  tool::Command command = command_of(call, {"state", "push", file.string()});
  try {
    co_await run_with_variables(call, std::move(command));
  } catch (const Error& error) {
    refuse(Code::terraform_state_unsaved,
           fmt::format(
               "the state from an earlier apply is in {} and cannot be pushed to the backend: {}",
               file.string(), error.message),
           fmt::format("fix the cause, then push the state with runbook resume, or manually with: "
                       "{} state push {}",
                       typed(call), shell_word(file.string())));
  }
  fs::remove(file);
  co_await end_state_change(call);
}

/// Not if terraform was killed, or the disk was full, while it was written.
bool is_whole_state(const fs::path& file) {
  const Json state = Json::parse(read_file(file, kLargestState), nullptr, false);
  return state.is_object() && state.contains("lineage");
}

/// Whether an apply of this plan may have left `file`.
bool may_have_left(const SavedPlan& plan, const fs::path& file) {
  const std::string end = plan.end();  // an apply that ended well has stored its state
  return !end.empty() && end != "0" &&
         fs::last_write_time(plan.folder / "about.json") <= fs::last_write_time(file);
}

void restrict_to_owner(const fs::path& file) {
  std::error_code ignored;  // usually the file is absent; no error may hide terraform's own
  if (fs::is_regular_file(file, ignored)) {
    fs::permissions(file, fs::perms::owner_read | fs::perms::owner_write, ignored);
  }
}

}  // namespace

ErroredStateGuard::ErroredStateGuard(const fs::path& directory)
    : file_(directory / kErroredState), existed_(fs::exists(file_)) {}

ErroredStateGuard::~ErroredStateGuard() {
  if (!existed_) {
    restrict_to_owner(file_);
  }
}

Task<void> store_unsaved_state(Call& call) {
  const fs::path file = folder_of(call) / kErroredState;
  const std::string key = workspace_key(call);
  const std::vector<SavedPlan> plans = saved_plans(call);
  std::optional<SavedPlan> applied;
  bool was_printed = false;
  for (const SavedPlan& plan : plans) {
    if (plan.about.at("workspace") != key) {
      continue;
    }
    const fs::path printed = plan.folder / "printed.tfstate";  // apply.cc wrote it
    if (fs::exists(printed)) {
      co_await push_state(call, printed);
      was_printed = true;
    }
    if (fs::exists(file) && may_have_left(plan, file)) {
      abandon_if_dry_run(call, file);
      applied = plan;
      restrict_to_owner(file);  // the shell around terraform may have been killed first
    }
  }
  if (!fs::exists(file)) {
    co_return;
  }
  if (!is_whole_state(file)) {
    // What it had made stood in the printed one, or a person was asked for it (doubt.h).
    if (applied && (was_printed || applied->was_killed())) {
      call.log(Stream::err,
               fmt::format("{} is an incomplete state file; moving it aside", file.string()));
      // It holds secrets, and goes with the run.
      const fs::path aside = applied->file().replace_filename("terraform-half-" + applied->id());
      fs::create_directories(aside.parent_path());
      fs::copy_file(file, aside, fs::copy_options::overwrite_existing);
      fs::remove(file);
      co_await call.record_file(file);
      co_return;
    }
    refuse(Code::terraform_state_unsaved,
           fmt::format("{} is an incomplete state file and cannot be pushed", file.string()),
           fmt::format("check which resources in the file actually exist, and import each of those "
                       "({} import ADDRESS ID). Delete the file, then runbook resume",
                       typed(call)));
  }
  if (!applied) {
    refuse(Code::terraform_state_unsaved,
           fmt::format("{} contains unsaved state from another apply", file.string()),
           fmt::format("if the state belongs to this workspace, run: {} state push "
                       "errored.tfstate; then delete the file",
                       typed(call)));
  }
  co_await push_state(call, file);
}

}  // namespace runbook::terraform
