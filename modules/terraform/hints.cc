#include "modules/terraform/hints.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/lock.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

void explain_own_lock(Call& call, Error& error) {
  const Lock lock{.id = error.detail.at("lock"),
                  .who = error.detail.at("who"),
                  .action{},
                  .created = error.detail.at("since")};
  if (is_left_by_this_run(call, lock)) {
    error.message = "a terraform process of this run was killed and did not release the state lock";
    error.hint =
        fmt::format("{} force-unlock -force {}, then runbook resume", kTyped, shell_word(lock.id));
  }
}

/// The usual advice, -migrate-state, would copy one environment's state over another's.
void explain_variable_backend(Call& call, Error& error) {
  if (call.text("program") != "tofu" || !error.detail.contains("backend_changed") ||
      !read_configuration(folder_of(call)).backend_uses_variables) {
    return;
  }
  const std::filesystem::path record =
      (data_folder(call) / "terraform.tfstate").lexically_proximate(call.host().root);
  error.message =
      "the backend depends on variables, and the directory was initialised for another backend";
  error.hint = fmt::format(
      "to switch without moving any state, run: rm {}, then runbook resume. To use several "
      "backends from one directory, select them with backend = {{ … }}",
      shell_word(record.string()));
}

/// Without the recipe's backend flags, the suggested init would prompt for the settings.
void add_backend_flags(const Call& call, Error& error) {
  constexpr std::string_view kFlag = " -migrate-state";
  const std::size_t at = error.hint.find(kFlag);
  if (at == std::string::npos) {
    return;
  }
  std::string flags;
  for (const std::string& flag : backend_flags(call)) {
    flags += " " + shell_word(flag);
  }
  error.hint.insert(at + kFlag.size(), flags);
}

bool contains_empty_object(const Json& value) {
  return value.is_structured() && ((value.is_object() && value.empty()) ||
                                   std::any_of(value.begin(), value.end(), contains_empty_object));
}

void explain_empty_table(const Call& call, Error& error) {
  const auto mentions = [&](const std::string& text) {
    return error.message.find(text) != std::string::npos;
  };
  if (!mentions("list of") && !mentions("set of") && !mentions("tuple required")) {
    return;
  }
  const Json variables = call.options().value("vars", Json::object());
  for (const auto& [name, value] : variables.items()) {
    if (contains_empty_object(value) && (mentions("var." + name) || mentions('"' + name + '"'))) {
      error.hint = fmt::format(
          "an empty Lua table is passed as an object; write require(\"data\").array {{}} for an "
          "empty list in vars.{}, then runbook resume",
          name);
    }
  }
}

}  // namespace

void refine_error(Call& call, Error& error) {
  if (error.code == Code::terraform_locked) {
    explain_own_lock(call, error);
  } else if (error.code == Code::terraform_backend) {
    explain_variable_backend(call, error);
    add_backend_flags(call, error);
  } else if (error.code == Code::terraform_config) {
    explain_empty_table(call, error);
  }
  for (std::size_t at = 0; (at = error.hint.find(kTyped, at)) != std::string::npos;) {
    error.hint.replace(at, kTyped.size(), typed(call));
  }
}

}  // namespace runbook::terraform
