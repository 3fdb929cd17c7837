#include "modules/kubectl/deleted_kinds.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "modules/kubectl/connection.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/kinds.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/words.h"

namespace runbook::kubectl {
namespace {

using KindsByGroup = std::map<std::string, std::set<std::string>>;

/// Returns none if kubectl has reported any other error.
KindsByGroup unknown_custom_kinds(const std::string& err) {
  KindsByGroup kinds;
  std::istringstream lines(err);
  for (std::string line; std::getline(lines, line);) {
    const std::string kind = quoted_after(line, "no matches for kind \"");
    const std::string version = quoted_after(line, "in version \"");
    if (!kind.empty() && is_custom_api(version)) {
      kinds[version.substr(0, version.find('/'))].insert(kind);
    } else if (!line.starts_with("ensure CRDs") && !line.starts_with("Warning:")) {
      return {};
    }
  }
  return kinds;
}

/// A manifest may only have an outdated version of a kind whose objects still exist.
Task<bool> are_kinds_gone(Call& call, KindsByGroup kinds) {
  for (const auto& group : kinds) {
    tool::Command command =
        command_of(call, {.name = "api-resources",
                          .words = {"api-resources", "--no-headers", "--api-group=" + group.first},
                          .is_namespaced = false});
    command.logged = tool::Logged::errors;
    const tool::Output listed = co_await run(call, std::move(command));
    for (const std::string& kind : group.second) {
      if (listed.out.find(" " + kind + "\n") != std::string::npos) {
        co_return false;
      }
    }
  }
  co_return !kinds.empty();
}

/// After any error, kubectl does not wait for the objects that it has deleted.
Task<void> delete_remaining(Call& call, tool::Command deletion) {
  const LiveSelection remaining = co_await read_selection(call, deletion);
  if (remaining.error && remaining.error->code != Code::kubernetes_type_unknown) {
    throw Error(*remaining.error);
  }
  if (remaining.objects.empty()) {
    co_return;
  }
  std::erase_if(deletion.arguments,
                [](const std::string& word) { return word.starts_with("--filename="); });
  add_object({{"apiVersion", "v1"}, {"kind", "List"}, {"items", remaining.objects}}, deletion);
  co_await run(call, std::move(deletion));
}

}  // namespace

Task<std::string> run_deletion(Call& call, tool::Command deletion) {
  tool::Command lenient = deletion;
  lenient.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(lenient));
  if (ran.exit == 0) {
    co_return ran.out;
  }
  const KindsByGroup kinds = unknown_custom_kinds(ran.err);
  const bool are_gone = co_await are_kinds_gone(call, kinds);
  if (!are_gone) {
    throw diagnose({"kubectl delete", ran.out, ran.err, ran.exit});
  }
  for (const auto& [group, names] : kinds) {
    call.announce(fmt::format("the cluster has no kind {} in {}, so those objects count as deleted",
                              fmt::join(names, " or "), group));
  }
  co_await delete_remaining(call, std::move(deletion));
  co_return ran.out;
}

}  // namespace runbook::kubectl
