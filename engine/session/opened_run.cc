#include "engine/session/opened_run.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/normal_form.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/module/module.h"
#include "engine/recipe/libraries.h"
#include "engine/recipe/needs.h"
#include "engine/recipe/profile.h"
#include "engine/session/admission.h"
#include "engine/session/held_runs.h"
#include "engine/session/loop_options.h"
#include "engine/session/parameter_prompt.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/repeated_command.h"
#include "engine/session/run_parameters.h"
#include "engine/session/run_search.h"
#include "engine/session/run_variables.h"
#include "engine/session/start_command.h"
#include "engine/session/store_secrets.h"
#include "engine/session/stored_recipe.h"
#include "engine/store/shared_store.h"
#include "engine/store/unused_run_id.h"

namespace runbook {
namespace {

/// Throws Error if the recipe needs tools that this machine does not have. `parameters` are those
/// of the run; `again` is what to type once the tools are there.
void check_tools(const RunContext& context, const RunOptions& options, const Header& header,
                 const Json& parameters, const CommandLine& again) {
  if (header.needs.empty() || options.call_answers != nullptr) {
    return;  // a test answers instead of the tools
  }
  check_needs(needs_with(header.needs, parameters),
              modules_of_recipe(options.root, options.recipe, context.modules.all()), options.root,
              typed_recipe(options), again);
}

/// Checks the parameters of a run that has no events, and the tools that it needs.
void check_beginning(const RunContext& context, const RunOptions& options, OpenedRun& run) {
  check_limit_applies(options, context.modules);
  if (run.file.header) {
    const Header& header = *run.file.header;
    run.inputs = read_inputs_or_ask([&] { return first_inputs(header, options, *run.vault); },
                                    header, options, context.reporter);
    for (const auto& secret : run.inputs->url_secrets) {
      require_state_key(context.store.shared(), "the secret part of a URL, " + secret.first + ",");
    }
    check_tools(context, options, header, run.inputs->values,
                start_command(typed_invocation(options, header.parameters)));
  }
}

/// Returns the name of the recipe's lock; empty if it has none. REQUIRES: `run` has its inputs.
std::string lock_name(const RunContext& context, const RunOptions& options, OpenedRun& run) {
  if (!run.file.header) {
    return {};
  }
  return run.file.header->has_lock ? ask_recipe_lock(context, options, run)
                                   : run.file.header->lock.value_or("");
}

Rival rival_of_local_start(const Rival& rival, const RunOptions& options) {
  return rival.for_start(
      run_environment(options.profile ? Json(options.profile->name) : Json(), ""));
}

/// Creates the run in the store, unless another one keeps it out. REQUIRES: its lock is held.
void let_in(const RunContext& context, const RunOptions& options, OpenedRun& run) {
  Admission asked{.run = new_row(context.clock, run, options),
                  .alone_of_recipe = !options.beside_others,
                  .is_new = true};
  std::vector<Parameter> declared;
  if (run.file.header) {
    declared = run.file.header->parameters;
  }
  asked.run.lock = lock_name(context, options, run);
  if (const std::optional<Rival> rival = admit(context.store, options.project(), asked)) {
    throw rival_of_local_start(*rival, options)
        .refusal(commands_beside_rival(typed_invocation(options, declared)));
  }
}

OpenedRun opened(const RunContext& context, std::string id, RecipeFile file) {
  OpenedRun run{.id = std::move(id), .file = std::move(file)};
  run.vault = std::make_unique<SecretVault>(run.id, *context.reporter.observer.redactor);
  mask_store_secrets(context.store.shared(), *run.vault, *context.reporter.observer.redactor);
  return run;
}

OpenedRun opened_from_disk(const RunContext& context, const RunOptions& options, std::string id) {
  OpenedRun run = opened(context, std::move(id),
                         read_recipe_file(options.root, options.recipe, context.modules));
  load_run_variables(run, options);
  return run;
}

/// Returns the lock that a new run would take: empty for none, and nullopt if it is unknown because
/// the recipe or its parameters are not valid. Starting the run reports that.
std::optional<std::string> lock_of_new_run(const RunContext& context, const RunOptions& options) {
  try {
    OpenedRun run = opened_from_disk(context, options, new_run_id());
    if (run.file.header && run.file.header->has_lock) {
      run.inputs = first_inputs(*run.file.header, options, *run.vault);
    }
    return lock_name(context, options, run);
  } catch (const Error&) {
    return std::nullopt;
  } catch (const LockNotFound&) {
    return std::nullopt;
  }
}

/// Returns whether a new run would need the lock `held`, or may need it because its parameters
/// are not valid yet.
bool may_need_lock(const RunContext& context, const RunOptions& options, const std::string& held) {
  if (held.empty()) {
    return false;
  }
  const std::optional<std::string> lock = lock_of_new_run(context, options);
  return !lock || shared_spelling(*lock) == shared_spelling(held);
}

/// Returns whether only runs with the same lock can block a new run.
bool is_admitted_by_lock(const RunContext& context, const RunOptions& options) {
  if (context.store.shared() == nullptr) {
    return false;
  }
  const std::optional<Header> header =
      read_recipe_file(options.root, options.recipe, context.modules).header;
  return header && (header->has_lock || !header->lock.value_or("").empty());
}

/// Returns null if the parameters are not valid. Reads no profile, whose sources may run commands.
Json parameters_of_new_run(const RunContext& context, const RunOptions& options) {
  if (options.profile != nullptr) {
    return nullptr;
  }
  try {
    OpenedRun run = opened_from_disk(context, options, new_run_id());
    return run.file.header ? first_inputs(*run.file.header, options, *run.vault).values : Json();
  } catch (const Error&) {
    return nullptr;
  }
}

/// Returns the error for a start beside an unfinished run of the recipe. It offers --fresh only
/// where that run's lock would not block the new run anyway, and first if their locks differ.
Error refusal_of_start(const RunContext& context, const RunOptions& options, const Rival& rival) {
  const Invocation invocation =
      typed_invocation(options, declared_parameters(context.modules, options));
  const bool is_locked = may_need_lock(context, options, rival.run.lock);
  Error error = is_locked ? rival.refusal_with_lock(invocation)
                          : rival.refusal(commands_beside_rival(invocation));
  if (error.code != Code::unfinished_run) {
    return error;
  }
  if (!is_locked && !rival.run.lock.empty() && rival.payments.empty()) {
    set_decision(
        error,
        {.answers = {{"it has another lock, so start beside it", {fresh_start_command(invocation)}},
                     {"or look at it first", {CommandLine{"status", rival.run.id}}}}});
  }
  const std::string distinct =
      distinct_parameters(context.store, rival.run.id, parameters_of_new_run(context, options));
  error.message += distinct.empty() ? "" : "; that run has " + distinct;
  return error;
}

bool has_events(Store& store, const std::string& run) {
  const std::optional<RunRow> row = store.find_run(run);
  return row && row->head > 0;
}

}  // namespace

OpenedRun begin_run(const RunContext& context, const RunOptions& options) {
  if (!options.beside_others) {  // said first: it may make the parameters needless
    const auto rival = find_rival(context.store, options.project(), options.recorded_recipe());
    if (rival && !is_admitted_by_lock(context, options)) {
      throw refusal_of_start(context, options, rival_of_local_start(*rival, options));
    }
  }
  OpenedRun run = opened_from_disk(context, options, unused_run_id(context.store));
  check_beginning(context, options, run);
  options.check_recipe(options);
  run.lock = lock_for_session(context.store, run.id, options, context.clock);
  const std::filesystem::path folder = options.state_folder / "runs" / run.id;
  try {
    let_in(context, options, run);
  } catch (...) {          // `run` may have been moved from
    std::error_code left;  // an empty folder is in nobody's way; why the run was refused counts
    std::filesystem::remove_all(folder, left);
    throw;
  }
  return run;
}

std::optional<Rival> find_run_to_continue(Clock& clock, Store& store, const ModuleList& modules,
                                          const RunOptions& options) {
  const Project project = options.project();
  const std::string recipe = options.recorded_recipe();
  if (store.shared() == nullptr) {
    return find_rival(store, project, recipe);
  }
  if (!RecipeRuns(project, store, recipe)
           .newest({.states = unfinished_states(), .only_own = true})) {
    return std::nullopt;
  }
  RunObserver silent;
  RunReporter reporter(silent);
  const JournalHooks no_hooks;
  const RunContext context{clock, store, modules, reporter, no_hooks, Journal::Writer::on_loop};
  return find_own_rival(store, project, recipe, lock_of_new_run(context, options).value_or(""));
}

OpenedRun open_run(const RunContext& context, const RunOptions& options,
                   std::unique_ptr<RunLock> held) {
  OpenedRun run = opened_from_disk(context, options, options.run);
  run.lock =
      held ? std::move(held) : lock_for_session(context.store, run.id, options, context.clock);
  run.resumed = has_events(context.store, run.id);
  if (!run.resumed) {  // it died before its first event was durable
    check_beginning(context, options, run);
  } else if (run.file.header && !run.file.header->needs.empty()) {
    check_tools(context, options, *run.file.header,
                read_run_state(context.store, run.id).created.parameters,
                plain_resume(invocation_of(options, run.id)));
  }
  return run;
}

OpenedRun open_record(const RunContext& context, const RunOptions& options,
                      std::unique_ptr<RunLock> held) {
  OpenedRun run = opened(context, options.run, {});
  run.lock =
      held ? std::move(held) : lock_for_session(context.store, run.id, options, context.clock);
  run.resumed = has_events(context.store, run.id);
  if (!options.force) {
    run.recorded = recorded_sources(context.store, run.id);
  }
  if (run.recorded.empty()) {
    return run;
  }
  if (options.accept_changes) {
    take_current_sources(options, context.modules, run.recorded);
  }
  bool is_loaded = false;
  try {
    run.file =
        read_recipe_file(options.root, options.recipe, context.modules, source_of(run.recorded));
    is_loaded = true;
    if (run.file.header && !run.file.header->env_files.empty()) {
      load_ending_variables(run, options, read_run_state(context.store, run.id));
    }
  } catch (Error& error) {
    if (options.purpose == Purpose::cancel &&
        !cancel_needs_recipe(run, read_run_state(context.store, run.id))) {
      run.recorded.clear();
      run.file = {};
      run.variables.reset();
      return run;
    }
    if (!is_loaded) {
      advise_on_failed_recipe(error, options);
    }
    throw;
  }
  return run;
}

std::vector<Parameter> declared_parameters(const ModuleList& modules, const RunOptions& options) {
  try {
    return read_recipe_file(options.root, options.recipe, modules)
        .header.value_or(Header())
        .parameters;
  } catch (const Error&) {
    return {};
  }
}

RunRow new_row(Clock& clock, const OpenedRun& run, const RunOptions& options) {
  RunRow row;
  row.id = run.id;
  row.recipe = options.recorded_recipe();
  row.name = run_name(options, run.file);
  row.once_for = options.once_for;
  row.created = row.updated = clock.now();
  row.state = static_cast<int>(RunPhase::running);
  return row;
}

std::string run_name(const RunOptions& options, const RecipeFile& file) {
  return file.header && !file.header->name.empty() ? file.header->name
                                                   : options.recipe.stem().string();
}

std::map<std::string, std::string> recorded_sources(Store& store, const std::string& run) {
  const RunState state = read_run_state(store, run);
  std::map<std::string, std::string> sources;
  for (const auto& [path, hash] : records::kSource.all(state)) {
    const std::optional<std::string> content = store.get_blob(hash);
    if (!content) {
      throw advised_error(
          Code::journal_corrupt, fmt::format("the recorded source of {} is missing", path),
          format_advice("restore the store from a backup, or force-cancel the run: {}",
                        CommandLine{"cancel", run, {{"--force"}}}));
    }
    sources[path] = *content;
  }
  return sources;
}

SourceReader source_of(const std::map<std::string, std::string>& recorded) {
  return [&recorded](const std::string& path) -> std::optional<std::string> {
    const auto found = recorded.find(path);
    return found == recorded.end() ? std::nullopt : std::optional<std::string>(found->second);
  };
}

std::optional<RunReport> finished_run(Store& store, const RunOptions& options) {
  const std::optional<RunRow> row =
      options.run.empty() ? std::nullopt : store.find_run(options.run);
  if (!row) {
    return std::nullopt;
  }
  const auto phase = static_cast<RunPhase>(row->state);
  const bool can_undo = phase != RunPhase::undone || options.include_failed;
  if (!is_for_good(phase) || (options.purpose == Purpose::undo && can_undo)) {
    return std::nullopt;
  }
  return RunReport{.phase = phase, .exit = row->exit, .error = std::nullopt, .run = row->id};
}

bool is_for_good(RunPhase phase) {
  return phase == RunPhase::ok || phase == RunPhase::cancelled || phase == RunPhase::undone;
}

}  // namespace runbook
