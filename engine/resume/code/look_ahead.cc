#include "engine/resume/code/look_ahead.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/history.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/lexer.h"

namespace runbook {
namespace {

std::set<std::string, std::less<>> literal_step_names(const Evaluation& evaluation) {
  std::set<std::string, std::less<>> names;
  for (const auto& source : evaluation.sources) {
    for (const lua::NamePlace& place : lua::find_names(source.second)) {
      if (place.is_whole) {
        names.insert(place.texts.front());
      }
    }
  }
  return names;
}

/// The function of a new step may fail to end without real results, as a polling loop does. The
/// second evaluation then leaves those functions out.
Evaluation evaluate_to_end(EvaluationContext& context, EvaluatedRecipe recipe) {
  context.time_left = evaluation_time(context.parts, std::chrono::seconds(1));
  recipe.listing = EvaluatedRecipe::Listing::with_new_steps;
  if (Evaluation deep = evaluate_recipe(context, recipe); deep.problem.empty()) {
    return deep;
  }
  context.time_left = evaluation_time(context.parts, std::chrono::seconds(5));
  recipe.listing = EvaluatedRecipe::Listing::wanted_steps;
  return evaluate_recipe(context, recipe);
}

void add_requests(EvaluationContext& context, const EvaluatedRecipe& recipe, bool is_in_item,
                  std::vector<ExpectedRequest>& requests) {
  const RunState& state = context.parts.journal.state();
  const Evaluation evaluation = evaluate_to_end(context, recipe);
  const auto literal_names = literal_step_names(evaluation);
  for (const Evaluation::Request& request : evaluation.requests) {
    const auto child =
        request.is_call ? records::kChildCall.find(state, request.path) : std::nullopt;
    requests.push_back({.path = request.path,
                        .renamed_from = request.renamed_from,
                        .body = request.body,
                        .is_scope = child || (!request.is_call && !request.has_function),
                        .is_in_item = is_in_item || !request.item.empty(),
                        .has_literal_name = literal_names.contains(last_segment(request.path)),
                        .is_unloaded_call = request.is_call && !child,
                        .question = request.question,
                        .options = request.options});
    if (child && !recipe.source(child->file)) {  // the file has been renamed
      requests.back().is_unloaded_call = true;
    } else if (child) {
      add_requests(context,
                   {.scope = request.path,
                    .file = child->file,
                    .parameters = child->parameters,
                    .wanted = recipe.wanted,
                    .source = recipe.source,
                    .results_at = recipe.results_at},
                   requests.back().is_in_item, requests);
    }
  }
}

}  // namespace

std::vector<ExpectedRequest> list_requests(EngineParts& parts, const std::filesystem::path& root,
                                           EvaluatedRecipe recipe,
                                           const std::set<std::string>& wanted) {
  const RunState& state = parts.journal.state();
  EvaluationContext context{.parts = parts, .root = root};
  for (const auto& entry : state.former_records) {  // a rerun probably returns its former result
    const StepState* step = state.find_step(entry.first);
    const StepState* last = step == nullptr ? nullptr : last_success(state, *step);
    if (last != nullptr && last != step) {
      context.versions.results[entry.first].emplace(0, *last);
    }
  }
  recipe.wanted = wanted;
  recipe.results_at = state.last;
  std::vector<ExpectedRequest> requests;
  add_requests(context, recipe, false, requests);
  return requests;
}

bool has_unfinished_item(const RunState& state) {
  return std::ranges::any_of(state.steps, [](const StepState& step) {
    return step.kind == Kind::item && !has_result(step.state) && step.state != State::pending;
  });
}

std::function<LookAhead(Sequence)> earlier_requests(EngineParts& parts,
                                                    const std::filesystem::path& root,
                                                    const EvaluatedRecipe& recipe,
                                                    const RunVersions& versions) {
  const auto sources =
      std::make_shared<const RunVersions>(RunVersions{.sessions = versions.sessions,
                                                      .texts = versions.texts,
                                                      .results = {},
                                                      .renames = {},
                                                      .new_paths = {}});
  return [&parts, root, recipe, sources](Sequence event) -> LookAhead {
    const std::vector<Sequence>& starts = parts.journal.state().starts;
    const auto session =
        static_cast<std::size_t>(std::ranges::upper_bound(starts, event) - starts.begin() - 1);
    EvaluatedRecipe earlier = recipe;
    earlier.source = [sources, session](const std::string& path) -> std::optional<std::string> {
      const auto& hashes = sources->sessions.at(session).sources;
      const auto hash = hashes.find(path);
      return hash == hashes.end() ? std::nullopt : std::optional(sources->texts.at(hash->second));
    };
    return [&parts, root, earlier](const std::set<std::string>& wanted) {
      return list_requests(parts, root, earlier, wanted);
    };
  };
}

}  // namespace runbook
