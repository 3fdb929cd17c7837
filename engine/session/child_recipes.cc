#include "engine/session/child_recipes.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include <lua.hpp>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/child_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/library_search.h"
#include "engine/recipe/called_recipes.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/libraries.h"
#include "engine/recipe/needs.h"
#include "engine/session/child_inputs.h"
#include "engine/session/recipe_lock.h"
#include "engine/session/renamed_children.h"
#include "engine/step/dry_run.h"
#include "engine/step/steps.h"

namespace runbook {
namespace {

/// Returns a reader that gives the same text every time, so that an edit during the session does
/// not change a recipe between two of its calls.
SourceReader read_once(SourceReader read) {
  auto texts = std::make_shared<std::map<std::string, std::optional<std::string>>>();
  return [read = std::move(read), texts](const std::string& path) {
    if (!texts->contains(path)) {
      texts->emplace(path, read(path));
    }
    return texts->at(path);
  };
}

/// "db:backup" for the recipe db/backup. A slash would make the group look like a child of "db".
std::string default_group(const std::optional<Header>& header, const std::string& file) {
  std::string name = std::filesystem::path(file).stem().string();
  if (header && !header->name.empty()) {
    name = header->name;
  }
  std::ranges::replace(name, '/', ':');
  return name;
}

/// Returns the innermost step around a path; null if there is none.
const StepState* step_around(const RunState& state, std::string_view path) {
  const StepState* step = nullptr;
  for (path = parent_path(path); step == nullptr && !path.empty(); path = parent_path(path)) {
    step = state.find_step(path);
  }
  return step;
}

void drop_endings(std::vector<lua::ChildEnding>& endings, const std::string& path) {
  std::erase_if(endings, [&](const lua::ChildEnding& ending) { return ending.path == path; });
}

}  // namespace

lua::Permissions permissions_of(const Header& header) {
  lua::Permissions permissions;
  if (header.allow) {
    permissions.limited = true;
    permissions.run = header.allow->run.value_or(std::vector<std::string>{});
    permissions.net = header.allow->net.value_or(std::vector<std::string>{});
    permissions.write = header.allow->write.value_or(std::vector<std::string>{});
  }
  return permissions;
}

ChildRecipes::ChildRecipes(EngineParts& parts, const RunOptions& options, lua::Globals& globals,
                           lua::LoaderHost host)
    : parts_(parts), options_(options), globals_(globals), host_(std::move(host)) {
  globals.hooks.run_recipe = [this](Scope& scope, lua::RecipeCall asked) {
    return call(scope, std::move(asked));
  };
  globals.hooks.child_lock = [this](std::string name) {
    return take_child_lock(parts_, options_, std::move(name));
  };
  globals.hooks.replay_children = [this] { return replay_for_finally(); };
  parts.adapter.find_child_probes_by([this](const std::string& step) { return probe_of(step); });
}

Task<Json> ChildRecipes::call(Scope& scope, lua::RecipeCall call) {
  Session& session = parts_.session;
  File& file = find_file(call);
  refuse_cycle(file, call.caller);
  if (const auto error = env_file_error_of_call(file.name, file.header.value_or(Header()),
                                                added_variable_files(), options_.base())) {
    throw Error(*error);
  }
  const std::string segment =
      name_segment(call.name.empty() ? default_group(file.header, file.name) : call.name);
  std::optional<Scope> group;
  try {
    group = open_group(session, scope, segment, call.renamed_from);
  } catch (Error& error) {
    if (error.code == Code::step_name_taken) {
      error.hint = fmt::format("give each call a name: run_recipe('{}', {{ … }}, {{ name = '…' }})",
                               call.recipe);
    }
    throw;
  }
  if (session.settings.replay_only && !records::kChildCall.exists(session.state(), group->path)) {
    throw RecordEnds();
  }
  if (!session.settings.replay_only) {
    host_.loaded(file.name, file.source(file.name).value());
    check_child_renamed(session, group->path, file.name, call.parameters);
  }
  Child& child = open(file, group->path, call.caller);
  try {
    co_await run(child, *group, std::move(call.parameters));
  } catch (const Error& error) {
    if (session.dry_run == nullptr || !session.dry_run->is_caused_by_plan(error)) {
      throw;
    }
    co_return session.dry_run->abandon(group->path, error);
  }
  const Json* outputs = records::kChildOutputs.find(session.state(), group->path);
  co_return outputs == nullptr ? Json::object() : *outputs;
}

Task<void> ChildRecipes::run(Child& child, Scope& scope, Json passed) {
  lua::ChildRecipe& recipe = child.recipe;
  const std::optional<Header>& header = child.file.header;
  const std::vector<Parameter> declared = header ? header->parameters : std::vector<Parameter>();
  for (const Parameter& parameter : declared) {
    if (parameter.may_change) {
      changeable_.insert(join_path(recipe.prefix, parameter.name));
    }
  }
  if (header) {
    scope.on_replay = header->on_replay;
  }
  recipe.step = scope.attempt->path;
  lua::Ref code = child.loader->load_recipe();
  Json parameters =
      take_child_inputs(parts_, options_, globals_, {recipe, declared, passed, scope});
  if (header) {
    recipe.parameters = std::move(parameters);
    co_await require_tools(child);
  }
  called_.insert(recipe.path);
  drop_endings(globals_.child_finally, recipe.path);  // of an earlier attempt of the enclosing step
  drop_endings(globals_.child_on_fail, recipe.path);
  co_await parts_.scheduler.run(std::move(code), scope, {}, {});
  drop_endings(globals_.child_on_fail, recipe.path);  // later failures are the caller's
  child.has_returned = true;
  child.probe = {};
  child.environment.release();
}

/// A missing tool stops the session. An error could be caught, and a later session on a machine
/// with the tool would then take another way through the recipe.
Task<void> ChildRecipes::require_tools(Child& child) {
  File& file = child.file;
  const std::vector<Need> needs = needs_with(file.header->needs, *child.recipe.parameters);
  const bool are_met = std::ranges::all_of(
      needs, [&](const Need& need) { return file.met_needs.contains(need.tool); });
  if (are_met || parts_.session.settings.replay_only || options_.call_answers != nullptr) {
    co_return;
  }
  std::vector<Module> modules = modules_of_recipe(
      options_.root, recipe_of_name(options_.root, file.name), host_.modules.all());
  std::vector<FoundNeed> found =
      co_await look_at_needs(parts_.processes, needs, std::move(modules), options_.root);
  try {
    refuse_unmet_needs(std::move(found), file.name, {"resume", parts_.run_id});
  } catch (Error& error) {
    error.message = fmt::format("{}: {}", file.name, error.message);
    throw SessionStop(RunPhase::failed, error);
  }
  for (const Need& need : needs) {
    file.met_needs.insert(need.tool);
  }
}

/// The body of a finished step does not run again, so a child that was called in one has not
/// registered its `finally` functions in this session.
Task<void> ChildRecipes::replay_for_finally() {
  if (options_.force) {
    co_return;
  }
  for (const std::string& path : children_with_finally(parts_.journal.state())) {
    if (!called_.contains(path)) {
      co_await read_recorded_sources();
      co_await replay(path);
    }
  }
}

Task<void> ChildRecipes::read_recorded_sources() {
  if (recorded_.empty()) {
    std::function<void(Store&)> read = [this](Store& store) {
      recorded_ = recorded_sources(store, parts_.run_id);
    };
    co_await parts_.journal.on_store(std::move(read));
  }
}

Task<void> ChildRecipes::replay(std::string path) {
  Session& session = parts_.session;
  Attempt attempt;
  if (const StepState* step = step_around(session.state(), path)) {
    attempt.path = step->path;
    attempt.number = step->attempts;
  }
  Scope scope{.path = path, .attempt = &attempt, .cancel = session.root.cancel};
  Json passed =
      passed_in_record(records::kChildCall.find(session.state(), path).value(), parts_.vault);
  Child& child = open_recorded(path);
  session.settings.replay_only = true;
  try {
    co_await run(child, scope, std::move(passed));
  } catch (const RecordEnds&) {  // the child did not get further
  } catch (const Error& error) {
    if (!called_.contains(path)) {  // else it is the child's own, recorded failure
      throw SessionStop(RunPhase::failed, error);
    }
  }
  session.settings.replay_only = false;
}

lua::Ref ChildRecipes::probe_of(const std::string& step) {
  const std::string path = child_of_step(parts_.journal.state(), step);
  if (path.empty()) {
    return {};
  }
  const auto latest = latest_.find(path);
  const bool is_loaded = latest != latest_.end() && !latest->second->has_returned;
  Child& child = is_loaded ? *latest->second : open_recorded(path);
  if (!child.probe) {
    lua_State* L = parts_.state.main();
    lua::run_stdlib(parts_.state, "core/probe", 0, &child.environment);
    child.probe = lua::Ref(L, L, -1);
    lua_pop(L, 1);
  }
  return child.probe;
}

ChildRecipes::File& ChildRecipes::find_file(const lua::RecipeCall& call) {
  const std::string caller =
      call.caller == nullptr ? options_.recorded_recipe() : call.caller->file;
  const std::string key = fmt::format("{}: {}", caller, call.recipe);
  if (const auto known = resolved_.find(key); known != resolved_.end()) {
    return *known->second;
  }
  const auto recorded = records::kChildFile.find(parts_.journal.state(), key);
  if (parts_.session.settings.replay_only) {
    if (!recorded) {
      throw RecordEnds();
    }
    return read_file_named(*recorded);
  }
  const Project project = options_.project();
  const std::string name =
      recipe_name(project, find_called_recipe(project, recipe_of_name(project.root, caller),
                                              call.recipe, host_.modules));
  File& file = read_file_named(name);
  if (recorded != name) {
    parts_.journal.append(records::kChildFile.event(name, key));
  }
  resolved_.emplace(key, &file);
  return file;
}

ChildRecipes::File& ChildRecipes::read_file_named(const std::string& name) {
  if (const auto known = files_.find(name); known != files_.end()) {
    return known->second;
  }
  const std::filesystem::path path = recipe_of_name(options_.root, name);
  File file{.name = name,
            .source = read_once(lua::project_source(options_.root, path.parent_path()))};
  // A cancel or an undo has recorded sources, but its own steps may call a new recipe.
  if (host_.source && host_.source(name)) {
    file.source = host_.source;
  }
  if (recorded_.contains(name) && !file.source(name)) {  // it was renamed or removed since its call
    file.source = source_of(recorded_);
  }
  file.header = read_recipe_file(options_.root, path, host_.modules, file.source).header;
  return files_.emplace(name, std::move(file)).first->second;
}

void ChildRecipes::refuse_cycle(const File& file, const lua::ChildRecipe* caller) const {
  std::deque<std::string> chain;
  for (; caller != nullptr; caller = caller->parent) {
    chain.push_front(caller->file);
  }
  chain.push_front(options_.recorded_recipe());
  if (std::ranges::find(chain, file.name) != chain.end()) {
    refuse(Code::recipe_cycle,
           fmt::format("a recipe calls itself: {} → {}", fmt::join(chain, " → "), file.name));
  }
}

ChildRecipes::Child& ChildRecipes::open(File& file, const std::string& path,
                                        const lua::ChildRecipe* parent) {
  Child& child = children_.emplace_back(parts_.state, file);
  child.recipe.path = path;
  child.recipe.prefix = child_prefix(parts_.journal.state(), path);
  child.recipe.file = file.name;
  child.recipe.parent = parent;
  if (file.header) {
    child.recipe.permissions = permissions_of(*file.header);
    child.recipe.permissions.file = file.name;
  }
  lua::LoaderHost host = host_;
  host.source = file.source;
  host.hides_null_fields = true;
  host.environment = &child.environment;
  host.name_prefix = child.recipe.prefix;
  host.push_primitive = [this, &child](lua_State* L, const Module& module,
                                       const Function& function) {
    parts_.adapter.push_primitive(L, module, function, &child.recipe);
  };
  child.loader.emplace(parts_.state, options_.root, recipe_of_name(options_.root, file.name),
                       std::move(host));
  globals_.install(child.environment, child.recipe);
  latest_[path] = &child;
  return child;
}

/// Opens a child of an earlier call without running it. REQUIRES: the call is recorded.
ChildRecipes::Child& ChildRecipes::open_recorded(const std::string& path) {
  const RunState& state = parts_.journal.state();
  const lua::ChildRecipe* parent = nullptr;
  if (const std::string outer = child_of_step(state, parent_path(path)); !outer.empty()) {
    const auto known = latest_.find(outer);
    parent = known == latest_.end() ? &open_recorded(outer).recipe : &known->second->recipe;
  }
  const std::string file = records::kChildCall.find(state, path).value().file;
  return open(read_file_named(file), path, parent);
}

}  // namespace runbook
