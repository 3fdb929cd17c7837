#include "modules/terraform/lock.h"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>

#include "engine/base/text/utf8.h"
#include "engine/io/process/process_table.h"
#include "modules/declaration.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/saved_plan.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

std::string after(std::string_view text, std::string_view label) {
  const std::size_t at = text.find(label);
  if (at == std::string_view::npos) {
    return "";
  }
  const std::string_view rest = text.substr(at + label.size());
  return std::string(trimmed(rest.substr(0, rest.find('\n'))));
}

/// As terraform signs its locks.
std::string own_name() {
  std::array<char, 256> host{};
  gethostname(host.data(), host.size() - 1);
  const passwd* user = getpwuid(getuid());
  return std::string(user == nullptr ? "" : user->pw_name) + "@" + host.data();
}

bool is_one_at_work() {
  return std::ranges::any_of(list_processes(), [](const ProcessEntry& process) {
    const std::vector<std::string> words = arguments_of(process.pid);
    const std::string program =
        words.empty() ? "" : std::filesystem::path(words.front()).filename().string();
    return process.is_alive() && (program == "terraform" || program == "tofu");
  });
}

// No command shows the lock. This one wants it, and changes nothing if it gets it.
Task<std::optional<Lock>> held_lock(Call& call) {
  tool::Command command =
      command_of(call, {"state", "rm", "-dry-run", "-lock-timeout=0s", "terraform_data.of_nobody"});
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  const tool::Output ran = co_await run_with_variables(call, std::move(command));
  std::optional<Lock> lock = lock_in(ran.err);
  const bool is_free = ran.exit == 0 || ran.err.find("No state file") != std::string::npos ||
                       ran.err.find("No matching objects") != std::string::npos;
  if (!lock && !is_free) {
    throw tool_of(call).diagnose({"terraform state rm -dry-run", ran.out, ran.err, ran.exit});
  }
  co_return lock;
}

Task<Json> unlock(Call& call) {
  co_await make_ready(call);
  const std::optional<Lock> lock = co_await held_lock(call);
  if (!lock || (call.has("id") && call.text("id") != lock->id)) {
    co_return Json{{"freed", false}};
  }
  if (!call.has("id") && !is_left_by_this_run(call, *lock)) {
    refuse(Code::terraform_locked,
           fmt::format("the state lock {} is held by {}; runbook cannot confirm that the lock was "
                       "left by a killed terraform process of this run",
                       lock->id, lock->who.empty() ? "an unknown user" : lock->who),
           fmt::format("if the lock holder is no longer running, call infra:unlock(\"{}\")",
                       lock->id));
  }
  // The backend "http" frees whatever lock there is, so the question comes first.
  tool::Command command = command_of(call, {"force-unlock", "-force", lock->id});
  co_await run_with_variables(call, std::move(command));
  co_return Json{{"freed", true}, {"id", lock->id}, {"who", lock->who}, {"since", lock->created}};
}

}  // namespace

std::optional<Lock> lock_in(std::string_view err) {
  const std::string text = without_frame(err);
  if (text.find("Lock Info:") == std::string::npos) {
    return std::nullopt;
  }
  Lock lock{.id = after(text, "  ID: "),
            .who = after(text, "Who: "),
            .action = after(text, "OperationType"),
            .created = after(text, "Created: ").substr(0, 19)};
  std::ranges::transform(lock.action, lock.action.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  // The backend "http" names the holder's lock here only, and below it whoever asks.
  const std::string held = after(text, "ID=");
  if (!held.empty() && held != lock.id) {
    return Lock{.id = held, .who{}, .action{}, .created{}};
  }
  return lock;
}

bool is_left_by_this_run(Call& call, const Lock& lock) {
  const std::string key = workspace_key(call);
  const bool was_killed = std::ranges::any_of(saved_plans(call), [&](const SavedPlan& plan) {
    std::string planned = plan.shown().at("at").get<std::string>().substr(0, 19);
    std::ranges::replace(planned, 'T', ' ');
    return plan.was_killed() && plan.about.at("workspace") == key && planned <= lock.created;
  });
  return was_killed && lock.who == own_name() && !is_one_at_work();
}

Function unlock_function() {
  return {.name = "unlock",
          .effect = Effect::idempotent,
          .summary =
              "Releases the state lock, but only if the lock has the given ID or was left by a "
              "killed terraform process of this run.",
          .options =
              with_variables({positional({"id", Type::string, Required::no,
                                          "lock ID; a lock with a different ID is not released"})}),
          .returns = table_with(
              {{"freed", "boolean", "false if there was no such lock"},
               {"id", "string?"},
               {"who", "string?", "lock holder; empty if the backend does not report it"},
               {"since", "string?"}}),
          .errors = with_errors({Code::terraform_locked}),
          .run = unlock};
}

}  // namespace runbook::terraform
