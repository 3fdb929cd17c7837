#include "engine/lua/globals/question_globals.h"

#include <fmt/core.h>

#include <utility>

#include <lua.hpp>

#include "engine/base/duration.h"
#include "engine/lua/error_value.h"
#include "engine/lua/globals/step_arguments.h"
#include "engine/lua/lazy.h"
#include "engine/lua/values.h"
#include "engine/step/questions.h"

namespace runbook::lua {
namespace {

[[noreturn]] void refuse_question(const StepSpec& spec, const std::string& problem) {
  refuse(Code::option_invalid,
         fmt::format("{} \"{}\": {}", kind_name(spec.kind), spec.segment, problem));
}

/// A question has no body: nothing to try again, to probe or to undo.
void refuse_options_of_bodies(const StepSpec& spec, const Json& options) {
  for (const char* name : {"retry", "timeout", "idempotent", "reads", "on_unknown", "on_replay",
                           "on_change", "probe", "undo"}) {
    if (options.contains(name)) {
      refuse_question(
          spec, fmt::format(
                    "{} does not apply to a question{}", name,
                    std::string_view(name) == "timeout" ? "; use the expires option instead" : ""));
    }
  }
  if (spec.options.probe || spec.options.undo) {
    refuse_question(spec, "the probe and undo options do not apply to a question");
  }
}

std::vector<std::string> read_by(const StepSpec& spec, const Json& by) {
  const std::string problem =
      "option \"by\" must be a user name, \"@group\", \"role:NAME\", or a list of them";
  std::vector<std::string> names;
  for (const Json& name : by.is_array() ? by : Json::array({by})) {
    if (!name.is_string() || name.get_ref<const std::string&>().empty() || name == "@" ||
        name == "role:") {
      refuse_question(spec, problem);
    }
    names.push_back(name.get<std::string>());
  }
  return names;
}

QuestionSpec read_question_options(const StepSpec& spec, const Json& options) {
  QuestionSpec question;
  if (!options.is_object()) {
    return question;
  }
  refuse_options_of_bodies(spec, options);
  if (options.contains("by")) {
    question.by = read_by(spec, options["by"]);
  }
  if (options.contains("expires")) {
    if (!options["expires"].is_string()) {
      refuse_question(spec, "option \"expires\" must be a duration such as \"4h\"");
    }
    question.expires = parse_duration(options["expires"].get<std::string>());
  }
  if (options.contains("text")) {
    if (!options["text"].is_string()) {
      refuse_question(spec, "option \"text\" must be a string");
    }
    question.text = options["text"].get<std::string>();
  }
  if (options.contains("self_approval")) {
    if (!options["self_approval"].is_boolean()) {
      refuse_question(spec, "option \"self_approval\" must be true or false");
    }
    question.self_approval = options["self_approval"].get<bool>();
  }
  question.shown = options.value("show", Json());
  return question;
}

Kind kind_called(std::string_view name) {
  return name == "gate" ? Kind::gate : name == "ask" ? Kind::ask : Kind::manual;
}

// question(kind, name, fields or nil, options or nil)
int global_question(Globals& globals, lua_State* L) {
  Json options;
  StepSpec spec =
      read_step(globals, L, 2, 4, 0, {"by", "expires", "self_approval", "show", "text"}, options);
  spec.kind = kind_called(lua_tostring(L, 1));
  spec.site = where(L);
  QuestionSpec question = read_question_options(spec, options);
  if (!lua_isnoneornil(L, 3)) {
    question.fields = to_json(L, 3, spec.segment);
    if (!question.fields.is_object() || question.fields.empty()) {
      refuse_question(spec, "the fields must be a table such as { region = param.string {} }");
    }
    globals.hooks.check_fields(question.fields);
  } else if (spec.kind == Kind::ask) {
    refuse_question(spec, "at least one field is required");
  }
  return globals.scheduler.await(
      L,
      [&globals, spec = std::move(spec),
       question = std::move(question)](Scope& scope) -> Task<Scheduler::Push> {
        RawJson result = co_await ask_question(globals.session, scope, spec, question);
        co_return [result = std::move(result)](lua_State* state) {
          push_lazy(state, result);
          return 1;
        };
      });
}

}  // namespace

std::vector<HostFunction> question_functions() {
  return {{"question", global_question}};
}

}  // namespace runbook::lua
