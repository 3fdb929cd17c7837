#include "modules/terraform/saved_plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/fs/file.h"
#include "engine/base/text/utf8.h"
#include "modules/terraform/state_file.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

constexpr std::chrono::days kOldest{14};
constexpr const char* kUntilEnd = "until_end";  // the engine removes it when the run has ended
constexpr const char* kPrefix = "terraform-";   // of our files there

/// The same for all attempts: "FINGERPRINT.ATTEMPT STEP" without the attempt.
std::string own_name(const Call& call) {
  std::string name = call.origin().call;
  const std::size_t dot = name.find('.');
  return dot == std::string::npos ? name : name.erase(dot, name.find(' ') - dot);
}

std::string plan_id(const fs::path& file) {
  return to_hex(sha256(read_file(file, kLargestPlan))).substr(0, 12);
}

/// It was never begun, and the state that it was made for was written since: terraform refuses it.
bool is_stale(const SavedPlan& plan, const SavedPlan& newer) {
  const Json& before = plan.about.at("before");  // { lineage, serial }; null, where there was none
  const Json& now = newer.about.at("before");
  // The option `env` can select another state for the same workspace key.
  return plan.end().empty() && plan.about.at("workspace") == newer.about.at("workspace") &&
         before != now && is_at_least(now, before);
}

/// Of all runs: nobody may ever go on with those that were left in the middle.
void remove_old_plans(const fs::path& runs) {
  const auto oldest = fs::file_time_type::clock::now() - kOldest;
  std::error_code gone;  // another run may remove the same
  for (const auto& run : fs::directory_iterator(runs, gone)) {
    for (const auto& file : fs::directory_iterator(run.path() / kUntilEnd, gone)) {
      if (file.path().filename().string().starts_with(kPrefix) &&
          file.last_write_time(gone) < oldest) {
        fs::remove(file.path(), gone);
      }
    }
  }
}

/// Makes the directory in a workspace key relative. Older versions recorded it as an absolute path.
std::string relative_key(Call& call, const std::string& key) {
  const std::string root = call.host().root.string();
  const bool is_inside = key.starts_with(root + "/") || key.starts_with(root + " ");
  return is_inside ? "." + key.substr(root.size()) : key;
}

}  // namespace

fs::path plans_folder(Call& call) {
  return call.host().run_folder / "files" / "terraform";
}

std::vector<fs::path> readable_plans_folders(Call& call) {
  std::vector<fs::path> folders{plans_folder(call)};
  if (call.is_dry_run()) {
    folders.push_back(call.host().runs_folder / call.host().run_id / "files" / "terraform");
  }
  return folders;
}

std::string SavedPlan::step() const {
  const std::string call = about.at("call");
  return call.substr(std::min(call.find(' ') + 1, call.size()));
}

fs::path SavedPlan::file() const {
  const fs::path run = folder.parent_path().parent_path().parent_path();
  return run / kUntilEnd / (kPrefix + id());
}

fs::path SavedPlan::json_file() const {
  return file().concat(".json");
}

void SavedPlan::remove_files() const {
  fs::remove(file());
  fs::remove(json_file());
}

std::string SavedPlan::end() const {
  const std::string lines = fs::exists(end_file()) ? read_file(end_file()) : "";
  return tool::last_line(lines);
}

bool SavedPlan::has_ended() const {
  const std::string status = end();
  return !status.empty() && status != "begun";
}

Json SavedPlan::version_left(const std::string& which) const {
  const fs::path record = folder / ("end." + which);
  std::string fields(trimmed(fs::exists(record) ? read_file(record) : ""));
  std::ranges::replace(fields, '\n', ',');
  const Json version = Json::parse("{" + fields + "}", nullptr, false);
  return version.is_object() && version.size() == 2 && version.at("lineage") != "" ? version
                                                                                   : Json();
}

bool SavedPlan::was_killed() const {
  const std::string status = end();
  // 130: the INT came before terraform listened, so it had begun nothing.
  return status == "begun" || (!status.empty() && status != "130" && std::stoi(status) > 127);
}

SavedPlan new_plan(Call& call) {
  const std::string name = own_name(call);
  for (const SavedPlan& plan : saved_plans(call)) {
    if (!call.is_dry_run() && plan.about.at("call") == name) {
      plan.remove_files();
    }
  }
  SavedPlan made{.folder = plans_folder(call) / ("new-" + to_hex(sha256(name)).substr(0, 12)),
                 .about = {}};
  fs::remove(made.file());
  make_private_directory(made.file().parent_path());
  return made;
}

SavedPlan keep_plan(Call& call, const SavedPlan& made, Json about) {
  const std::string id = plan_id(made.file());
  about["root"] = call.host().root.string();
  about["call"] = own_name(call);
  about["shown"]["id"] = id;
  const SavedPlan kept{.folder = plans_folder(call) / id, .about = std::move(about)};
  make_private_directory(kept.folder);
  write_file_atomically(kept.folder / "about.json", dump_json(kept.about));
  fs::rename(made.file(), kept.file());
  if (call.is_dry_run()) {
    return kept;  // older plans belong to real runs, and run_folder is not among those
  }
  for (const SavedPlan& plan : saved_plans(call)) {
    if (is_stale(plan, kept)) {
      plan.remove_files();
    }
  }
  remove_old_plans(call.host().run_folder.parent_path());
  return kept;
}

std::optional<SavedPlan> find_plan(Call& call, const std::string& id) {
  if (id.empty() || id.find('/') != std::string::npos) {
    return std::nullopt;
  }
  for (const fs::path& plans : readable_plans_folders(call)) {
    const fs::path about = plans / id / "about.json";
    if (fs::exists(about)) {
      SavedPlan plan{plans / id, parse_json(read_file(about), "about.json of a plan")};
      plan.about["workspace"] = relative_key(call, string_field(plan.about, "workspace"));
      return plan;
    }
  }
  return std::nullopt;
}

std::vector<SavedPlan> saved_plans(Call& call) {
  std::vector<SavedPlan> plans;
  std::error_code absent;
  for (const fs::path& folder : readable_plans_folders(call)) {
    for (const auto& entry : fs::directory_iterator(folder, absent)) {
      if (auto plan = find_plan(call, entry.path().filename())) {
        plans.push_back(std::move(*plan));
      }
    }
  }
  return plans;
}

bool is_whole(const SavedPlan& plan) {
  return fs::exists(plan.file()) && plan_id(plan.file()) == plan.id();
}

std::string workspace_key(Call& call) {
  return relative_key(call, fmt::format("{} {} {}", folder_of(call).string(), backend_of(call),
                                        call.text("workspace")));
}

}  // namespace runbook::terraform
