#include "modules/kubectl/manifests.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

#include "engine/base/fs/text_file.h"
#include "engine/base/secrets/credential_fields.h"
#include "modules/declaration.h"
#include "modules/kubectl/default_namespace.h"
#include "modules/kubectl/file_modes.h"
#include "modules/kubectl/kustomize.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"
#include "modules/masks.h"

namespace runbook::kubectl {

namespace {

namespace fs = std::filesystem;

constexpr std::array<const char*, 4> kSources{"file", "url", "text", "objects"};
/// Of the files that kubectl reads in a directory.
constexpr std::array<std::string_view, 3> kManifestExtensions{"json", "yaml", "yml"};

/// An InputExpansion.
std::vector<fs::path> manifest_inputs(const fs::path& root, const fs::path& path,
                                      const Json& options) {
  if (std::vector<fs::path> files = kustomize_inputs(path); !files.empty()) {
    return files;
  }
  std::error_code absent;
  const bool is_root = fs::equivalent(path, root, absent);  // which is never an input
  if (is_root || !fs::is_directory(path, absent)) {
    return {path};
  }
  const std::string pattern = fmt::format("*.{{{}}}", fmt::join(kManifestExtensions, ","));
  const bool is_recursive = options.value("recursive", Json()) == true;
  return {is_recursive ? path / "**" / pattern : path / pattern};
}

const Option kFileOption = as_input(
    positional({"file", Type::string, Required::no,
                "manifest file, directory or kustomize directory, relative to the project root"}),
    manifest_inputs);
const Option kUrlOption{"url", Type::url, Required::no, "URL of a manifest"};
const Option kTextOption{
    "text", Type::string, Required::no,
    "manifests as YAML or JSON, for example from template.render or yaml.encode"};
const Option kObjectsOption{"objects", Type::list, Required::no,
                            "manifests as a list of tables, one per object"};
const Option kRecursiveOption{"recursive", Type::boolean, Required::no,
                              "if the file option is a directory, include its subdirectories"};

/// Client-side apply regenerates this annotation, so masks in it are not written.
void ignore_last_applied(Json& objects) {
  walk_scalars(objects, [](const std::string& name, Json& value) {
    if (name == kLastApplied) {
      value = nullptr;
    }
  });
}

void reject_masked_manifest(const Call& call, const std::string& text, const std::string& name) {
  reject_masks_in_text(text, name, kMaskHint,
                       call.flag("server_side") ? nullptr : ignore_last_applied);
}

/// Rejects what kubectl would accept with a wrong result: kustomize patches, and text that is not
/// UTF-8. Adds a text with masks to `masked`, by the name of its file.
void check_file(Call& call, const fs::path& file, std::map<std::string, std::string>& masked) {
  const fs::path& root = call.host().root;
  const fs::path name = file.lexically_proximate(root);
  if (is_kustomization(file)) {
    refuse(Code::option_invalid,
           fmt::format("{} configures kustomize, and is not a manifest", name.string()),
           fmt::format("pass its directory: file = \"{}\"",
                       file.parent_path().lexically_proximate(root).string()));
  }
  std::string text;
  try {
    text = read_text_file(file);
  } catch (const Error& error) {  // kubectl reports an unreadable file
    if (error.code == Code::encoding_invalid) {
      throw;
    }
  }
  if (contains_mask(text)) {
    masked.emplace(name, std::move(text));
  }
}

void reject_masked_files(Call& call, const std::map<std::string, std::string>& masked) {
  for (const auto& file : masked) {
    reject_file_masks(call, {file.first},
                      [&] { reject_masked_manifest(call, file.second, file.first); });
  }
}

void check_input(Call& call, const std::string& input) {
  if (call.flag(kLiteralMasks)) {
    return;
  }
  if (contains_mask(input) && uses_kustomize(call)) {
    const fs::path& root = call.host().root;
    reject_file_masks(call, masked_files(kustomize_inputs(root / call.text("file"))),
                      [&] { reject_masked_manifest(call, input, call.text("file")); });
    return;
  }
  if (!call.has("objects")) {
    reject_masked_manifest(call, input, call.text_or("file", "text"));
    return;
  }
  Json objects = call.options().at("objects");
  ignore_last_applied(objects);
  reject_masks(objects, "objects", kMaskHint);
}

std::string list_of(Json objects) {
  for (Json& object : objects) {
    read_file_modes(object);
    const Json annotations = at_path(object, "/metadata/annotations");
    if (contains_mask(string_field(annotations, kLastApplied))) {
      object["metadata"]["annotations"].erase(kLastApplied);
    }
  }
  return dump_json({{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(objects)}});
}

}  // namespace

std::vector<fs::path> files_at(const fs::path& path, bool is_recursive) {
  std::error_code failed;  // kubectl says what cannot be read
  if (fs::is_regular_file(path, failed)) {
    return {path};
  }
  std::vector<fs::path> files;
  for (fs::recursive_directory_iterator next(path, failed), end; !failed && next != end;
       next.increment(failed)) {
    const std::string ending = next->path().extension();
    if (!ending.empty() && std::ranges::count(kManifestExtensions, ending.substr(1)) > 0) {
      files.push_back(next->path());
    }
    if (!is_recursive) {
      next.disable_recursion_pending();
    }
  }
  return files;
}

std::vector<Option> with_manifests(std::vector<Option> more) {
  return joined({kFileOption, kUrlOption, kTextOption, kObjectsOption, kRecursiveOption}, more);
}

bool has_manifests(const Call& call) {
  const auto given =
      std::ranges::count_if(kSources, [&](const char* name) { return call.has(name); });
  if (given > 1) {
    refuse(Code::option_invalid, "the options file, url, text and objects are mutually exclusive");
  }
  return given == 1;
}

Task<void> add_manifests(Call& call, tool::Command& command) {
  if (!has_manifests(call)) {
    refuse(Code::option_missing, "no manifest is specified",
           "set one of these options: file = \"web.yaml\", url, text, or objects = { { apiVersion "
           "= \"v1\", … } }");
  }
  const bool is_written =
      command.name != "delete" && command.name != "diff" && command.name != "get";
  std::string source = "-";
  std::map<std::string, std::string> masked;
  if (uses_kustomize(call)) {
    command.input = co_await build_kustomization(call);
  } else if (call.has("file")) {
    std::function<void()> check = [&call, &masked] {
      const fs::path& root = call.host().root;
      for (const fs::path& file : files_at(root / call.text("file"), call.flag("recursive"))) {
        check_file(call, file, masked);
      }
    };
    co_await call.host().loop.blocking(std::move(check));
    source = call.text("file");
  } else if (call.has("url")) {
    source = call.text("url");
  } else {
    command.input = call.has("text") ? call.text("text") : list_of(call.options().at("objects"));
  }
  if (is_written) {
    reject_masked_files(call, masked);
    check_input(call, command.input);
  }
  command.arguments.push_back("--filename=" + source);
  if (call.flag("recursive")) {
    command.arguments.emplace_back("--recursive");
  }
  co_await set_default_namespace(call, command);
}

void replace_manifests(std::string stream, tool::Command& command) {
  std::erase_if(command.arguments, [](const std::string& argument) {
    return argument.starts_with("--filename=") || argument == "--recursive";
  });
  command.arguments.emplace_back("--filename=-");
  command.input = std::move(stream);
}

void add_object(const Json& object, tool::Command& command) {
  command.input = dump_json(object);
  command.arguments.emplace_back("--filename=-");
}

}  // namespace runbook::kubectl
