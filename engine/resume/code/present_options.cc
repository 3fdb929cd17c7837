#include "engine/resume/code/present_options.h"

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/lexer.h"

namespace runbook {
namespace {

bool may_have_other_options(const RunState& state, const SourceReader& source, bool has_records) {
  bool is_edited = !state.edits.empty();
  bool has_options = has_records;
  for (const auto& [path, hash] : records::kSource.all(state)) {
    const std::string text = source(path).value_or("");
    is_edited = is_edited || to_hex(sha256(text)) != hash;
    has_options = has_options || text.find("on_change") != std::string::npos ||
                  text.find("on_replay") != std::string::npos;
  }
  return is_edited && has_options;
}

/// A function that has not changed still gives its nested steps the recorded options.
bool is_in_unchanged_step(const Session& session, std::string_view path) {
  bool has_step = false;
  for (path = parent_path(path); !path.empty(); path = parent_path(path)) {
    if (session.view.changed.contains(std::string(path))) {
      return false;
    }
    has_step = has_step || session.state().find_step(path) != nullptr;
  }
  return has_step;
}

using LuaTokens = std::vector<std::string_view>;

/// Removes the options from the table that ends the list, and the table if nothing else remains.
void remove_step_options(LuaTokens& tokens, std::size_t table) {
  constexpr std::ptrdiff_t kFieldLength = 4;  // with the separator
  tokens.back() = ",";
  if (tokens[tokens.size() - 2] == ",") {
    tokens.pop_back();
  }
  const std::size_t size = tokens.size();
  int depth = 0;
  for (auto field = tokens.begin() + static_cast<std::ptrdiff_t>(table) + 1;
       tokens.end() - field >= kFieldLength;) {
    const bool is_option = *field == "on_change" || *field == "on_replay" || *field == "idempotent";
    if (depth == 0 && is_option && field[1] == "=" && field[3] == ",") {
      field = tokens.erase(field, field + kFieldLength);
    } else {
      depth += static_cast<int>(*field == "{") - static_cast<int>(*field == "}");
      ++field;
    }
  }
  if (tokens.size() == table + 1 && tokens.size() < size) {
    tokens.resize(table - 1);
  } else {
    tokens.emplace_back("}");
  }
}

/// The options of a step are a table between two other arguments.
LuaTokens without_step_options(std::string_view source) {
  const LuaTokens all = lua::find_tokens(source);
  LuaTokens kept;
  std::vector<std::size_t> tables;
  for (std::size_t i = 0; i < all.size(); ++i) {
    kept.push_back(all[i]);
    if (all[i] == "{") {
      tables.push_back(kept.size() - 1);
    } else if (all[i] == "}" && !tables.empty()) {
      const std::size_t table = tables.back();
      tables.pop_back();
      if (table > 0 && kept[table - 1] == "," && i + 1 < all.size() && all[i + 1] == ",") {
        remove_step_options(kept, table);
      }
    }
  }
  return kept;
}

}  // namespace

bool differ_only_in_options(std::string_view left, std::string_view right) {
  return without_step_options(left) == without_step_options(right);
}

void record_present_options(Session& session, const SourceReader& source) {
  const RunState& state = session.state();
  const std::map<std::string, ChangeOptions> recorded = records::kChangeOptions.all(state);
  if (!may_have_other_options(state, source, !recorded.empty())) {
    return;
  }
  std::set<std::string> steps;
  std::set<std::string> paths;
  for (const StepState& step : state.steps) {
    steps.insert(step.path);
    paths.emplace(path_of_options(step.path, step.kind));
  }
  const ExpectedRequests requests(session.look_ahead, steps);
  std::map<std::string, ChangeOptions> present{
      {"", {.on_replay = session.root.on_replay == OnReplay::reuse ? "reuse" : ""}}};
  for (const std::string& path : paths) {
    if (const ExpectedRequest* request = requests.find(requests.renamed(path))) {
      present[path] = request->options;
    } else if (recorded.contains(path) && recorded.at(path).on_change == "rerun" &&
               !is_in_unchanged_step(session, path)) {
      present[path] = {.on_change = "ask"};  // the edit may have removed the option
    }
  }
  for (const auto& [path, options] : present) {
    const auto known = recorded.find(path);
    if (options != (known == recorded.end() ? ChangeOptions() : known->second)) {
      session.journal.append(records::kChangeOptions.event(options, path));
    }
  }
}

}  // namespace runbook
