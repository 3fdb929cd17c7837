// What applying manifests would change.

#include <algorithm>

#include "modules/declaration.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/diff_text.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/preview.h"

namespace runbook::kubectl {

namespace {

/// Predicts the removals that `kubectl diff --server-side` omits.
Task<MigrationsByFile> pending_migrations(Call& call, tool::Command compare) {
  MigrationsByFile migrations;
  tool::Command get =
      with_manifests_of(call, compare, {"get", "--ignore-not-found", "--show-managed-fields"});
  ObjectsByName live = co_await read_objects(call, std::move(get));
  if (std::ranges::none_of(live, awaits_field_migration, &ObjectsByName::value_type::second)) {
    co_return migrations;
  }
  tool::Command dry_run = on_server_only(with_manifests_of(
      call, compare, {"apply", "--server-side", "--validate=false", "--show-managed-fields"}));
  const ObjectsByName applied = co_await read_objects(call, std::move(dry_run));
  for (const auto& [name, object] : applied) {
    migrations[diff_file_name(object)] = field_migration(live[name], object);
  }
  co_return migrations;
}

Task<Json> diff(Call& call) {
  tool::Command command = command_of(
      call, {.name = "diff", .words = {"diff"}, .is_namespaced = is_namespaced(call, "")});
  if (call.flag("server_side")) {
    command.arguments.emplace_back("--server-side");
  }
  co_await add_manifests(call, command);
  command.accepted = {0, 1};
  command.logged = tool::Logged::errors;
  command.capture = std::size_t{64} << 20;
  command.env.emplace_back("KUBECTL_EXTERNAL_DIFF", kWholeObjectDiff);
  const tool::Output ran = co_await run(call, command);
  if (ran.exit != 0 && ran.out.empty()) {
    throw diagnose({"kubectl diff", ran.out, ran.err, ran.exit});
  }
  if (ran.truncated) {
    refuse(Code::tool_output, "the output of kubectl diff is larger than 64 MiB",
           "compare fewer manifests in one call");
  }
  MigrationsByFile migrations;
  if (call.flag("server_side")) {
    migrations = co_await pending_migrations(call, std::move(command));
  }
  const std::string text = readable_diff(ran.out, migrations);
  co_return Json{{"changed", ran.exit != 0 || !text.empty()}, {"text", text}};
}

}  // namespace

Function diff_function() {
  return {.name = "diff",
          .effect = Effect::read,
          .summary =
              "Shows the changes that applying manifests would make, with secret values redacted.",
          .options = with_namespace(with_manifests(
              {{"server_side", Type::boolean, Required::no, "compare using server-side apply"},
               {"all_namespaces", Type::boolean, Required::no,
                "let manifests specify other namespaces; objects without one use the namespace "
                "option"}})),
          .returns = table_with(
              {{"changed", "boolean", "true if applying the manifests would change anything"},
               {"text", "string",
                "unified diff; the text is deterministic, so two diffs can be compared"}}),
          .errors = with_errors({Code::kubernetes_invalid, Code::kubernetes_type_unknown,
                                 Code::kubernetes_not_found, Code::file_not_found,
                                 Code::encoding_invalid, Code::tool_output}),
          .run = diff};
}

}  // namespace runbook::kubectl
