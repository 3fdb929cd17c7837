#include "engine/step/values/variables.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include <boost/algorithm/string/replace.hpp>

#include "engine/base/json_field.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/valid_text.h"
#include "engine/io/process/added_variables.h"
#include "engine/step/session.h"

namespace runbook {
namespace {

/// `patterns` are separated by spaces. Each may start or end with a wildcard.
bool matches_variable(std::string_view patterns, std::string_view name) {
  while (!patterns.empty()) {
    const std::string_view pattern = patterns.substr(0, patterns.find(' '));
    patterns.remove_prefix(std::min(patterns.size(), pattern.size() + 1));
    if (name == pattern || (pattern.starts_with('*') && name.ends_with(pattern.substr(1))) ||
        (pattern.ends_with('*') && name.starts_with(pattern.substr(0, pattern.size() - 1)))) {
      return true;
    }
  }
  return false;
}

constexpr std::string_view kSessionVariables =
    "_ BASH* COLORTERM COLUMNS DBUS_SESSION_BUS_ADDRESS DISPLAY EDITOR GPG_TTY HOME HOSTNAME "
    "INVOCATION_ID JOURNAL_STREAM LANG LANGUAGE LC_* LINES LOGNAME MAIL OLDPWD PAGER PATH PWD "
    "SHELL SHLVL SSH_AGENT_PID SSH_AUTH_SOCK SSH_CLIENT SSH_CONNECTION SSH_TTY STY SUDO_* TERM "
    "TERM_* TMPDIR TMUX TMUX_PANE USER WAYLAND_DISPLAY WINDOWID XAUTHORITY XDG_* "
    "CI CI_* RUNBOOK_JOB RUNBOOK_PROJECT RUNBOOK_WORKSPACE";

/// Elsewhere, a name such as BUILD_NUMBER or GITHUB_REPOSITORY is the user's own.
struct JobSystem {
  const char* marker;
  std::string_view variables;
};
constexpr std::array kJobSystems{
    JobSystem{"GITHUB_ACTIONS", "GITHUB_* RUNNER_* ACTIONS_*"},
    JobSystem{"GITLAB_CI", "GITLAB_*"},
    JobSystem{"JENKINS_URL",
              "BUILD_DISPLAY_NAME BUILD_ID BUILD_NUMBER BUILD_TAG BUILD_URL EXECUTOR_NUMBER "
              "GIT_BRANCH GIT_COMMIT GIT_PREVIOUS_* JENKINS_* JOB_BASE_NAME JOB_NAME JOB_URL "
              "NODE_LABELS NODE_NAME STAGE_NAME WORKSPACE WORKSPACE_TMP"},
    JobSystem{"BUILDKITE", "BUILDKITE*"},
    JobSystem{"CIRCLECI", "CIRCLE*"},
    JobSystem{"TRAVIS", "TRAVIS*"},
    JobSystem{"DRONE", "DRONE*"},
    JobSystem{"BITBUCKET_BUILD_NUMBER", "BITBUCKET_*"},
    JobSystem{"CODEBUILD_BUILD_ID", "CODEBUILD_*"},
    JobSystem{"TEAMCITY_VERSION", "BUILD_NUMBER BUILD_VCS_NUMBER* TEAMCITY_*"},
    JobSystem{"TF_BUILD", "AGENT_* BUILD_* PIPELINE_WORKSPACE SYSTEM_*"},
    JobSystem{"KUBERNETES_SERVICE_HOST", "KUBERNETES_PORT* KUBERNETES_SERVICE_*"},
    JobSystem{"NOMAD_ALLOC_ID",
              "NOMAD_ALLOC_* NOMAD_JOB_* NOMAD_SECRETS_DIR NOMAD_SHORT_ALLOC_ID NOMAD_TASK_*"}};

// names_secret() would also exempt TOKEN_ADDRESS.
constexpr std::string_view kCredentialVariables =
    "*PASSWORD *SECRET *TOKEN *PRIVATE_KEY *API_KEY *ACCESS_KEY *MNEMONIC";

VariableVersions inherited_versions(const RunState& state, const std::string& name) {
  return records::kInheritedVariable.find(state, name).value_or(VariableVersions());
}

}  // namespace

bool is_ambient_variable(std::string_view name) {
  return matches_variable(kSessionVariables, name) ||
         std::ranges::any_of(kJobSystems, [name](const JobSystem& system) {
           return matches_variable(system.variables, name) &&
                  find_variable(system.marker) != nullptr;
         });
}

const char* find_exported_variable(const std::string& name) {
  const char* text = find_variable(name);
  return text == nullptr || is_ambient_variable(name) || is_left_to_env_files(name) ? nullptr
                                                                                    : text;
}

std::optional<std::string> comparable_variable(const Session& session, const std::string& name) {
  const char* exported = find_exported_variable(name);
  if (exported == nullptr || matches_variable(kCredentialVariables, name)) {
    return std::nullopt;
  }
  std::string text = mask_url_passwords(valid_text(exported)).get<std::string>();
  if (session.vault.is_masked_in(text)) {
    return std::nullopt;
  }
  if (const std::string root = session.settings.root.string(); root.size() > 1) {
    text = boost::replace_all_copy(text + '/', root + '/', "$ROOT/");
  }
  return text;
}

// Quotes are ignored, because an inner shell or envsubst may expand what this shell does not.
std::set<std::string> expanded_variables(const Json& options) {
  constexpr std::string_view kNameCharacters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
  const std::string script = string_field(options, "script");
  const auto own = options.find("env");
  std::set<std::string> names;
  for (std::size_t at = script.find('$'); at != std::string::npos; at = script.find('$', at + 1)) {
    const bool has_brace = script.compare(at + 1, 1, "{") == 0;
    const bool has_parentheses = script.compare(at + 1, 2, "((") == 0;
    std::size_t begin = at + 1;
    std::size_t end = begin;
    if (has_brace) {
      begin = end = script.find_first_not_of("#!", at + 2);
    } else if (has_parentheses) {  // any word of an arithmetic expression is a variable
      end = std::min(script.find("))", at), script.size());
    }
    while (begin <= end && begin < script.size()) {
      const std::size_t stop =
          std::min(script.find_first_not_of(kNameCharacters, begin), script.size());
      names.insert(script.substr(begin, stop - begin));
      begin = stop + 1;
    }
  }
  std::erase_if(names, [&](const std::string& name) {
    return name.empty() || (own != options.end() && own->contains(name));
  });
  return names;
}

const VariableVersion* version_at(const VariableVersions& versions, Sequence event) {
  const auto later = std::ranges::upper_bound(versions, event, {}, &VariableVersion::since);
  return later == versions.begin() ? nullptr : &*(later - 1);
}

bool has_inherited_change(const Session& session, const std::string& name, Sequence done,
                          Sequence accepted) {
  const VariableVersions versions = inherited_versions(session.state(), name);
  const auto differs = [&versions](Sequence event) {
    const VariableVersion* then = version_at(versions, event);
    return then != nullptr && then->value != versions.back().value;
  };
  return differs(done) && differs(std::max(done, accepted)) &&
         comparable_variable(session, name).has_value();
}

bool is_allowed_variable(const RunState& state, const std::string& name) {
  const std::uint32_t sessions = records::kAllowedVariable.find(state, name).value_or(0);
  if (sessions == 0 || sessions >= state.starts.size()) {
    return sessions != 0;
  }
  const auto is_covered = [&](const VariableVersions& versions) {
    return versions.empty() || versions.back().since < state.starts[sessions];
  };
  return is_covered(inherited_versions(state, name)) &&
         is_covered(records::kCorrectedVariable.find(state, name).value_or(VariableVersions()));
}

std::string changed_variable_of_call(const Session& session, const CallState& call,
                                     Sequence accepted) {
  if (call.primitive != "process.sh") {
    return {};
  }
  for (const std::string& name : expanded_variables(call.arguments)) {
    if (has_inherited_change(session, name, call.begun, accepted) &&
        !is_allowed_variable(session.state(), name)) {
      return name;
    }
  }
  return {};
}

Json variables_version(const Session& session) {
  const RunState& state = session.state();
  Json version;
  for (const auto& [name, versions] : records::kCorrectedVariable.all(state)) {
    version.push_back(
        {name, versions.empty() ? 0 : versions.back().since, is_allowed_variable(state, name)});
  }
  for (const auto& [name, versions] : records::kInheritedVariable.all(state)) {
    if (versions.size() > 1) {
      version.push_back({name, versions.back().since, is_allowed_variable(state, name),
                         comparable_variable(session, name).has_value()});
    }
  }
  return version;
}

}  // namespace runbook
