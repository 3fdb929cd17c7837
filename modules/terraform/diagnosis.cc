#include "modules/terraform/diagnosis.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "modules/terraform/lock.h"

namespace runbook::terraform {

namespace {

using tool::Prospect;
using tool::Row;

constexpr std::size_t kParagraph = 700;

constexpr Row unsaved(std::string_view words) {
  return {words, Code::terraform_state_unsaved,
          "changes were applied, but the state could not be saved"};
}
constexpr Row login(std::string_view words, std::string_view hint) {
  return {words, Code::terraform_login, "the backend or a provider rejected the credentials", hint};
}
constexpr std::string_view kHttpLogin =
    "set the credentials with env = { TF_HTTP_USERNAME = …, TF_HTTP_PASSWORD = … }; then runbook "
    "resume";
constexpr std::string_view kAwsLogin =
    "to check the credentials, run: aws sts get-caller-identity; to renew them, run: aws sso "
    "login; then runbook resume";
constexpr Row missing(std::string_view words) {
  return {words, Code::terraform_provider, "a provider or module is unavailable",
          "to see which module requires the provider, run: {terraform} providers; check the "
          "network or the mirror, then runbook resume"};
}
constexpr Row unset(std::string_view words, std::string_view sentence) {
  return {words, Code::terraform_config, sentence,
          "correct vars = { NAME = … } in the recipe, then runbook resume"};
}
constexpr Row silent(std::string_view words) {
  return {
      words, Code::tool_failed, "the backend or a provider did not respond",
      "check that the backend or the provider's API is running and reachable; then runbook resume",
      Prospect::passes};
}
constexpr Row other_workspace(std::string_view words) {
  return {words, Code::terraform_workspace, "the backend does not accept this workspace",
          "set workspace = \"NAME\" to a workspace that the .tf files select, then runbook resume"};
}
constexpr std::string_view kBackendChanged =
    "the backend configuration has changed since this directory was initialised";
constexpr std::string_view kLockOutdated =
    "the lock file has another provider version than the configuration requires";
constexpr Row moved(std::string_view words) {
  return {words, Code::terraform_backend, kBackendChanged,
          "to copy the state to the new backend, run: {terraform} init -migrate-state; to switch "
          "without copying the state, use -reconfigure instead"};
}

// The first that is found counts: that a state is not stored must not be lost among other errors.
constexpr std::array kRows{
    unsaved("Failed to persist state"),
    unsaved("Failed to save state"),
    Row{"Saved plan is stale", Code::terraform_stale, "the state has changed since the plan"},
    Row{"Saved plan does not match", Code::terraform_stale, "the state has changed since the plan"},
    login("requires auth", kHttpLogin),
    login("invalid auth", kHttpLogin),
    login("ExpiredToken", kAwsLogin),
    login("NoCredentialProviders", kAwsLogin),
    login("No valid credential sources", kAwsLogin),
    login("no valid credential sources", kAwsLogin),
    moved("Backend configuration changed"),
    moved("configuration block has changed"),
    Row{"Saving a generated plan is currently not supported", Code::terraform_backend,
        "the workspace uses remote execution, which does not support saved plans",
        "set the workspace's execution mode to Local"},
    Row{"workspaces not supported", Code::terraform_workspace,
        "this backend does not support named workspaces", "remove the workspace option"},
    Row{"Currently selected workspace", Code::terraform_workspace, "there is no such workspace"},
    other_workspace("default workspace not supported"),
    other_workspace("conflicts with TF_WORKSPACE"),
    other_workspace("is not consistent with the workspace"),
    other_workspace("Invalid workspace selection"),
    Row{"Failed to read variables file", Code::terraform_config, "a variables file is unreadable",
        "correct the file or the var_files option (paths are relative to the cwd option); then "
        "runbook resume"},
    unset("No value for required variable", "a required variable has no value"),
    unset("Ephemeral variable must be set", "an ephemeral variable has no value"),
    unset("Invalid value for input variable", "a variable has a value of the wrong type"),
    unset("Invalid value for variable", "the value of a variable failed validation"),
    Row{"No configuration files", Code::terraform_config, "the directory has no .tf files",
        "set the cwd option to the directory that contains the .tf files"},
    Row{"does not match configured version constraint", Code::terraform_provider, kLockOutdated,
        "run: {terraform} init -upgrade -backend=false, then runbook resume\nor call terraform.run "
        "{ 'init', '-upgrade' } in a step before the handle is created"},
    missing("Failed to query available provider"),
    missing("Failed to install provider"),
    missing("Inconsistent dependency lock file"),
    missing("Required plugins are not installed"),
    missing("Could not load plugin"),
    missing("Module not installed"),
    missing("Failed to download module"),
    missing("Unreadable module directory"),
    silent("connection refused"),
    silent("no such host"),
    silent("network is unreachable"),
    silent("i/o timeout"),
};

void append(std::string& text, std::string_view line) {
  text += text.empty() ? "" : " ";
  text += trimmed(line);
}

std::string_view after_cli_problems(std::string_view err) {
  constexpr std::string_view kEnd = "may not behave as intended.";
  const std::size_t end = err.find(kEnd);
  return end == std::string_view::npos ? err : err.substr(end + kEnd.size());
}

/// One of the errors that a command has printed.
struct Diagnostic {
  std::string summary, detail;  ///< each on one line
  std::string address;          ///< of the resource; mostly empty while it plans
  std::string place;            ///< "main.tf:14"

  /// "main.tf:14: summary: detail", cut to a paragraph.
  std::string text() const {
    const std::string where = !place.empty() && address.empty() ? place : address;
    return tool::without_middle(fmt::format("{}{}{}{}{}", where, where.empty() ? "" : ": ", summary,
                                            detail.empty() ? "" : ": ", detail),
                                kParagraph);
  }
};

// "Error: SUMMARY", perhaps a paragraph "with ADDRESS, on FILE line N, …" with a piece of the file
// and the values in it, then the detail; wrapped at 78 letters.
std::vector<Diagnostic> diagnostics_in(std::string_view err) {
  enum class Part { none, summary, next, place, detail };
  std::vector<Diagnostic> found;
  Part part = Part::none;
  std::istringstream lines(without_frame(after_cli_problems(err)));
  for (std::string whole; std::getline(lines, whole);) {
    const std::string_view line = trimmed(whole);
    if (line.starts_with("Error: ")) {
      found.push_back({.summary = std::string(line.substr(7)), .detail{}, .address{}, .place{}});
      part = Part::summary;
      continue;
    }
    if (line.starts_with("Warning: ") || part == Part::none) {
      part = Part::none;
      continue;
    }
    if (line.empty()) {
      part = part == Part::summary ? Part::next : part == Part::place ? Part::detail : part;
      continue;
    }
    if (part == Part::next) {
      part = line.starts_with("with ") || line.starts_with("on ") ? Part::place : Part::detail;
    }
    Diagnostic& last = found.back();
    if (part == Part::summary) {
      append(last.summary, line);
    } else if (part == Part::detail) {
      append(last.detail, line);
    } else if (line.starts_with("with ") && line.ends_with(',')) {
      last.address = line.substr(5, line.size() - 6);
    } else if (last.place.empty()) {
      last.place = place_in(line);
    }
  }
  return found;
}

Error locked_error(const Lock& lock) {
  const std::string since = lock.created.empty() ? "" : fmt::format(" since {} UTC", lock.created);
  const std::string action = lock.action.empty() ? "" : fmt::format(" ({})", lock.action);
  Error error(
      Code::terraform_locked,
      lock.who.empty()
          ? fmt::format(
                "the state is locked (lock ID {}); this backend does not report the lock holder",
                lock.id)
          : fmt::format("the state is locked by {}{}{}", lock.who, since, action),
      fmt::format("wait for the lock to be released, then runbook resume. Only if the lock holder "
                  "is no longer running, run: {} force-unlock {}",
                  kTyped, shell_word(lock.id)),
      {{"lock", lock.id}, {"who", lock.who}, {"since", lock.created}});
  return tool::with_prospect(std::move(error), Prospect::passes);
}

/// Returns "Failure! 1 passed, 2 failed." if `terraform test` printed such a line.
std::string failed_tests_in(const std::string& out) {
  const std::size_t at = out.rfind("\nFailure! ");
  return at == std::string::npos ? "" : out.substr(at + 1, out.find('\n', at + 1) - at - 1);
}

/// Returns the first diagnostic that has the row's words, or the first of all. REQUIRES: !empty().
const Diagnostic& cause_among(const std::vector<Diagnostic>& all, const Row* row) {
  const auto found = std::ranges::find_if(all, [&](const Diagnostic& one) {
    return row != nullptr &&
           (one.summary + ": " + one.detail).find(row->words) != std::string::npos;
  });
  return found == all.end() ? all.front() : *found;
}

}  // namespace

std::string place_in(std::string_view line) {
  const std::size_t number = line.find(" line ");
  if (!line.starts_with("on ") || number == std::string_view::npos) {
    return "";
  }
  const std::size_t digits = number + 6;
  const std::size_t end = std::min(line.find_first_not_of("0123456789", digits), line.size());
  if (line.starts_with("on /dev/")) {
    return "vars";  // variables.cc gave them so
  }
  return fmt::format("{}:{}", line.substr(3, number - 3), line.substr(digits, end - digits));
}

bool reports_error(std::string_view err) {
  return !diagnostics_in(err).empty();
}

bool lacks_workspace(std::string_view err) {
  constexpr std::array kAbsent{"default workspace not supported", "Currently selected workspace",
                               "No existing workspaces", "Failed to select workspace"};
  return std::ranges::any_of(
      kAbsent, [&](const char* words) { return err.find(words) != std::string_view::npos; });
}

std::string without_frame(std::string_view text) {
  std::string plain(text);
  for (const std::string_view line : {"│", "╷", "╵"}) {
    for (std::size_t at = 0; (at = plain.find(line, at)) != std::string::npos;) {
      plain.replace(at, line.size(), "");
    }
  }
  return plain;
}

Error diagnose(const tool::Failure& failure) {
  // After a failure to release it, terraform prints its own lock.
  const bool is_own_lock = failure.err.find("Error releasing the state lock") != std::string::npos;
  if (const auto lock = lock_in(failure.err); lock && !is_own_lock) {
    return locked_error(*lock);
  }
  const std::vector<Diagnostic> all = diagnostics_in(failure.err);
  std::string text;
  for (const Diagnostic& one : all) {
    append(text, one.summary + ": " + one.detail);
  }
  if (all.empty()) {
    text = one_line(without_frame(failure.err), failure.err.size());
    if (const std::size_t error = text.find("Error "); error != std::string::npos) {
      text.erase(0, error);  // "Error refreshing state: …", behind warnings
    }
  }
  const Row* row = tool::row_of(kRows, text);
  const std::string said =
      all.empty() ? tool::without_middle(text, kParagraph) : cause_among(all, row).text();
  if (row != nullptr) {
    Error error(row->code, fmt::format("{}: {}", row->sentence, said), std::string(row->hint));
    if (row->sentence == kBackendChanged) {
      error.detail["backend_changed"] = true;
    }
    if (row->sentence == kLockOutdated) {
      error.detail["needs_upgrade"] = true;
    }
    return tool::with_prospect(std::move(error), row->prospect);
  }
  const std::string tests = failure.command.ends_with(" test") ? failed_tests_in(failure.out) : "";
  if (!tests.empty()) {
    return tool::with_prospect(
        Error(Code::tool_failed, fmt::format("{}: {} {}", failure.command, tests, said),
              "to see all failed tests, run: runbook logs; fix them, then runbook resume"),
        Prospect::stays);
  }
  if (!all.empty() && !all.front().place.empty() && all.front().address.empty()) {
    return tool::with_prospect(Error(Code::terraform_config, said), Prospect::stays);
  }
  if (text.empty()) {
    return tool::unclassified(failure);
  }
  return tool::with_prospect(
      Error(Code::tool_failed, fmt::format("{} failed: {}", failure.command, said)),
      Prospect::stays);
}

}  // namespace runbook::terraform
