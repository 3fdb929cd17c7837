#include "modules/terraform/sandbox.h"

#include <fmt/format.h>

#include <map>

#include "engine/base/fs/file.h"
#include "modules/declaration.h"
#include "modules/terraform/variables.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

constexpr const char* kModuleList = "modules/modules.json";

struct Sandboxes {
  std::map<std::string, Sandbox> by_folders;
};

/// Returns the data directory that terraform uses in a real run.
fs::path original_data_folder(Call& call) {
  const Json chosen = call.options().value(Json::json_pointer("/env/TF_DATA_DIR"), Json());
  if (chosen.is_string() && !has_partial_backend(call)) {
    return folder_of(call) / chosen.get<std::string>();
  }
  return data_folder(call);
}

void copy_if_present(const fs::path& from, const fs::path& to) {
  if (fs::exists(from)) {
    fs::create_directories(to.parent_path());
    fs::copy(fs::canonical(from), to,
             fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  }
}

/// Links the entries of each directory above `folder` into `tree`, so that paths such as
/// "../modules" still resolve.
void link_ancestors(const fs::path& folder, const fs::path& tree) {
  for (fs::path child = folder; child.has_relative_path(); child = child.parent_path()) {
    for (const auto& entry : fs::directory_iterator(
             child.parent_path(), fs::directory_options::skip_permission_denied)) {
      if (entry.path() != child) {
        fs::create_symlink(entry.path(), tree / entry.path().relative_path());
      }
    }
  }
}

/// Copies what terraform itself writes, and links everything else.
void fill_mirror(const fs::path& folder, const fs::path& mirror) {
  for (const auto& entry : fs::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if (name == ".terraform.lock.hcl" || name.starts_with("terraform.tfstate")) {
      copy_if_present(entry.path(), mirror / name);
    } else {
      fs::create_symlink(entry.path(), mirror / name);
    }
  }
}

/// Returns the paths that terraform reads, relative to the configuration directory or absolute.
std::vector<std::string> configuration_inputs(Call& call) {
  std::vector<std::string> inputs = variables_of(call).files;
  inputs = joined(std::move(inputs), backend_files(call));
  inputs.emplace_back(".");
  for (const char* option : {"args", "argv"}) {
    for (const std::string& argument : call.options().value(option, std::vector<std::string>())) {
      if (argument.starts_with("-var-file=")) {
        inputs.push_back(argument.substr(argument.find('=') + 1));
      }
    }
  }
  const fs::path list = sandbox_of(call).data() / kModuleList;
  if (fs::exists(list)) {
    for (const Json& module :
         parse_json(read_file(list), list.string()).value("Modules", Json::array())) {
      inputs.push_back(string_field(module, "Dir"));
    }
  }
  return inputs;
}

}  // namespace

Sandbox& sandbox_of(Call& call) {
  const std::string key = folder_of(call).string() + "\n" + original_data_folder(call).string();
  Sandbox& sandbox = call.host().of_session<Sandboxes>().by_folders[key];
  sandbox.root = call.host().run_folder / "terraform" / to_hex(sha256(key)).substr(0, 12);
  return sandbox;
}

// Installed modules are used in place. In a copy, `path.module` would have another value, and
// resources that store it would seem to change.
Task<void> copy_data_folder(Call& call) {
  Sandbox& sandbox = sandbox_of(call);
  if (sandbox.has_data) {
    co_return;
  }
  const fs::path from = original_data_folder(call);
  const fs::path to = sandbox.data();
  make_private_directory(to);
  std::function<void()> copy = [&from, &to] {
    try {
      for (const char* name :
           {"terraform.tfstate", "providers", "plugins", "plugin_path", kModuleList}) {
        copy_if_present(from / name, to / name);
      }
    } catch (const fs::filesystem_error& error) {
      refuse(Code::file_unwritable,
             fmt::format("cannot copy {} for the dry run: {}", from.string(), error.what()));
    }
  };
  co_await call.host().loop.blocking(std::move(copy));
  sandbox.has_data = true;
}

void create_mirror(Call& call, std::string_view why) {
  Sandbox& sandbox = sandbox_of(call);
  if (!sandbox.mirror.empty()) {
    return;
  }
  const std::string name = folder_of(call).lexically_proximate(call.host().root).string();
  try {
    const fs::path folder = fs::canonical(folder_of(call));
    const fs::path tree = sandbox.root / "mirror";
    const fs::path mirror = tree / folder.relative_path();
    make_private_directory(mirror);
    link_ancestors(folder, tree);
    fill_mirror(folder, mirror);
    sandbox.mirror = mirror;
  } catch (const fs::filesystem_error& error) {
    refuse(Code::file_unwritable,
           fmt::format("cannot mirror {} for the dry run: {}", name, error.what()));
  }
  call.host().simulation->notes["terraform mirror " + name] = fmt::format(
      "{} ran in a temporary mirror of {}, because {}. Values built from path.cwd, path.module or "
      "abspath() may be shown as changed.",
      call.text("program"), name, why);
}

void require_current_configuration(Call& call) {
  if (!call.is_dry_run()) {
    return;
  }
  for (const std::string& input : configuration_inputs(call)) {
    const fs::path changed = call.host().simulation->changed_file_at(folder_of(call) / input);
    if (!changed.empty()) {
      abandon_step(fmt::format("{} would read {}, which a dry run does not write",
                               call.text("program"),
                               changed.lexically_proximate(call.host().root).string()));
    }
  }
}

}  // namespace runbook::terraform
