// runbook files [RUN]: lists or downloads the files that a run has written on a cluster.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/file_download.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/submission.h"
#include "engine/store/saved_files.h"
#include "engine/store/shared_store.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

using KeyMarkers = std::map<std::string, std::string>;

/// Returns the files and directories at or below `paths`; all if there are no paths.
SavedFiles selected_saved_files(SavedFiles files, const std::vector<std::string>& paths,
                                const std::string& run) {
  std::erase_if(files,
                [](const auto& file) { return file.second.type == SavedFile::Type::absent; });
  if (paths.empty()) {
    return files;
  }
  SavedFiles selected;
  for (const std::string& path : paths) {
    const std::string top = (std::filesystem::path(path) / "").lexically_normal().parent_path();
    const auto is_selected = [&top](const auto& file) { return is_under(file.first, top); };
    if (std::ranges::none_of(files, is_selected)) {
      refuse_with_advice(
          Code::usage, fmt::format("run {} has no saved file {}", run, one_line(path)),
          format_advice("list its files: {}", CommandLine{.command = "files", .words = {run}}));
    }
    for (const auto& file : files) {
      if (is_selected(file)) {
        selected.insert(file);
      }
    }
  }
  return selected;
}

void warn_of_unsaved_files(Context& context, const RunState& state, const SavedFiles& files) {
  if (!runs_on_cluster(state)) {
    context.warn("outdated_saved_files",
                 "the run has left the cluster; these are its last job's files");
  }
  for (const std::string& name : recorded_files(state)) {
    if (!files.contains(name) &&
        string_field(*records::kFileState.find(state, name), "type") != "absent") {
      context.warn("missing_saved_file",
                   fmt::format("the run has no copy named {}", one_line(name)));
    }
  }
}

/// Removes the markers of the keys among `files`, so that prune can remove the run.
void record_key_downloads(Context& context, const Project& project, const std::string& run,
                          const SavedFiles& files, KeyMarkers& markers) {
  std::map<std::string, std::optional<std::string>> removals;
  for (const auto& [name, file] : files) {
    if (file.is_key && markers.contains(file.key_marker())) {
      removals[file.key_marker()] = std::nullopt;
    }
  }
  if (removals.empty()) {
    return;
  }
  try {
    const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
    if (is_submitted(read_run_state(*store, run))) {  // do not take the lease from a job
      throw Error(Code::run_locked, "its job has not ended");
    }
    const std::unique_ptr<RunLock> lock = store->lock_run(run, actor_name());
    store->shared()->write_stored_files(run, removals);
    std::erase_if(markers, [&](const auto& marker) { return removals.contains(marker.first); });
  } catch (const Error& error) {
    context.warn(
        "unrecorded_download",
        fmt::format("the download is not recorded, so prune keeps run {} until you repeat it: {}",
                    run, one_line(error.message)));
  }
}

OrderedJson saved_files_json(const std::string& run, const SavedFiles& files,
                             const KeyMarkers& markers) {
  OrderedJson json{{"run", run}, {"files", OrderedJson::array()}};
  for (const auto& [name, file] : files) {
    OrderedJson entry{{"path", name}, {"bytes", file.content.size()}, {"key", file.is_key}};
    if (file.is_key) {
      entry["downloaded"] = !markers.contains(file.key_marker());
    }
    json["files"].push_back(std::move(entry));
  }
  return json;
}

std::string saved_files_text(const SavedFiles& files, const KeyMarkers& markers) {
  std::string text;
  for (const auto& [name, file] : files) {
    text += fmt::format("{:>10}  {}", storage_text(file.content.size()), one_line(name));
    if (file.is_key) {
      text += fmt::format("  (generated key{})",
                          markers.contains(file.key_marker()) ? ", not yet downloaded" : "");
    }
    text += '\n';
  }
  return text;
}

int list_or_download_files(Context& context) {
  const Arguments& arguments = context.arguments;
  const bool json = output_format(arguments, false) == OutputFormat::json;
  if (!arguments.has("download") && (arguments.has("to") || arguments.has("overwrite"))) {
    refuse(Code::usage, "--to and --overwrite apply only to a download", "add --download");
  }
  if (arguments.has("to") && arguments.text("to").empty()) {
    refuse(Code::usage, "--to is empty", "name a directory, or omit --to to use the project");
  }
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  const std::string run =
      choose_run_or_recipe(*store, project, arguments.has("run") ? arguments.text("run") : "").id;
  const RunState state = read_run_state(*store, run);
  SavedFiles files;
  KeyMarkers markers;
  if (state.submission && store->shared() != nullptr) {
    show_secret_names(context, project, run, state);
    files = load_saved_files(*store->shared(), run);
    markers = store->shared()->read_stored_files(run, kKeyMarkerPrefix);
    warn_of_unsaved_files(context, state, files);
  }
  files = selected_saved_files(std::move(files), arguments.all("only"), run);
  std::string summary =
      "To download: " + context.state_option.line({"files", run, {{"--download"}}});
  if (files.empty()) {
    summary = fmt::format("Run {} has saved no files on a cluster.", run);
  } else if (arguments.has("download")) {
    const std::filesystem::path destination =
        arguments.has("to") ? std::filesystem::absolute(arguments.text("to")) : project.root;
    download_saved_files(files, destination, arguments.has("overwrite"));
    record_key_downloads(context, project, run, files, markers);
    summary = "Downloaded to " + destination.string();
  }
  std::erase_if(files, [](const auto& file) { return !file.second.has_content(); });
  context.out.write(json ? json_line(saved_files_json(run, files, markers))
                         : saved_files_text(files, markers) + summary + "\n");
  return 0;
}

}  // namespace

Command files_command() {
  using enum CommandParameter::Count;
  return {"Inspect",
          "files",
          "list or download the files that a run wrote on a cluster",
          {{"run", "",
            "run ID or ID prefix, @last, @failed, or a recipe name, which selects the recipe's "
            "latest run (default: the latest run)",
            optional},
           {"--download", "", "write the files into the project", optional},
           {"--to", "DIR", "download into this directory instead", optional},
           {"--only", "NAME", "select this file or directory, as the list names it", many},
           {"--overwrite", "", "replace local files that differ, except with a key", optional},
           kOutputParameter,
           kStateParameter},
          list_or_download_files};
}

}  // namespace runbook
