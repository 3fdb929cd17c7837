#include "modules/kubectl/ignored_changes.h"

#include <fmt/format.h>

#include <sstream>
#include <string_view>
#include <vector>

namespace runbook::kubectl {
namespace {

/// Returns the text between `prefix` and `suffix` of each line that has both.
std::vector<std::string> warned_names(const std::string& err, std::string_view prefix,
                                      std::string_view suffix) {
  std::vector<std::string> names;
  std::istringstream lines(err);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(prefix) && line.ends_with(suffix)) {
      names.push_back(line.substr(prefix.size(), line.size() - prefix.size() - suffix.size()));
    }
  }
  return names;
}

}  // namespace

Error terminating_object(const std::string& name) {
  return Error(Code::kubernetes_terminating,
               fmt::format("kubectl apply: {} is being deleted, and will disappear", name),
               "wait until it is gone, then runbook resume. To see the finalizers that delay "
               "that, run: kubectl get KIND/NAME --output=jsonpath={.metadata.finalizers}")
      .with_effect(EffectDone::none);
}

std::optional<Error> terminating_object_in(const std::string& err) {
  const std::vector<std::string> names = warned_names(err, "Warning: Detected changes to resource ",
                                                      " which is currently being deleted.");
  if (names.empty()) {
    return std::nullopt;
  }
  return terminating_object(fmt::format("the object \"{}\"", names.front()));
}

void reject_unknown_fields(const std::string& object, const std::string& err, EffectDone effect) {
  const std::vector<std::string> fields = warned_names(err, "Warning: unknown field ", "");
  if (!fields.empty()) {
    throw Error(
        Code::kubernetes_invalid,
        fmt::format("kubectl patch: {} has no field {}; {}", object, fmt::join(fields, " or "),
                    effect == EffectDone::none ? "nothing was changed"
                                               : "the rest of the patch was applied"),
        "correct the patch, then runbook resume. To list the fields, run: kubectl explain "
        "--recursive " +
            object.substr(0, object.find('/')))
        .with_effect(effect);
  }
}

}  // namespace runbook::kubectl
