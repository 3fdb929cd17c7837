#include "modules/terraform/preview.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/shown_text.h"
#include "engine/module/planned_objects.h"
#include "modules/terraform/apply_intent.h"
#include "modules/terraform/plan.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

bool contains_mark(const Json& marks) {
  return marks.is_structured() ? std::any_of(marks.begin(), marks.end(), contains_mark)
                               : marks == true;
}

/// `marks` is a field of a resource's change, such as "after_sensitive".
bool is_marked(const Json& change, const char* marks, const std::string& attribute) {
  const Json all = change.value(marks, Json());
  return contains_mark(all.is_object() ? all.value(attribute, Json()) : all);
}

/// Strings are not escaped, so that the engine finds the secrets in them.
std::string attribute_line(const std::string& name, const Json& value) {
  if (value.is_null()) {
    return {};
  }
  std::string text = value.is_string() ? value.get<std::string>() : value.dump(2);
  if (text.ends_with('\n')) {
    text.pop_back();
  }
  const bool is_block = value.is_string() && text.find('\n') != std::string::npos;
  return fmt::format("{} ={}{}\n", name, is_block ? "\n" : " ", text);
}

/// Returns the attributes that change. One that is unknown until the apply is omitted with its old
/// value, which may be an unmarked copy of a sensitive one.
Difference attribute_difference(const Json& resource) {
  const Json& change = resource.at("change");
  const Json before = change.at("before").is_object() ? change.at("before") : Json::object();
  const Json& after = change.at("after");
  Difference difference{.name = resource.at("address"), .before = {}, .after = {}};
  for (const auto& [name, value] : after.items()) {
    const Json old = before.value(name, Json());
    if (old == value || is_marked(change, "after_unknown", name)) {
      continue;
    }
    if (names_secret(name) || is_marked(change, "before_sensitive", name) ||
        is_marked(change, "after_sensitive", name)) {
      difference.after += name + " = (sensitive value)\n";
    } else {
      difference.before += attribute_line(name, old);
      difference.after += attribute_line(name, value);
    }
  }
  return difference;
}

/// Before 0.15, terraform does not mark sensitive values, so none are shown.
bool has_showable_values(const Json& resource) {
  const Json& change = resource.at("change");
  return resource.value("mode", "") == "managed" && change.contains("after_sensitive") &&
         change.contains("before") && change.value("after", Json()).is_object();
}

/// "replace aws_db.main (cannot update): engine, zone"
std::string change_line(const Json& change) {
  std::string line = string_field(change, "action") + " " + string_field(change, "address");
  if (change.contains("reason")) {
    line += fmt::format(" ({})", string_field(change, "reason"));
  }
  if (change.contains("attributes")) {
    const auto names = change.at("attributes").get<std::vector<std::string>>();
    line += fmt::format(": {}", fmt::join(names, ", "));
  }
  if (change.contains("note")) {
    line += "; " + string_field(change, "note");
  }
  return line;
}

std::string plan_note(const Json& shown) {
  std::string note = fmt::format("{} to add, {} to change, {} to destroy", shown.at("add").dump(),
                                 shown.at("change").dump(), shown.at("destroy").dump());
  for (const Json& change : shown.at("changes")) {
    note += "\n" + change_line(change);
  }
  for (const Json& action : shown.value("actions", Json::array())) {
    note += fmt::format("\ninvoke {} ({})", string_field(action, "address"),
                        string_field(action, "trigger"));
  }
  for (const Json& output : shown.value("outputs", Json::array())) {
    note +=
        fmt::format("\n{} output {}", string_field(output, "action"), string_field(output, "name"));
  }
  for (const Json& check : shown.value("failed_checks", Json::array())) {
    note += "\nwarning: failed " + check.get<std::string>();
  }
  for (const Json& warning : shown.value("warnings", Json::array())) {
    note += "\nwarning: " + warning.get<std::string>();
  }
  return note;
}

void report_resource_changes(Call& call, const Json& shown) {
  static const std::map<std::string, ObjectChange::Action> actions{
      {"create", ObjectChange::Action::create},
      {"delete", ObjectChange::Action::remove},
      {"replace", ObjectChange::Action::replace}};
  for (const Json& change : shown.at("changes")) {
    if (const auto found = actions.find(string_field(change, "action")); found != actions.end()) {
      report_object_change(call, found->second, string_field(change, "address"));
    }
  }
}

Task<Preview> preview_of_plan(Call& call, const SavedPlan& plan) {
  report_resource_changes(call, plan.shown());
  Preview preview = Preview::change(plan_note(plan.shown()));
  const Json all = co_await show_plan(call, plan);
  preview.differences = resource_differences(all);
  co_return preview;
}

}  // namespace

std::vector<Difference> resource_differences(const Json& plan) {
  std::vector<Difference> differences;
  for (const Json& resource : plan.value("resource_changes", Json::array())) {
    if (!has_showable_values(resource)) {
      continue;
    }
    Difference difference = attribute_difference(resource);
    if (difference.before != difference.after) {
      differences.push_back(std::move(difference));
    }
  }
  return differences;
}

Task<Preview> preview_apply(Call& call, Task<Intent> (*prepare)(Call& call)) {
  const Intent intent = co_await prepare(call);
  Json result = result_of(intent.data);
  const std::optional<SavedPlan> plan = applied_plan(call, intent.data);
  if (!plan) {
    result.update(planned_warnings(call, intent.data));
    co_return Preview::unchanged(std::move(result));
  }
  Preview preview = co_await preview_of_plan(call, *plan);
  preview.result = std::move(result);  // checks and warnings are evaluated again by the apply
  co_return preview;
}

std::string describe_command(Call& call, std::vector<std::string> arguments) {
  const auto extra = call.options().value("args", std::vector<std::string>());
  if (!call.has("plan")) {
    arguments.insert(arguments.end(), extra.begin(), extra.end());
  }
  std::string text = typed(call);
  for (const std::string& argument : arguments) {
    text += " " + shell_word(argument);
  }
  return text;
}

}  // namespace runbook::terraform
