#include "engine/session/context/differences.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/session/context/variables.h"

namespace runbook {
namespace {

using DifferenceKind = ContextDifference::Kind;

const std::string& compared_part(const std::string& value) {
  return value;
}
const Json& compared_part(const SessionContext::Parameter& parameter) {
  return parameter.value;
}

std::string displayed_part(const std::string& value) {
  return value.empty() ? "set" : one_line(value);
}
std::string displayed_part(const SessionContext::Parameter& parameter) {
  if (parameter.value.is_null()) {
    return "not set";
  }
  return fmt::format("{} ({})", parameter_summary(parameter.value), one_line(parameter.source));
}

template <typename Map>
void compare_named_values(DifferenceKind kind, const std::optional<Map>& before,
                          const std::optional<Map>& after, std::vector<ContextDifference>& found) {
  if (!before || !after) {
    return;
  }
  std::set<std::string> names;
  for (const Map* values : {&*before, &*after}) {
    for (const auto& entry : *values) {
      names.insert(entry.first);
    }
  }
  for (const std::string& name : names) {
    const auto display = [&name](const Map& values) {
      return values.contains(name) ? displayed_part(values.at(name)) : "not set";
    };
    const bool looks_equal = before->contains(name) && after->contains(name) &&
                             compared_part(before->at(name)) == compared_part(after->at(name));
    if (looks_equal && kind != DifferenceKind::variable) {
      continue;
    }
    const bool is_unset = display(*before) == "not set" && display(*after) == "not set";
    if ((!looks_equal && !is_unset) ||
        (kind == DifferenceKind::variable && display(*before) == SessionContext::kSecret)) {
      found.push_back({kind, one_line(name), display(*before), display(*after), looks_equal,
                       before->contains(name), after->contains(name)});
    }
  }
}

/// Nomad sets these variables in every task, and their defaults select nothing.
bool is_nomad_default(const ContextDifference& difference) {
  const auto is_default = [&difference](const std::string& value) {
    return (difference.name == "NOMAD_NAMESPACE" && value == "default") ||
           (difference.name == "NOMAD_REGION" && value == "global");
  };
  return difference.kind == DifferenceKind::variable &&
         (!difference.was_set || is_default(difference.before)) &&
         (!difference.is_set || is_default(difference.after));
}

std::string modified_files_summary(const GitState& git) {
  if (!git.changes) {
    return "unknown";
  }
  return git.files.empty() ? "none" : one_line(fmt::format("{}", fmt::join(git.files, ", ")), 400);
}

void compare_git_states(const GitState& before, const GitState& after,
                        std::vector<ContextDifference>& found) {
  const bool has_both = !before.commit.empty() && !after.commit.empty();
  if (before.commit != after.commit) {
    const char* const caveat = before.may_be_stale ? " when the interrupted session started" : "";
    found.push_back({DifferenceKind::commit, "", commit_summary(before) + caveat,
                     commit_summary(after), !has_both || before.may_be_stale});
  }
  const bool is_unknown = !before.changes || !after.changes;
  const bool has_repository =
      has_both || (before.commit == after.commit && (before.changes || after.changes));
  if (has_repository && (is_unknown || before.changes != after.changes)) {
    found.push_back({DifferenceKind::files, "", modified_files_summary(before),
                     modified_files_summary(after), is_unknown});
  }
}

/// Unlike a rewind, --rerun also works after the run has succeeded.
Sentence kept_steps_advice(const std::string& run) {
  return format_sentence(
      ". Finished steps and items do not run again with these files. To repeat them, with their "
      "side effects, name each one: {}",
      CommandLine{"resume", run, {{"--rerun STEP"}}});
}

}  // namespace

Sentence ContextDifference::sentence() const {
  const char* const verdict = is_unknown ? "cannot be compared" : "has changed";
  const std::string change =
      before == after ? verdict : fmt::format("was {} and is now {}", before, after);
  switch (kind) {
    case Kind::parameter:
      return fmt::format("the parameter {} {}", name, change);
    case Kind::option:
      return fmt::format("the option {} {}", name, change);
    case Kind::variable:
      return file.empty() ? fmt::format("the environment variable {} {}", name, change)
                          : fmt::format("{} {}", one_line(file), change);
    case Kind::cluster_setting:
      return fmt::format("the cluster setting {} {}", name, verdict);
    case Kind::commit:
      return name.empty() ? "the Git commit " + change
                          : fmt::format("the Git commit changed during {}, from {} to {}", name,
                                        before, after);
    case Kind::files:
      break;
  }
  const Sentence consequence = name.empty() ? Sentence() : kept_steps_advice(name);
  if (before == after) {
    return is_unknown
               ? "the project's files cannot be compared, because their Git status is not available"
               : "at least one of these uncommitted files has changed: " + after + consequence;
  }
  return format_sentence("the uncommitted changes {} (before: {}; now: {}){}",
                         is_unknown ? verdict : "are different", before, after, consequence);
}

std::vector<ContextDifference> context_differences(const SessionContext& before,
                                                   const SessionContext& after) {
  std::vector<ContextDifference> found;
  compare_named_values(DifferenceKind::parameter, before.parameters, after.parameters, found);
  compare_named_values(DifferenceKind::option, before.options, after.options, found);
  compare_named_values(DifferenceKind::variable, before.variables, after.variables, found);
  std::erase_if(found, is_nomad_default);
  // A new override is deliberate, but one that is gone would silently select the file's value.
  std::erase_if(found, [](const ContextDifference& difference) {
    return difference.kind == DifferenceKind::variable && difference.after == kOverridesEnvFile;
  });
  // Earlier versions did not record it, and neither does a session in which it sets a parameter.
  std::erase_if(found, [](const ContextDifference& difference) {
    return difference.kind == DifferenceKind::variable && difference.name == kDatabaseUrl &&
           !difference.was_set;
  });
  compare_named_values(DifferenceKind::cluster_setting, before.cluster, after.cluster, found);
  if (before.git && after.git) {
    compare_git_states(*before.git, *after.git, found);
  }
  return found;
}

}  // namespace runbook
