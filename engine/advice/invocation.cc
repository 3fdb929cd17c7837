#include "engine/advice/invocation.h"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/advice_text.h"

namespace runbook {
namespace {

struct KeptOptions {
  CommandUse use;
  std::string_view command;  ///< empty: any that has no row of its own
  std::string_view flags;    ///< in the printed order; * stands for the command's own options
};

// Released versions have printed and stored these orders.
constexpr std::array<KeptOptions, 14> kKeptOptions{{
    {CommandUse::plain, "resume",
     "--here --until --allow-unknown-step --from --yes --mocks --dry-run *"},
    {CommandUse::plain, "undo", "--here --mocks --dry-run *"},
    {CommandUse::plain, "cancel", "--here --mocks *"},
    {CommandUse::plain, "rewind", "* --mocks"},
    {CommandUse::plain, "", "*"},
    // A cancel rejects most options of the command that has started it.
    {CommandUse::repeat, "cancel", "--may-change --accept-changes --mocks *"},
    {CommandUse::repeat, "",
     "--approve --step --until --allow-unknown-step --paths --timeout --grace --cancel-on-failure "
     "--rerun --reuse --repeat --limit --retry-failed --accept-new --host-gone --accept-files "
     "--restore-files --accept-changes --from --yes --same --new --removed --may-change --keep "
     "--except "
     "--include-failed --despite -P -p --here --on --update --mocks --dry-run *"},
    {CommandUse::new_values, "", "-P -p --mocks *"},
    {CommandUse::after_session, "",
     "--approve --step --until --allow-unknown-step --timeout --grace --cancel-on-failure --reuse "
     "--repeat --accept-new --same --new --include-failed *"},
    {CommandUse::start, "",
     "--profile --limit --until --allow-unknown-step --once-for -P -p * --on --mocks --dry-run"},
    {CommandUse::start_beside, "",
     "* --profile --limit --until --allow-unknown-step --once-for -P -p --on --mocks --dry-run"},
    {CommandUse::start_again, "", "--limit -p * --once-for --profile --on --mocks --dry-run"},
    {CommandUse::start_record, "", "--profile -P -p *"},
    {CommandUse::replace, "", "* --limit --until --on --mocks --once-for"},
}};

constexpr std::array<std::string_view, 12> kRepeatableOptions{
    "--approve", "--rerun",      "--reuse", "--repeat", "--same", "--new",
    "--removed", "--may-change", "--keep",  "--except", "-P",     "-p"};

/// Removes the first word from a list, and returns it.
std::string_view take_flag(std::string_view& flags) {
  const std::string_view flag = flags.substr(0, flags.find(' '));
  flags.remove_prefix(std::min(flag.size() + 1, flags.size()));
  return flag;
}

std::string_view kept_flags(CommandUse use, std::string_view command) {
  const auto applies = [&](const KeptOptions& row) {
    return row.use == use && (row.command.empty() || row.command == command);
  };
  return std::ranges::find_if(kKeptOptions, applies)->flags;
}

void remove_option(CommandLine::Options& options, std::string_view flag) {
  std::erase_if(options, [flag](const auto& option) { return option_name(option) == flag; });
}

/// Returns the `resume --from` that has the effect of a rewind and a resume.
CommandLine as_resume(CommandLine rewind) {
  constexpr std::string_view kTo = "--to";
  std::erase_if(rewind.options, [kTo](const auto& option) { return option_name(option) != kTo; });
  for (CommandLine::Option& option : rewind.options) {
    option.flag.replace(0, kTo.size(), "--from");
  }
  rewind.command = "resume";
  return rewind;
}

}  // namespace

Invocation Invocation::with(const CommandLine::Options& added) const {
  Invocation copy = *this;
  copy.options.insert(copy.options.end(), added.begin(), added.end());
  return copy;
}

Invocation Invocation::without(std::string_view flag) const {
  Invocation copy = *this;
  remove_option(copy.options, flag);
  return copy;
}

bool Invocation::has(std::string_view flag) const {
  return has_option(options, flag);
}

CommandLine complete(CommandLine command, const Invocation& invocation, CommandUse use) {
  if (command.command != "run" && command.run != invocation.run) {
    return command;
  }
  if (command.command == "rewind" && invocation.has("--dry-run")) {
    command = as_resume(std::move(command));
  }
  const CommandLine::Options own = std::exchange(command.options, {});
  for (std::string_view flags = kept_flags(use, command.command); !flags.empty();) {
    const std::string_view flag = take_flag(flags);
    if (flag == "*") {
      command.options.insert(command.options.end(), own.begin(), own.end());
    } else if (flag == "--yes" && (!invocation.has("--from") || has_option(own, "--from"))) {
      continue;  // it confirms only the --from of the invocation
    } else if (!has_option(own, flag) || std::ranges::count(kRepeatableOptions, flag) > 0) {
      for (const CommandLine::Option& option : invocation.options) {
        if (option_name(option) == flag) {
          command.options.push_back(option);
        }
      }
    }
  }
  if (has_option(command.options, "--dry-run")) {
    remove_option(command.options, "--restart");
  }
  return confirmed(std::move(command), invocation.can_ask);
}

CommandLine confirmed(CommandLine command, bool can_ask) {
  if (command.needs_confirmation && !can_ask && !has_option(command.options, "--dry-run")) {
    command.options = with_confirmation(std::move(command.options));
  }
  return command;
}

CommandLine::Options with_confirmation(CommandLine::Options options) {
  if (!has_option(options, "--yes")) {
    const auto restart = std::ranges::find(options, "--restart", &CommandLine::Option::flag);
    options.insert(restart == options.end() ? restart : restart + 1, {"--yes"});
  }
  return options;
}

bool is_ever_kept(std::string_view flag) {
  for (const KeptOptions& row : kKeptOptions) {
    for (std::string_view flags = row.flags; !flags.empty();) {
      if (take_flag(flags) == flag) {
        return true;
      }
    }
  }
  return false;
}

CommandLine repeated_command(const Invocation& invocation, CommandLine::Options own) {
  return complete({invocation.command, invocation.run, std::move(own)}, invocation,
                  CommandUse::repeat);
}

CommandLine plain_resume(const Invocation& invocation, CommandLine::Options own) {
  return complete({"resume", invocation.run, std::move(own)}, invocation);
}

CommandLine start_command(const Invocation& invocation, CommandLine::Options own, CommandUse use) {
  return complete({.command = "run", .options = std::move(own), .words = {invocation.recipe}},
                  invocation, use);
}

CommandLine fresh_start_command(const Invocation& invocation) {
  return start_command(invocation, {{"--fresh"}}, CommandUse::start_beside);
}

std::optional<CommandLine> restart_command(const Invocation& invocation, CommandUse use) {
  if (invocation.has("--once-for")) {
    return std::nullopt;
  }
  return start_command(invocation, {{"--restart"}}, use);
}

}  // namespace runbook
