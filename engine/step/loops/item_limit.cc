#include "engine/step/loops/item_limit.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <span>

#include <boost/algorithm/string/split.hpp>
#include <boost/algorithm/string/trim.hpp>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

struct Glob {
  std::string text;
  bool excludes = false;

  /// A key such as "[::1]" matches itself, although it is also a glob.
  bool matches(const std::string& key) const {
    return key == text || ::fnmatch(text.c_str(), key.c_str(), 0) == 0;
  }
  bool matches_any(const std::vector<std::string>& keys) const {
    return std::ranges::any_of(keys, [this](const std::string& key) { return matches(key); });
  }
};

std::vector<Glob> globs_of(const std::string& pattern) {
  std::vector<std::string> terms;
  boost::split(terms, pattern, [](char letter) { return letter == ','; });
  std::vector<Glob> globs;
  for (std::string& term : terms) {
    boost::trim(term);
    if (term.starts_with('!')) {
      globs.push_back({.text = term.substr(1), .excludes = true});
    } else if (!term.empty()) {
      globs.push_back({.text = term, .excludes = false});
    }
  }
  return globs;
}

bool is_selected(const std::vector<Glob>& globs, const std::string& key) {
  bool is_included = !globs.empty() && std::ranges::all_of(globs, &Glob::excludes);
  for (const Glob& glob : globs) {
    if (glob.matches(key)) {
      if (glob.excludes) {
        return false;
      }
      is_included = true;
    }
  }
  return is_included;
}

std::string keys_text(const std::vector<std::string>& keys) {
  constexpr std::size_t kListed = 8;
  if (keys.empty()) {
    return "it has no items";
  }
  const auto listed = std::span(keys).first(std::min(keys.size(), kListed));
  std::string text = fmt::format("its items are {}", fmt::join(listed, ", "));
  if (keys.size() > kListed) {
    text += fmt::format(" and {} more", keys.size() - kListed);
  }
  return text;
}

[[noreturn]] void stop_unmatched(const Session& session, const std::string& path,
                                 const std::string& problem) {
  const std::string& run = session.journal.run();
  std::vector<Answer> answers{
      {"correct the pattern", {CommandLine{"resume", run, {{"--limit PATTERN"}}}}}};
  if (has_limit_matched(session.state())) {
    answers = {{"if this loop may be skipped, give it the option limit = 'optional', then continue",
                {CommandLine{"resume", run}}},
               {"or cancel the run", {CommandLine{"cancel", run}}}};
  }
  const Error error = answered_error(Code::limit_unmatched, problem, answers, Json{{"loop", path}});
  throw SessionStop(RunPhase::interrupted, error);
}

bool lacks_comma(const Glob& glob) {
  return glob.text.find(":!") != std::string::npos || glob.text.find(" !") != std::string::npos;
}

/// Returns advice for an exclusion without a match, or "" if the glob may match nothing.
std::string exclusion_advice(const Glob& glob, const std::vector<std::string>& keys) {
  const std::string& text = glob.text;
  if (lacks_comma(glob)) {
    return "separate patterns with commas";
  }
  if (!glob.excludes || text.find('[') != std::string::npos) {
    return {};
  }
  return keys_text(keys) + ". If it is meant for another loop, put one of its letters in brackets";
}

/// Stops at an exclusion that has matched no item so far, unless the loop has already started one.
void check_exclusions(Session& session, const std::string& path, const std::vector<Glob>& globs,
                      const std::vector<std::string>& keys) {
  const auto is_started_item = [&path](const StepState& step) {
    return step.attempts > 0 && is_under(step.path, path);
  };
  for (const Glob& glob : globs) {
    if (glob.matches_any(keys)) {
      session.matched_globs.insert(glob.text);
    }
    const std::string advice =
        session.matched_globs.contains(glob.text) ? "" : exclusion_advice(glob, keys);
    if (advice.empty() || std::ranges::any_of(session.state().steps, is_started_item)) {
      continue;
    }
    const std::string problem =
        fmt::format("{} in --limit excludes no item of {}; {}",
                    shell_word((glob.excludes ? "!" : "") + glob.text), path, advice);
    const Error error(Code::limit_unmatched, problem, {},
                      Json{{"loop", path}, {"exclusion", glob.text}});
    throw SessionStop(RunPhase::interrupted, error);
  }
}

void report_selection(const Session& session, const std::string& path, const std::string& pattern,
                      const std::vector<std::string>& keys, std::size_t selected) {
  std::string notice = fmt::format("--limit {} selects {} of {} items of {}", shell_word(pattern),
                                   selected, keys.size(), path);
  for (const Glob& glob : globs_of(pattern)) {
    if (!glob.matches_any(keys)) {
      notice += fmt::format("; {} matches none", glob.text);
    }
  }
  session.notice(notice);
}

}  // namespace

void record_limit(Journal& journal, const std::string& pattern) {
  journal.append(records::kLimitPattern.event(pattern));
}

std::vector<std::size_t> select_items(Session& session, const std::string& path,
                                      const std::vector<std::string>& keys, bool may_be_empty) {
  const std::string pattern = recorded_limit(session.state());
  const std::vector<Glob> globs = globs_of(pattern);
  std::vector<std::size_t> selected;
  for (std::size_t index = 0; index < keys.size(); ++index) {
    if (pattern.empty() || is_selected(globs, keys[index])) {
      selected.push_back(index);
    }
  }
  if (pattern.empty()) {
    return selected;
  }
  const bool must_stop = selected.empty() && !may_be_empty;
  if (session.settings.replay_only) {
    if (must_stop) {
      throw RecordEnds();
    }
    return selected;
  }
  if (must_stop) {
    stop_unmatched(session, path,
                   fmt::format("--limit {} matches no item of {}: {}", shell_word(pattern), path,
                               keys_text(keys)));
  }
  if (!selected.empty()) {
    check_exclusions(session, path, globs, keys);
  }
  if (!selected.empty() && !has_limit_matched(session.state())) {
    session.journal.append(records::kLimitMatched.event(true));
  }
  report_selection(session, path, pattern, keys, selected.size());
  return selected;
}

}  // namespace runbook
