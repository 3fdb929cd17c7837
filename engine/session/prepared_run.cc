#include "engine/session/prepared_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <lua.hpp>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/records/input_records.h"
#include "engine/lua/source.h"
#include "engine/module/parse_limit.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/loop_options.h"
#include "engine/session/parameter_prompt.h"
#include "engine/session/repeated_command.h"
#include "engine/session/run_services.h"
#include "engine/session/run_variables.h"
#include "engine/session/secret_retention.h"
#include "engine/session/secret_users.h"
#include "engine/session/session_record.h"
#include "engine/session/url_passwords.h"
#include "engine/step/rotated_results.h"
#include "engine/step/values/value_tracker.h"

namespace runbook {
namespace {

lua::Limits limits_of(const Header& header) {
  lua::Limits limits;
  limits.time = header.lua_time.value_or(limits.time);
  limits.memory = header.memory.value_or(limits.memory);
  return limits;
}

[[noreturn]] void refuse_field(std::string_view problem) {
  refuse(Code::option_invalid, std::string(problem));
}

[[noreturn]] void refuse_late_header(bool is_second) {
  const std::string nested = "a recipe cannot require another recipe: call it with run_recipe";
  if (is_second) {
    refuse(Code::recipe_too_late, "recipe{} is called a second time", nested);
  }
  refuse(Code::recipe_too_late, "recipe{} is called after code that requires a run, such as a step",
         "move the recipe{} call to the top of the file. If the call is in a file loaded with "
         "require, note that " +
             nested);
}

/// Checks the fields that ask and manual ask for: they are declared like parameters. Throws
/// Error(option_invalid), which names the field.
void check_asked_fields(const Json& fields) {
  for (const auto& [name, declaration] : fields.items()) {
    Parameter field;
    try {
      field = parse_parameter(name, declaration, "");
    } catch (const Error& error) {
      refuse_field(error.message);
    }
    if (!field.env.empty() || !field.file.empty()) {
      refuse_field(fmt::format(
          "{}: the env and file options do not apply to a field that the operator answers", name));
    }
  }
}

/// Idempotent calls are not journaled, so any finished change may have used a corrected secret.
void note_corrected_secrets(const RunState& state, const RunOptions& options, Inputs& inputs) {
  const InputHistory history(state);
  if (std::ranges::any_of(state.steps, [&history](const StepState& step) {
        return step.state == State::ok && history.may_have_effect(step);
      })) {
    inputs.notices.push_back(format_sentence(
        "using the new value of {}. If a finished step has inherited the old one from the "
        "environment, repeat it: {}",
        fmt::format("{}", fmt::join(inputs.corrected, ", ")),
        plain_resume(invocation_of(options, options.run).without("--from"), {{"--rerun STEP"}})));
  }
}

ValueTracker::Corrections variable_corrections(const RunState& state, const RunOptions& options) {
  using enum ValueTracker::Corrections;
  if (options.purpose != Purpose::run) {
    return forbidden;
  }
  // Finished work is not compared once the cleanup has begun.
  if (options.own_parameters || std::ranges::any_of(state.steps, [](const StepState& step) {
        return is_under(step.path, "finally");
      })) {
    return ignored;
  }
  // --from has already rewound the run.
  const bool has_answer = !options.rerun.empty() || !options.reuse.empty() ||
                          !options.may_change.empty() ||
                          std::ranges::count(state.steps, State::pending, &StepState::state) > 0;
  return has_answer ? answered : followed;
}

}  // namespace

// Only a replay shows whether a recipe registers a finally handler, and a replay needs the
// parameters. Any mention of the word therefore counts.
bool cancel_needs_recipe(const OpenedRun& run, const RunState& state) {
  return !state.open_calls.empty() || std::ranges::any_of(run.recorded, [](const auto& source) {
    return source.second.find("finally") != std::string::npos;
  });
}

PreparedRun::PreparedRun(const RunContext& run_context, RunOptions& options, OpenedRun run)
    : context(run_context),
      opened(std::move(run)),
      parts(context, options, opened),
      globals(parts.scheduler, parts.session, global_hooks(context.reporter)),
      loader(parts.state, options.root, options.recipe, loader_host(options)),
      children(parts, options, globals, loader_host(options)),
      options_(options) {
  globals.hooks.excused_targets = options.may_change;
  ValueTracker::of(parts.session)
      .begin_session(variable_corrections(parts.journal.state(), options));
  globals.install();
  record_services(parts);
  if (opened.file.header) {
    parts.adapter.limit(permissions_of(*opened.file.header));
    parts.session.root.on_replay = opened.file.header->on_replay;
    parts.state.set_limits(limits_of(*opened.file.header));
  }
  parts.host.of_session<ParseLimit>().bytes =
      (opened.file.header ? limits_of(*opened.file.header) : lua::Limits()).memory;
}

lua::Globals::Hooks PreparedRun::global_hooks(RunReporter& reporter) {
  lua::Globals::Hooks hooks;
  // The header was read before, up to the first thing that needs a run.
  hooks.recipe = [this]() -> Task<Json> {
    if (!opened.file.header || has_header_) {
      refuse_late_header(has_header_);
    }
    has_header_ = true;
    co_return inputs.values;
  };
  hooks.log = [&reporter](const std::string& step, const std::string& line) {
    reporter.log(step, line);
  };
  hooks.check_fields = check_asked_fields;
  hooks.may_change = [this](const std::string& name) {
    const RunState& state = parts.journal.state();
    return changes_allowed(state, options_).contains(name) || children.may_change(name) ||
           (!was_used(state, parts.vault, name) &&
            steps_with_old_secret(parts.session, options_, name).empty());
  };
  hooks.root = parts.host.root;
  hooks.has_old_lists = !hides_null_fields(parts.journal.state());
  return hooks;
}

lua::LoaderHost PreparedRun::loader_host(const RunOptions& options) {
  lua::LoaderHost host;
  if (!opened.recorded.empty()) {
    host.source = source_of(opened.recorded);
  }
  host.test_directory = options.files;
  host.modules = parts.adapter.modules();
  host.push_primitive = [this](lua_State* L, const Module& module, const Function& function) {
    parts.adapter.push_primitive(L, module, function);
  };
  host.hides_null_fields = hides_null_fields(parts.journal.state());
  host.shows_mentioned_null = parts.journal.state().old_rules.shows_mentioned_null;
  host.loaded = [this](const std::string& path, const std::string& content) {
    mask_secret_variables(parts, content);
    on_loaded_(path, content);
    // A cancel or an undo may still be rejected, so it calls record_used_sources() later.
    if (options_.purpose == Purpose::run && record_source(parts, path, content)) {
      changed_files.push_back(path);
    }
  };
  return host;
}

Inputs PreparedRun::read_inputs() {
  Header& header = *opened.file.header;
  const RunState& state = parts.journal.state();
  allow_changes(header, state, options_);
  if (opened.inputs) {
    return std::move(*opened.inputs);
  }
  return opened.resumed ? resumed_inputs(header, options_, state, parts.vault)
                        : first_inputs(header, options_, parts.vault);
}

/// Lets secrets have another value that no call has used yet: a key that was mistyped at first.
/// Returns false if `error` is about something else; it then says what a cancel can do.
bool PreparedRun::allow_corrections(Error& error) {
  if (options_.purpose == Purpose::cancel && error.code == Code::parameters_invalid) {
    set_decision(
        error,
        format_advice(
            "provide the parameters, which are needed to {}, or cancel without doing so:\n{}",
            parts.journal.state().open_calls.empty()
                ? "run any finally steps"
                : "settle interrupted calls and run any finally steps",
            CommandLine{"cancel", options_.run, {{"--force"}}}));
  }
  if (error.code != Code::secret_changed) {
    return false;
  }
  const auto names = error.detail.at("secrets").get<std::vector<std::string>>();
  const RunState& state = parts.journal.state();
  const bool are_unused = std::ranges::none_of(names, [&](const std::string& name) {
    return was_used(state, parts.vault, name) ||
           !steps_with_old_secret(parts.session, options_, name).empty();
  });
  if (are_unused) {
    for (Parameter& parameter : opened.file.header.value().parameters) {  // in this session only
      parameter.may_change = parameter.may_change || std::ranges::count(names, parameter.name) > 0;
    }
    return true;
  }
  explain_change_(error);
  for (const std::string& name : names) {
    if (const std::string text = rotated_results_text(parts.session, name); !text.empty()) {
      add_answer(error, {.meaning = text.ends_with('.') ? text.substr(0, text.size() - 1) : text});
    }
  }
  return false;
}

void PreparedRun::take_inputs(RunReporter& reporter) {
  mask_url_logins(parts);
  check_limit_unchanged(options_, parts.journal.state());
  warn_of_overridden_variables(opened, reporter);
  if (!opened.file.header) {
    protect_inherited_logins(parts.journal);
    return;
  }
  const bool needs_inputs =
      options_.purpose != Purpose::cancel || cancel_needs_recipe(opened, parts.journal.state());
  const auto read = [this] { return read_inputs(); };
  try {
    inputs =
        needs_inputs ? read_inputs_or_ask(read, *opened.file.header, options_, reporter) : read();
  } catch (Error& error) {
    if (error.code == Code::parameters_invalid && !needs_inputs) {
      opened.recorded.clear();
      opened.file.header.reset();
      return;
    }
    if (error.code == Code::parameters_changed && options_.purpose == Purpose::run) {
      explain_change_(error);
    }
    if (!allow_corrections(error)) {
      throw;
    }
    inputs = read_inputs();
    inputs.corrected = error.detail.at("secrets").get<std::vector<std::string>>();
    note_corrected_secrets(parts.journal.state(), options_, inputs);
  }
  for (const auto& [name, value] : inputs.url_secrets) {
    parts.adapter.keep_secret(name, value);
  }
  protect_url_logins(parts.journal, opened.file.header->parameters, inputs.values);
  protect_inherited_logins(parts.journal);
}

Task<void> PreparedRun::run_epilogue() {
  if (options_.epilogue.empty()) {
    co_return;
  }
  lua_State* L = parts.state.main();
  parts.state.compile(L, options_.epilogue, "=runbook");
  lua::Ref epilogue(L, L, -1);
  lua_pop(L, 1);
  co_await parts.scheduler.run(std::move(epilogue), parts.session.root, {}, {});
}

}  // namespace runbook
