#include "modules/kubectl/selection.h"

#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

Task<LiveSelection> read_selection(Call& call, tool::Command change) {
  tool::Command get = command_of(call, {.name = "get",
                                        .words = {"get", "--ignore-not-found", "--output=json"},
                                        .is_namespaced = false});
  for (const std::string& argument : change.arguments) {
    const std::string flag = argument.substr(0, argument.find('='));
    if (flag == "--namespace" || flag == "--all-namespaces" || flag == "--filename" ||
        flag == "--recursive" || flag == "--selector" ||
        argument == call.text_or("object", call.text_or("kind", ""))) {
      get.arguments.push_back(argument);
    }
  }
  get.input = std::move(change.input);
  get.env = std::move(change.env);
  tool::expect_json(get);
  get.logged = tool::Logged::nothing;
  get.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(get));
  LiveSelection selection;
  selection.err = ran.err;
  if (ran.exit != 0) {
    selection.error = diagnose({"kubectl get", {}, ran.err, ran.exit});
  }
  if (!ran.out.empty() && (ran.exit == 0 || Json::accept(ran.out))) {
    const Json printed = tool::json_in(ran, "kubectl get");
    if (text_at(printed, "/kind") == "List") {
      selection.objects = printed.at("items").get<std::vector<Json>>();
    } else {
      selection.objects.push_back(printed);
    }
  }
  co_return selection;
}

}  // namespace runbook::kubectl
