#include "modules/helm/discarded_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <sstream>
#include <utility>

#include "engine/base/json_exchange.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/diagnosis.h"
#include "modules/helm/diff.h"
#include "modules/helm/hiding.h"
#include "modules/helm/release_changes.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/kinds.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

constexpr const char* kLostFields = "lost_fields";  // in an intent

bool accepts_unknown_fields(const Call& call) {
  return flag_is(call, "disable-openapi-validation", true);
}

/// Adds paths such as "spec.containers.image". They have no indexes, which a merge can change.
void add_field_paths(const Json& value, const std::string& path, std::set<std::string>& paths) {
  paths.insert(path);
  if (!value.is_structured()) {
    return;
  }
  for (const auto& [key, inner] : value.items()) {
    add_field_paths(inner, value.is_array() ? path : path + (path.empty() ? "" : ".") + key, paths);
  }
}

bool has_field_path(const Json& objects, std::string field) {
  for (std::size_t open = field.find('['); open != std::string::npos; open = field.find('[')) {
    field.erase(open, std::min(field.find(']', open), field.size()) - open + 1);
  }
  std::set<std::string> paths;
  add_field_paths(objects, "", paths);
  return paths.contains(field);
}

struct StrictApply {
  std::set<std::string> unknown_fields;
  std::optional<Error> other_error;
};

Task<StrictApply> apply_strictly(Call& call, std::vector<Json> objects, bool is_dry_run) {
  constexpr std::string_view kUndeclared = ": field not declared in schema";
  StrictApply result;
  if (objects.empty()) {
    co_return result;
  }
  tool::Command command = apply_command(call, without_nulls(objects), is_dry_run, true);
  command.arguments.emplace_back("--validate=ignore");  // kubectl's; the server still checks
  command.accepted = {0, 1};
  const tool::Output ran = co_await tool::run(call, kubectl::program(), std::move(command));
  std::istringstream lines(ran.err);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t end = line.find(kUndeclared);
    const std::size_t begin = line.rfind(" .", end);
    if (end != std::string::npos && begin != std::string::npos) {
      result.unknown_fields.insert(line.substr(begin + 2, end - begin - 2));
    }
  }
  if (ran.exit != 0 && result.unknown_fields.empty()) {
    result.other_error = kubectl::program().diagnose({"kubectl apply", ran.out, ran.err, ran.exit});
  }
  co_return result;
}

/// A field whose value is null loses nothing, such as the creationTimestamp of a generated
/// template.
void remove_null_fields(Call& call, const Json& record, std::set<std::string>& fields) {
  try {
    const Json objects = objects_of(record, true);
    std::erase_if(fields, [&objects](const std::string& field) {
      return has_field_path(objects, field) && !has_field_path(without_nulls(objects), field);
    });
  } catch (const Error& error) {  // helm accepts more than strict YAML
    call.log(Stream::err, "cannot read the values of the discarded fields: " + error.message);
  }
}

/// Returns the fields that the cluster still does not know.
Task<std::set<std::string>> restore_lost_fields(Call& call, Json record,
                                                std::set<std::string> fields) {
  std::vector<Json> objects = co_await objects_as_sent(call, std::move(record));
  std::erase_if(objects, [&fields](const Json& object) {
    const auto is_set = [&object](const std::string& field) {
      return has_field_path(object, field);
    };
    return !kubectl::is_custom_api(kubectl::text_at(object, "/apiVersion")) ||
           std::ranges::none_of(fields, is_set);
  });
  const StrictApply applied = co_await apply_strictly(call, std::move(objects), false);
  if (applied.other_error) {
    throw Error(*applied.other_error);
  }
  co_return applied.unknown_fields;
}

/// `fields` is a JSON list. Helm drops the annotation when it supersedes the revision.
Task<void> record_lost_fields(Call& call, Revision own, std::string fields) {
  std::vector<std::string> words{"annotate", "secret", own.secret(), "--overwrite",
                                 fmt::format("{}={}", kLostFieldsAnnotation, fields)};
  try {
    co_await ask_kubectl(call, std::move(words));
  } catch (const Error& error) {  // the discarded fields are the error to report
    call.log(Stream::err, "cannot record the discarded fields: " + error.message);
  }
}

Task<void> check_discarded_fields(Call& call, std::set<std::string> lost,
                                  std::set<std::string> earlier) {
  const std::vector<Revision> history = co_await history_of(call);
  const std::optional<Revision> own = own_revision(history, call.intent());
  Json record;
  if (own) {
    record = co_await record_of(call, *own);
  }
  remove_null_fields(call, record, lost);
  std::optional<Error> failure;
  if (!earlier.empty()) {
    try {
      earlier = co_await restore_lost_fields(call, record, earlier);
    } catch (const Error& error) {
      failure = error;
    }
  }
  lost.merge(earlier);
  if (lost.empty()) {
    co_return;
  }
  if (own) {
    co_await record_lost_fields(call, *own, dump_json(lost));
  }
  throw failure.value_or(
      Error(Code::kubernetes_invalid,
            fmt::format("release {} is deployed, but the cluster has discarded these fields, which "
                        "it does not know: {}",
                        call.text("release"), fmt::join(lost, ", ")),
            call.intent().at("result").contains("outdated_crds") ? kOutdatedCrdHint
                                                                 : kUndeclaredFieldHint,
            {{"took_effect", true}}));
}

}  // namespace

std::string discarded_field_in(std::string line) {
  std::erase(line, '\\');  // helm may have escaped the quotes
  return line.find("warnings.go") == std::string::npos && line.find("Warning:") == std::string::npos
             ? ""
             : kubectl::quoted_after(line, "unknown field \"");
}

Task<void> reject_unknown_fields(Call& call, Json planned, std::vector<CrdChange> outdated,
                                 bool is_install) {
  if (outdated.empty() || accepts_unknown_fields(call) ||
      runs_hook_first(call, planned, is_install)) {
    co_return;
  }
  std::vector<Json> objects = co_await objects_as_sent(call, std::move(planned));
  std::erase_if(objects, [&outdated](const Json& object) {
    return std::ranges::none_of(outdated, [&object](const CrdChange& crd) {
      return kubectl::text_at(object, "/kind") ==
                 kubectl::text_at(crd.wanted, "/spec/names/kind") &&
             kubectl::text_at(object, "/apiVersion")
                 .starts_with(kubectl::text_at(crd.wanted, "/spec/group") + "/");
    });
  });
  const StrictApply applied = co_await apply_strictly(call, std::move(objects), true);
  if (!applied.unknown_fields.empty()) {  // helm reports any other problem
    refuse(Code::kubernetes_invalid,
           fmt::format("{}: {}. Nothing was deployed", kUndeclaredField,
                       fmt::join(applied.unknown_fields, ", ")),
           kOutdatedCrdHint);
  }
}

void note_lost_fields(const Call& call, const std::vector<Revision>& history, Json& intent) {
  const std::optional<Revision> deployed = deployed_revision(history);
  const Json fields = try_parse_json(deployed ? deployed->lost_fields : "").value_or(Json());
  if (fields.is_array() && std::ranges::all_of(fields, &Json::is_string)) {
    intent[kLostFields] = fields;
    return;
  }
  const std::vector<Json> failed = call.failed_intents();
  if (!failed.empty() && failed.back().contains(kLostFields)) {  // a failed upgrade drops the note
    intent[kLostFields] = failed.back().at(kLostFields);
  }
}

Task<void> reject_discarded_fields(Call& call, std::set<std::string> warned) {
  auto earlier = call.intent().value(kLostFields, std::set<std::string>());
  if ((warned.empty() && earlier.empty()) || accepts_unknown_fields(call)) {
    co_return;
  }
  try {
    co_await check_discarded_fields(call, std::move(warned), std::move(earlier));
  } catch (Error& error) {
    error.effect = EffectDone::done;
    throw;
  }
}

}  // namespace runbook::helm
