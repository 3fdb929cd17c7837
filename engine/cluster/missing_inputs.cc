#include "engine/cluster/missing_inputs.h"

#include <fmt/format.h>
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/implicit_files.h"
#include "engine/store/saved_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

bool has_path(const FileArchive& files, const fs::path& path) {
  const std::string directory = path / "";
  const auto below = files.lower_bound(directory);
  return path == "." || files.contains(path) ||
         (below != files.end() && below->first.starts_with(directory));
}

bool reaches_job(const SubmittedInputs& inputs, const fs::path& path) {
  return has_path(inputs.files, path) ||
         std::ranges::any_of(inputs.run_files, [&path](const std::string& own) {
           return is_under(path.string(), own) || is_under(own, path.string());
         });
}

/// Returns "PATH (parameter NAME)" for each path that exists here, and that the job would lack.
std::vector<std::string> missing_parameter_paths(const ClusterContext& context,
                                                 const ClusterSettings& cluster,
                                                 const SubmittedInputs& inputs) {
  std::vector<std::string> missing;
  const Json relative =
      inputs.paths.contains("relative") ? inputs.paths.at("relative") : Json::object();
  for (const auto& [name, value] : relative.items()) {
    for (const Json& given : value) {
      const fs::path path =
          fs::path(given.is_string() ? given.get<std::string>() : ".").lexically_normal();
      std::error_code unreadable;
      if (reaches_job(inputs, path) || is_excluded(cluster, path) ||
          !fs::exists(context.project.root / path, unreadable)) {
        continue;
      }
      std::string text = fmt::format("{} (parameter {})", one_line(path.string()), name);
      if (path.is_relative() && !inputs.is_accepted) {
        missing.push_back(std::move(text));
      } else {  // the job may mount it
        context.warn("missing_job_input",
                     fmt::format("the job does not get {}; to send it, use a relative path that "
                                 "Git tracks or include: lists",
                                 text));
      }
    }
  }
  return missing;
}

void warn_of_dangling_links(const ClusterContext& context, const FileArchive& files) {
  const fs::path& root = context.project.root;
  for (const auto& [name, file] : files) {
    std::error_code unreadable;
    if (file.type != ArchivedFile::Type::link || !fs::exists(root / name, unreadable)) {
      continue;
    }
    const fs::path target = fs::path(name).parent_path() / file.content;
    const std::optional<std::string> resolved = resolved_name(root, target);
    if (target.is_absolute() || !resolved || !has_path(files, *resolved)) {
      context.warn("missing_job_input",
                   fmt::format("the job gets the link {}, but not its target {}", one_line(name),
                               one_line(file.content)));
    }
  }
}

void check_terraform_variables(const ClusterContext& context, const ClusterSettings& cluster,
                               bool is_accepted) {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(*entry, std::strcspn(*entry, "="));
    if ((name.starts_with("TF_VAR_") || name.starts_with("TF_CLI_ARGS")) &&
        !cluster.env.contains(name) && !cluster.secrets.contains(name)) {
      names.push_back(one_line(name));
    }
  }
  if (names.empty()) {
    return;
  }
  const std::string problem =
      fmt::format("the job does not get {} from your environment", fmt::join(names, ", "));
  const std::string remedy =
      fmt::format("set each variable under env: or secrets: in clusters.{}", cluster.name);
  if (!is_accepted) {
    refuse(Code::cluster_files, problem,
           fmt::format("{}\nto run without them: unset {}", remedy, fmt::join(names, " ")));
  }
  context.warn("missing_job_input", fmt::format("{}; {}", problem, remedy));
}

bool is_required_by_job(const SubmittedInputs& inputs, const fs::path& path,
                        const ImplicitFile& file) {
  if (path.is_absolute()) {  // the job may mount an absolute path
    return false;
  }
  if (inputs.modules.contains(file.tool) && !inputs.is_accepted) {
    return true;
  }
  // The default state is required of every recipe, which may also run terraform as a command.
  return path.filename() == "terraform.tfstate" &&
         std::ranges::any_of(inputs.files, [&path](const auto& entry) {
           return entry.first.ends_with(".tf") &&
                  fs::path(entry.first).parent_path() == path.parent_path();
         });
}

void check_implicit_files(const ClusterContext& context, const ClusterSettings& cluster,
                          const SubmittedInputs& inputs) {
  std::vector<std::string> states;
  std::vector<std::string> others;
  std::set<std::string> tools;
  for (const auto& [name, file] : find_implicit_files(context.project.root, inputs.files)) {
    if (reaches_job(inputs, name) || is_excluded(cluster, name)) {
      continue;
    }
    if (is_required_by_job(inputs, name, file)) {
      (file.is_state ? states : others).push_back(one_line(name));
      tools.insert(file.tool);
    } else {
      context.warn(
          "missing_job_input",
          fmt::format("the job does not get {}, which {} loads automatically; {} in clusters.{}",
                      one_line(name), file.tool,
                      file.is_state ? "use a remote backend, or list it under exclude:"
                                    : "list it under include: or exclude:",
                      cluster.name));
    }
  }
  if (!states.empty()) {
    refuse(Code::cluster_files,
           fmt::format("the job would not have the local Terraform state {}, and could create its "
                       "resources again",
                       fmt::join(states, ", ")),
           "configure a remote backend, and run terraform init -migrate-state\nor, if the run "
           "does not use that state, list it or its directory under exclude: in runbook.yaml");
  }
  if (!others.empty()) {
    refuse(Code::cluster_files,
           fmt::format("the job would not have {}, which {} loads automatically",
                       fmt::join(others, ", "), fmt::join(tools, " or ")),
           fmt::format("to send a file, encrypted, list it under clusters.{0}.include in "
                       "runbook.yaml; everyone who submits then needs it\n"
                       "to run without it, list it under clusters.{0}.exclude",
                       cluster.name));
  }
}

}  // namespace

bool is_excluded(const ClusterSettings& cluster, const fs::path& name) {
  const auto is_internal = [](const fs::path& part) {
    return part == ".runbook" || part == ".git";
  };
  return std::any_of(name.begin(), name.end(), is_internal) ||
         std::ranges::any_of(cluster.exclude, [&name](const std::string& pattern) {
           return fnmatch(pattern.c_str(), name.c_str(), FNM_LEADING_DIR) == 0;
         });
}

void check_missing_inputs(const ClusterContext& context, const ClusterSettings& cluster,
                          const SubmittedInputs& inputs) {
  if (const auto paths = missing_parameter_paths(context, cluster, inputs); !paths.empty()) {
    refuse(Code::cluster_files, fmt::format("the job would not have {}", fmt::join(paths, ", ")),
           fmt::format("to send a file of the project, encrypted, list it under "
                       "clusters.{0}.include in runbook.yaml\n"
                       "if the run only writes it, list it under clusters.{0}.exclude",
                       cluster.name));
  }
  warn_of_dangling_links(context, inputs.files);
  if (inputs.modules.contains("terraform")) {
    check_terraform_variables(context, cluster, inputs.is_accepted);
  }
  check_implicit_files(context, cluster, inputs);
}

}  // namespace runbook
