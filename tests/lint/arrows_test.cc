// Who may include whom. An arrow reaches all that its end reaches.
#include <map>
#include <regex>
#include <set>

#include "tests/lint/tree.h"
#include "tests/support/catch.h"

using namespace runbook::lint;

namespace {

using Folders = std::set<std::string>;

const std::map<std::string, Folders> kArrows = {
    {"base", {}},
    {"io", {"base"}},
    {"store", {"io", "base"}},
    {"journal", {"store", "io", "base"}},
    {"files", {"journal", "io", "base"}},
    {"advice", {"journal", "base"}},
    {"step", {"files", "advice", "io", "base"}},
    {"module", {"step", "io", "base"}},
    {"lua", {"module", "io", "base"}},
    {"service", {"io", "base"}},
    {"recipe", {"lua", "base"}},
    {"session", {"recipe", "service"}},
    {"resume", {"session"}},
    {"operator", {"resume"}},
    {"runner", {"operator"}},
    {"check", {"recipe", "lua", "base"}},
    {"view", {"advice", "base"}},
    {"report", {"view", "step"}},
    {"web", {"report", "operator"}},
    {"notify", {"recipe", "view"}},
    {"plan", {"runner", "check", "view"}},
    {"cluster", {"runner", "view"}},
    {"testing", {"plan"}},
    {"cli", {"cluster", "runner", "check", "view", "service", "testing", "web", "notify"}},
};

/// Includes between an engine folder and its subfolders. Each subfolder needs a row.
const std::map<std::string, Folders> kInnerArrows = {
    // One layer: errors use text and JSON, whose readers use files and hashes.
    {"engine/base", {"engine/base/fs", "engine/base/numbers", "engine/base/text"}},
    {"engine/base/fs", {"engine/base"}},
    {"engine/base/numbers", {"engine/base"}},
    {"engine/base/text", {"engine/base"}},
    {"engine/base/formats", {"engine/base"}},
    {"engine/base/secrets", {"engine/base/formats"}},
    {"engine/store/postgres", {"engine/store"}},
    {"engine/journal/events", {}},
    // One layer: the other subfolders read the run's state, and the fold uses their records.
    {"engine/journal",
     {"engine/journal/events", "engine/journal/locations", "engine/journal/loops",
      "engine/journal/notices", "engine/journal/records", "engine/journal/stops",
      "engine/journal/waits"}},
    {"engine/journal/locations", {"engine/journal"}},
    {"engine/journal/loops", {"engine/journal"}},
    {"engine/journal/notices", {}},
    {"engine/journal/records", {"engine/journal"}},
    {"engine/journal/stops", {"engine/journal"}},
    {"engine/journal/waits", {"engine/journal"}},
    // One layer: error reports use the shared wording, and a run's page includes their advice.
    {"engine/view", {"engine/view/errors", "engine/view/output"}},
    {"engine/view/output", {"engine/view"}},
    {"engine/view/errors", {"engine/view"}},
    {"engine/view/formats", {"engine/view"}},
    {"engine/io/terminal", {"engine/io"}},
    {"engine/io/process", {"engine/io/terminal"}},
    {"engine/io/http", {"engine/io"}},
    {"engine/io/rpc", {"engine/io/http", "engine/io/process"}},
    {"engine/files/git", {"engine/files"}},
    {"engine/files/inputs", {"engine/files/git"}},
    {"engine/files/edits", {"engine/files/git"}},
    {"engine/step/replay/rules", {}},
    // One layer: steps and calls use the subfolders, which use the session.
    {"engine/step",
     {"engine/step/loops", "engine/step/moves", "engine/step/replay", "engine/step/values"}},
    {"engine/step/loops", {"engine/step"}},
    {"engine/step/moves", {"engine/step"}},
    {"engine/step/replay", {"engine/step", "engine/step/replay/rules", "engine/step/values"}},
    {"engine/step/values", {"engine/step"}},
    // One layer: a call resolves its secrets, which the call's result can extend.
    {"engine/lua/calls", {"engine/lua", "engine/lua/calls/secrets"}},
    {"engine/lua/calls/secrets", {"engine/lua/calls"}},
    {"engine/lua/globals", {"engine/lua/calls"}},
    // One layer: the stages of a session call the subfolders, which use its options.
    {"engine/session", {"engine/session/context", "engine/session/location"}},
    {"engine/session/context", {"engine/session"}},
    {"engine/session/location", {"engine/session"}},
    // One layer: a run's checks call each subject, and a subject may check a copy of the run.
    {"engine/resume",
     {"engine/resume/checkout", "engine/resume/code", "engine/resume/files",
      "engine/resume/other_runs", "engine/resume/parameters"}},
    {"engine/resume/checkout", {"engine/resume"}},
    {"engine/resume/code", {"engine/resume"}},
    {"engine/resume/files", {"engine/resume"}},
    {"engine/resume/other_runs", {"engine/resume"}},
    {"engine/resume/parameters", {"engine/resume"}},
    {"engine/web/http", {}},
    {"engine/web/model", {"engine/web/http"}},
    {"engine/web/actions", {"engine/web/model"}},
    {"engine/web/pages", {"engine/web/actions"}},
    {"engine/web", {"engine/web/pages"}},
    {"engine/cli/reference", {}},
    // One layer: a start executes sessions, and a dry run checks --once-for as a start does.
    {"engine/cli/shared", {"engine/cli/reference", "engine/cli/start"}},
    {"engine/cli/start", {"engine/cli/shared"}},
    {"engine/cli/commands", {"engine/cli/shared"}},
    {"engine/cli/doctor", {"engine/cli/shared"}},
    {"engine/cli/completion", {"engine/cli/commands"}},
    {"engine/cli", {"engine/cli/completion", "engine/cli/doctor"}},
};

/// Families of modules that build on others; all others stand alone.
const std::map<std::string, Folders> kModuleArrows = {
    {"compose", {"docker"}}, {"devspace", {"helm"}},    {"hardhat", {"eth"}}, {"helm", {"kubectl"}},
    {"http", {"fs"}},        {"process", {"fs"}},       {"ssh", {"process"}}, {"systemd", {"ssh"}},
    {"template", {"fs"}},    {"safe", {"eth", "state"}}};

/// What every module in Lua may require by its bare name: no library of a project replaces these.
const Folders kForAll = {"crypto",  "data",    "fs",   "http", "json",
                         "process", "service", "time", "yaml"};

using Arrows = std::map<std::string, Folders>;

Folders reach(const Arrows& arrows, const std::string& folder, Folders reached = {}) {
  if (!reached.insert(folder).second) {
    return reached;
  }
  const auto next = arrows.find(folder);
  for (const std::string& one : next == arrows.end() ? Folders() : next->second) {
    reached = reach(arrows, one, reached);
  }
  return reached;
}

/// "json" of `require 'json'`, without what comments show.
std::vector<std::string> required_by(const File& file) {
  static const std::regex kRequire(R"(\brequire *\(? *['"]([^'"]+)['"])");
  std::vector<std::string> required;
  for (const std::string& line : split(file.text, '\n')) {
    const std::string code = line.substr(0, line.find("--"));
    for (std::sregex_iterator found(code.begin(), code.end(), kRequire), end; found != end;
         ++found) {
      required.push_back((*found)[1]);
    }
  }
  return required;
}

/// "base" of "engine/base/error.h"; empty for files beside the folders.
std::string second_level(const std::string& path) {
  const auto parts = split(path, '/');
  return parts.size() > 2 ? parts[1] : "";
}

bool may_module_include(const std::string& module, const std::string& included) {
  static const Folders kDeclaring = {"engine/step/effect.h",
                                     "engine/store/store.h",
                                     "engine/service/service.h",
                                     "modules/modules.h",
                                     "modules/declaration.h",
                                     "modules/plain_option.h",
                                     "modules/tool.h",
                                     "modules/passed_command.h",
                                     "modules/streams.h",
                                     "modules/hashed_bytes.h",
                                     "modules/hcl.h",
                                     "modules/masks.h",
                                     "modules/input_text.h",
                                     "modules/interruption.h",
                                     "modules/rollback_rule.h",
                                     "modules/content_check.h",
                                     "engine/store/shared_store.h",
                                     "engine/step/masked_diff.h",
                                     "modules/diff_option.h",
                                     "engine/journal/stops/conflict.h",
                                     "engine/step/replay/rules/deployment_log.h"};
  return kDeclaring.contains(included) || included.starts_with("engine/base/") ||
         included.starts_with("engine/io/") || included.starts_with("engine/module/") ||
         (included.starts_with("modules/") &&
          reach(kModuleArrows, module).contains(second_level(included)));
}

/// Returns a line for each include that points the wrong way inside an engine folder.
std::vector<std::string> backward_includes(const std::vector<File>& files) {
  std::vector<std::string> complaints;
  for (const File& file : files) {
    const std::string part = "engine/" + second_level(file.path);
    if (!file.path.starts_with(part + "/") || !is_cpp(file)) {
      continue;
    }
    const std::string folder = folder_of(file.path);
    if (folder != part && !kInnerArrows.contains(folder)) {
      complaints.push_back(file.path + ": " + folder + " has no row in kInnerArrows");
      continue;
    }
    const Folders allowed = reach(kInnerArrows, folder);
    for (const std::string& included : includes_of(file)) {
      if (included.starts_with(part + "/") && !allowed.contains(folder_of(included))) {
        complaints.push_back(file.path + " includes " + included);
      }
    }
  }
  return complaints;
}

}  // namespace

TEST_CASE("Includes between the subfolders of an engine folder point one way", "[lint]") {
  expect_none(backward_includes(all_files()));
}

TEST_CASE("A backward include and an unlisted subfolder are found", "[lint]") {
  const std::string text = "#include \"engine/io/http/http.h\"\n";
  CHECK(backward_includes({{"engine/io/rpc/a.cc", text}, {"engine/step/a.cc", text}}).empty());
  CHECK(backward_includes({{"engine/io/a.cc", text},
                           {"engine/io/process/a.cc", text},
                           {"engine/io/new/a.cc", ""}}) ==
        std::vector<std::string>{"engine/io/a.cc includes engine/io/http/http.h",
                                 "engine/io/process/a.cc includes engine/io/http/http.h",
                                 "engine/io/new/a.cc: engine/io/new has no row in kInnerArrows"});
}

TEST_CASE("Every engine folder has its arrows, and follows them", "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    const std::string folder = second_level(file.path);
    if (!file.path.starts_with("engine/") || !is_cpp(file) || folder.empty()) {
      continue;
    }
    if (!kArrows.contains(folder)) {
      complaints.push_back(file.path + ": engine/" + folder + " has no row in kArrows");
      continue;
    }
    const Folders allowed = reach(kArrows, folder);
    for (const std::string& included : includes_of(file)) {
      if (included.starts_with("modules/") || included.starts_with("tests/") ||
          (included.starts_with("engine/") && !allowed.contains(second_level(included)))) {
        complaints.push_back(file.path + " includes " + included);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Every row is of a folder that there is", "[lint]") {
  Folders folders;
  for (const File& file : all_files()) {
    folders.insert(folder_of(file.path));
  }
  std::vector<std::string> complaints;
  const auto check = [&](const std::string& folder) {
    if (!folders.contains(folder)) {
      complaints.push_back("there is no " + folder);
    }
  };
  for (const auto& [folder, reached] : kArrows) {
    check("engine/" + folder);
  }
  for (const auto& [folder, reached] : kInnerArrows) {
    check(folder);
  }
  for (const auto& [module, families] : kModuleArrows) {
    check("modules/" + module);
  }
  expect_none(complaints);
}

TEST_CASE("Modules include what declares a primitive, and the families that they build on",
          "[lint]") {
  std::vector<std::string> complaints;
  for (const File& file : all_files()) {
    const std::string module = second_level(file.path);
    if (!file.path.starts_with("modules/") || !is_cpp(file) || module.empty()) {
      continue;
    }
    for (const std::string& included : includes_of(file)) {
      const bool ours = !included.starts_with('<');
      if (ours && !may_module_include(module, included)) {
        complaints.push_back(file.path + " includes " + included);
      }
    }
  }
  expect_none(complaints);
}

TEST_CASE("Modules in Lua require what no library replaces, and the families that they build on",
          "[lint]") {
  constexpr std::string_view kBuiltin = "runbook.";
  std::vector<std::string> complaints;
  std::size_t count = 0;
  for (const File& file : all_files()) {
    const std::string module = second_level(file.path);
    if (module.empty() || folder_of(file.path) != "modules/" + module ||
        !file.path.ends_with(".lua")) {
      continue;
    }
    for (const std::string& name : required_by(file)) {  // "runbook.docker.client" is of docker
      const bool is_allowed = name.starts_with(kBuiltin)
                                  ? reach(kModuleArrows, module).contains(split(name, '.').at(1))
                                  : kForAll.contains(name);
      if (!is_allowed) {
        complaints.push_back(file.path + " requires " + name);
      }
      ++count;
    }
  }
  expect_none(complaints);
  CHECK(count > 10);
}
