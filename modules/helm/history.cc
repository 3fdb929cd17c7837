#include "modules/helm/history.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <tuple>

#include "engine/base/text/shown_text.h"
#include "engine/io/process/process_table.h"
#include "modules/helm/connection.h"
#include "modules/helm/record.h"

namespace runbook::helm {

namespace {

constexpr const char* kColumns =
    R"(--output=jsonpath={range .items[*]}{.metadata.labels.name}{"\t"}{.metadata.labels.version})"
    R"({"\t"}{.metadata.labels.status}{"\t"}{.metadata.uid}{"\t"}{.metadata.labels.runbook-upgrade})"
    R"({"\t"}{.metadata.labels.runbook-rollback}{"\n"}{end})";

/// Follows kColumns. kubectl downloads whole Secrets anyway, so this saves a second process.
constexpr const char* kRecords =
    R"({"records:\n"}{range .items[?(@.metadata.labels.status!="superseded")]})"
    R"({.metadata.uid}{"\t"}{.metadata.annotations.runbook-lost-fields}{"\t"})"
    R"({.data.release}{"\n"}{end})";
constexpr std::string_view kRecordsHeading = "records:\n";  // a label cannot contain a colon

/// The text up to the next `end`, which is taken off with it.
std::string taken(std::string_view& text, char end) {
  const std::string_view field = text.substr(0, text.find(end));
  text.remove_prefix(std::min(text.size(), field.size() + 1));
  return std::string(field);
}

/// Ignores a line that the output limit has truncated: record_of() reads such a record separately.
void attach_records(std::string_view lines, std::vector<Revision>& history) {
  while (lines.find('\n') != std::string_view::npos) {
    const std::string line = taken(lines, '\n');
    std::string_view fields = line;
    const auto release = std::ranges::find(history, taken(fields, '\t'), &Revision::uid);
    if (release != history.end()) {
      release->lost_fields = taken(fields, '\t');
      release->encoded_record = std::make_shared<const std::string>(fields);
    }
  }
}

void refuse_other_driver() {
  const char* driver = std::getenv("HELM_DRIVER");
  const std::string_view kept = driver == nullptr ? "" : driver;
  if (!kept.empty() && !kept.starts_with("secret")) {
    refuse(Code::helm_failed,
           fmt::format("HELM_DRIVER is {}: runbook supports only releases stored in Secrets, which "
                       "is helm's default",
                       kept),
           "unset HELM_DRIVER, or use cluster:run { … } for this release");
  }
}

bool is_helm(const std::string& program) {
  return std::filesystem::path(program).filename() == "helm";
}

/// Its program or, of a script, its interpreter's first argument is helm.
bool works_on(const std::vector<std::string>& arguments, const std::string& release) {
  const auto program = arguments.begin() + std::min<std::ptrdiff_t>(2, std::ssize(arguments));
  return std::any_of(arguments.begin(), program, is_helm) &&
         std::ranges::find(arguments, release) != arguments.end();
}

}  // namespace

std::string Revision::secret() const {
  return fmt::format("sh.helm.release.v1.{}.v{}", name, revision);
}

Task<std::vector<Revision>> history_of(Call& call, CancelPtr cancel) {
  co_return co_await history_by_name(call, release_of(call), std::move(cancel));
}

Task<std::vector<Revision>> history_by_name(Call& call, std::string release, CancelPtr cancel) {
  refuse_other_driver();
  std::vector<std::string> question = history_question(release);
  question.back() += kRecords;
  const std::string out = co_await ask_kubectl(call, std::move(question), std::move(cancel));
  const std::size_t heading = out.find(kRecordsHeading);
  std::vector<Revision> history = releases_told(out.substr(0, heading), call.text("namespace"));
  if (heading != std::string::npos) {
    attach_records(std::string_view(out).substr(heading + kRecordsHeading.size()), history);
  }
  co_return history;
}

Task<Json> record_of(Call& call, Revision release, CancelPtr cancel) {
  if (release.encoded_record) {
    co_return record_in(*release.encoded_record);
  }
  std::vector<std::string> question{"get", "secret", release.secret(),
                                    "--output=jsonpath={.data.release}"};
  const std::string data = co_await ask_kubectl(call, std::move(question), std::move(cancel));
  co_return record_in(data);
}

std::optional<Revision> deployed_revision(const std::vector<Revision>& history) {
  const auto found = std::find_if(history.rbegin(), history.rend(), [](const Revision& release) {
    return release.status == "deployed";
  });
  return found == history.rend() ? std::nullopt : std::optional(*found);
}

std::vector<std::string> history_question(const std::string& release) {
  return {"get", "secrets",
          "--selector=owner=helm" + (release.empty() ? std::string() : ",name=" + release),
          kColumns};
}

std::vector<Revision> releases_told(const std::string& out, const std::string& space) {
  std::vector<Revision> releases;
  for (std::string_view rest = out; !rest.empty();) {
    const std::string line = taken(rest, '\n');
    std::string_view fields = line;
    Revision release{.space = space, .name = taken(fields, '\t')};
    const std::string digits = taken(fields, '\t');
    std::from_chars(digits.data(), digits.data() + digits.size(), release.revision);
    release.status = taken(fields, '\t');
    release.uid = taken(fields, '\t');
    release.upgrade_mark = taken(fields, '\t');
    release.rollback_mark = taken(fields, '\t');
    if (!release.name.empty() && release.revision > 0) {
      releases.push_back(std::move(release));
    }
  }
  std::ranges::sort(releases, {}, [](const Revision& release) {
    return std::tie(release.name, release.revision);
  });
  return releases;
}

std::vector<Revision> newest_of(const std::vector<Revision>& releases) {
  std::vector<Revision> newest;
  for (const Revision& release : releases) {
    if (!newest.empty() && newest.back().name == release.name) {
      newest.pop_back();
    }
    newest.push_back(release);
  }
  return newest;
}

std::optional<int> helm_at_work(const std::string& run, const std::string& release) {
  for (const ProcessEntry& entry : list_processes()) {
    if (entry.is_alive() && environment_of(entry.pid, "RUNBOOK_RUN_ID") == run &&
        works_on(arguments_of(entry.pid), release)) {
      return entry.pid;
    }
  }
  return std::nullopt;
}

Error pending_error(const Call& call, Code code, const Revision& release) {
  const char* undo = release.revision > 1 ? "rollback {} (restores the previous revision)"
                                          : "uninstall {} (removes the partial install)";
  const std::string helm = fmt::format("{} {}", typed_helm(call, release.space),
                                       fmt::format(fmt::runtime(undo), shell_word(release.name)));
  return Error(
             code,
             fmt::format("helm release {} in namespace {} is {} (revision {}): another operation "
                         "is in progress or was interrupted",
                         release.name, release.space, release.status, release.revision),
             fmt::format(
                 "if another operation is in progress, wait for it. Otherwise run either {} delete "
                 "secret {} (discards the interrupted revision) or {}. Then runbook resume",
                 typed_kubectl(call, release.space), release.secret(), helm),
             {{"release", release.name},
              {"namespace", release.space},
              {"revision", release.revision},
              {"status", release.status}})
      .with_effect(EffectDone::none);
}

}  // namespace runbook::helm
