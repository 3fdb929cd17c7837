#include "modules/terraform/state_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "engine/base/fs/file.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

fs::path local_state_file(Call& call) {
  const Json backend = backend_record(call);
  if (backend.value("type", "local") != "local") {
    return {};
  }
  const auto setting = [&backend](const char* name, const char* fallback) {
    const std::string value = string_field(backend.value("config", Json::object()), name);
    return fs::path(value.empty() ? fallback : value);
  };
  const std::string workspace = call.text("workspace");
  const fs::path name = workspace == kDefault ? setting("path", "terraform.tfstate")
                                              : setting("workspace_dir", "terraform.tfstate.d") /
                                                    workspace / "terraform.tfstate";
  const fs::path file = (folder_of(call) / name).lexically_normal();
  return lies_below(file, call.host().root) ? file.lexically_relative(call.host().root) : file;
}

bool has_shared_backend(Call& call) {
  constexpr std::array<std::string_view, 5> kLoopback{"localhost", "/127.", "@127.", "\"127.",
                                                      "::1"};
  const Json backend = backend_record(call);
  const std::string settings = backend.value("config", Json::object()).dump();
  return backend.value("type", "local") != "local" &&
         std::ranges::none_of(kLoopback, [&settings](std::string_view address) {
           return settings.find(address) != std::string::npos;
         });
}

Json version_of_file(const fs::path& file) {
  constexpr std::size_t kLargestFile = std::size_t{1} << 30;
  std::error_code unreadable;  // terraform reports that
  if (!fs::is_regular_file(file, unreadable)) {
    return nullptr;
  }
  // Also a state that tofu has encrypted has these two fields in plain text.
  const Json state = Json::parse(read_file(file, kLargestFile), nullptr, false);
  if (!state.is_object() || string_field(state, "lineage").empty() || !state.contains("serial")) {
    return nullptr;
  }
  return {{"lineage", state.at("lineage")}, {"serial", state.at("serial")}};
}

bool is_at_least(const Json& version, const Json& wanted) {
  return wanted.is_null() || (!version.is_null() && version.at("lineage") == wanted.at("lineage") &&
                              version.at("serial") >= wanted.at("serial"));
}

std::string version_text(const Json& version) {
  return fmt::format("serial {} of lineage {}", version.at("serial").dump(),
                     string_field(version, "lineage").substr(0, 8));
}

}  // namespace runbook::terraform
