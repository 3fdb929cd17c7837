#include "engine/session/stored_recipe.h"

#include <exception>
#include <sstream>
#include <utility>

#include <boost/algorithm/string/trim.hpp>

#include "engine/base/advice.h"
#include "engine/lua/library_search.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_record.h"

namespace runbook {
namespace {

std::optional<std::string> current_source_text(const RunOptions& options, const std::string& name) {
  return lua::project_source(options.root, options.recipe.parent_path())(name);
}

bool is_source_edited(const RunOptions& options, const SourceTexts::value_type& stored) {
  try {
    return current_source_text(options, stored.first).value_or(stored.second) != stored.second;
  } catch (const Error&) {
    return true;  // an unreadable file must not prevent the use of the stored copy
  }
}

}  // namespace

std::vector<std::string> edited_sources(const RunOptions& options, const SourceTexts& stored) {
  std::vector<std::string> names;
  for (const auto& source : stored) {
    if (is_source_edited(options, source)) {
      names.push_back(source.first);
    }
  }
  return names;
}

void take_current_sources(const RunOptions& options, const ModuleList& modules,
                          SourceTexts& sources) {
  std::map<std::string, std::string> names = reachable_sources(options, modules);
  names.insert(sources.begin(), sources.end());
  for (const auto& entry : names) {
    if (std::optional<std::string> text = current_source_text(options, entry.first)) {
      sources[entry.first] = std::move(*text);
    }
  }
}

void record_used_sources(PreparedRun& run) {
  for (const auto& [name, text] : run.opened.recorded) {
    record_source(run.parts, name, text);
  }
}

Answer current_recipe_answer(const RunOptions& options) {
  return {options.accept_changes ? "correct the recipe, then run"
                                 : "use the current recipe instead of the run's stored copy",
          {repeated_command(options, options.run, {{"--accept-changes"}})}};
}

void advise_on_failed_recipe(Error& error, const RunOptions& options) {
  Decision advice{.answers = {current_recipe_answer(options)}};
  if (options.purpose == Purpose::cancel) {
    advice.answers.push_back({"or cancel without running the finally steps",
                              {CommandLine{"cancel", options.run, {{"--force"}}}}});
  }
  set_decision(error, std::move(advice));
}

void add_stored_line(Error& error, const RunOptions& options, const SourceTexts& stored) {
  const auto source = stored.find(std::string(string_field(error.detail, "file")));
  if (source == stored.end() || !is_source_edited(options, *source)) {
    return;
  }
  const Json wanted = error.detail.value("line", Json());
  std::istringstream lines(source->second);
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    if (wanted == ++number) {
      error.detail["stored_line"] = boost::trim_copy(line);
    }
  }
}

Task<std::optional<Error>> replay_stored_recipe(PreparedRun& run) {
  Session& session = run.parts.session;
  // A run has no sources if it was killed before it loaded anything.
  lua::Ref recipe = run.opened.recorded.empty() ? lua::Ref() : run.loader.load_recipe();
  // A replay skips no call: in a dry run, too, calls return their recorded results.
  DryRun* dry_run = std::exchange(session.dry_run, nullptr);
  std::exception_ptr stop;
  std::optional<Error> failure;
  try {
    if (recipe) {
      co_await run.parts.scheduler.run(std::move(recipe), session.root, {}, {});
    }
  } catch (const RecordEnds&) {  // the run did not get further
  } catch (const Error& error) {
    failure = error;
  } catch (const std::exception&) {
    stop = std::current_exception();
  }
  session.dry_run = dry_run;
  session.settings.replay_only = false;
  session.settings.collect_undos = false;
  if (stop) {
    std::rethrow_exception(stop);
  }
  co_return failure;
}

}  // namespace runbook
