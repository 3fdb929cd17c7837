#include "modules/kubectl/kustomize.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/text_file.h"

namespace runbook::kubectl {
namespace {

constexpr std::array<std::string_view, 3> kKustomizationNames{"kustomization.yaml",
                                                              "kustomization.yml", "Kustomization"};

/// Returns the first document, or null if there is none. kubectl reports unreadable files.
Json read_kustomization(const std::filesystem::path& file) {
  try {
    for (const Json& document : parse_yaml_documents(read_text_file(file), file.string())) {
      if (document.is_object()) {
        return document;
      }
    }
    return nullptr;
  } catch (const Error&) {
    return nullptr;
  }
}

/// Abandons a dry run's step if it has skipped a write to the directory, or to one of its bases.
void require_current_bases(const Host& host, const std::filesystem::path& directory,
                           std::set<std::filesystem::path>& seen) {
  if (!seen.insert(directory).second) {
    return;
  }
  if (const auto changed = host.simulation->changed_file_at(directory); !changed.empty()) {
    abandon_step(fmt::format("kustomize may read {}, which a dry run does not write",
                             changed.lexically_proximate(host.root).string()));
  }
  for (const std::string_view name : kKustomizationNames) {
    Json kustomization = read_kustomization(directory / name);
    for (const char* field : {"resources", "bases", "components"}) {
      for (const Json& base : kustomization[field]) {
        if (base.is_string()) {
          require_current_bases(host, (directory / base.get<std::string>()).lexically_normal(),
                                seen);
        }
      }
    }
  }
}

/// Many fields name files, so every string counts that is the path of one, or is KEY=PATH.
void add_named_files(const std::filesystem::path& directory, const Json& value,
                     std::set<std::filesystem::path>& files) {
  if (value.is_structured()) {
    for (const Json& item : value) {
      add_named_files(directory, item, files);
    }
  } else if (value.is_string()) {
    const auto text = value.get<std::string>();
    const std::filesystem::path file = directory / text.substr(text.find('=') + 1);
    std::error_code absent;
    if (!text.starts_with('/') && std::filesystem::is_regular_file(file, absent)) {
      files.insert(file.lexically_normal());
    }
  }
}

void add_kustomize_files(const std::filesystem::path& directory,
                         std::set<std::filesystem::path>& files) {
  for (const std::string_view name : kKustomizationNames) {
    const std::filesystem::path file = (directory / name).lexically_normal();
    if (!is_kustomization(file) || !files.insert(file).second) {
      continue;
    }
    Json kustomization = read_kustomization(file);
    add_named_files(directory, kustomization, files);
    for (const char* field : {"resources", "bases", "components", "generators", "transformers"}) {
      for (const Json& base : kustomization[field]) {
        if (base.is_string()) {
          add_kustomize_files(directory / base.get<std::string>(), files);
        }
      }
    }
  }
}

}  // namespace

bool is_kustomization(const std::filesystem::path& file) {
  std::error_code missing;
  if (std::ranges::count(kKustomizationNames, file.filename().string()) == 0 ||
      !std::filesystem::is_regular_file(file, missing)) {
    return false;
  }
  const Json content = read_kustomization(file);
  const std::string& version = string_field(content, "apiVersion");
  return version.empty() || version.starts_with("kustomize.config.k8s.io/");
}

bool uses_kustomize(Call& call) {
  return call.has("file") && std::ranges::any_of(kKustomizationNames, [&](std::string_view name) {
           return is_kustomization(call.host().root / call.text("file") / name);
         });
}

std::vector<std::filesystem::path> kustomize_inputs(const std::filesystem::path& path) {
  std::set<std::filesystem::path> files;
  add_kustomize_files(path, files);
  if (files.size() == 1) {  // a kustomization that only kubectl can parse
    return {path};
  }
  return {files.begin(), files.end()};
}

Task<std::string> build_kustomization(Call& call) {
  const std::filesystem::path directory = call.host().root / call.text("file");
  if (call.is_dry_run()) {
    std::set<std::filesystem::path> seen;
    require_current_bases(call.host(), directory.lexically_normal(), seen);
  }
  tool::Command command{.arguments = {"kustomize", directory.string()}, .name = "kustomize"};
  command.logged = tool::Logged::errors;  // the output has the data of generated Secrets
  command.capture = std::size_t{64} << 20;
  tool::Output built = co_await run(call, std::move(command));
  if (built.truncated) {
    refuse(Code::tool_output, "the output of kubectl kustomize is larger than 64 MiB",
           "split the kustomization into several directories");
  }
  co_return std::move(built.out);
}

}  // namespace runbook::kubectl
