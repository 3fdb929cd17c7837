#include "engine/step/replay/conflict_details.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/step/masked_diff.h"
#include "engine/step/replay/rules/values.h"
#include "engine/step/replay/stored_trace.h"
#include "engine/step/replay/trace_history.h"

namespace runbook {
namespace {

constexpr std::size_t kMostDiffLines = 15;  // of each kind: removed, added and unchanged
constexpr std::size_t kMostListedEffects = 8;
constexpr std::size_t kLongestShortResult = 16;

std::string masked_description(const Session& session, const replay::TracedCall& call) {
  return session.redactor.redact(call.text.empty() ? call.name() : call.text);
}

template <typename Describe>
std::string call_list(const std::string& heading,
                      const std::vector<const replay::TracedCall*>& calls,
                      const Describe& describe) {
  std::string lines = calls.empty() ? "" : heading + ":\n";
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (i == kMostListedEffects) {
      return lines + fmt::format("  ... and {} more\n", calls.size() - i);
    }
    lines += fmt::format("  {}\n", describe(*calls[i]));
  }
  return lines;
}

/// Returns whether a result may be a bare credential, which has no key that a diff could recognise.
bool may_return_credential(const replay::TracedCall& call) {
  constexpr std::string_view kSeparators = " \"'/.={},:?&";
  std::error_code unknown;
  const std::filesystem::file_status file = std::filesystem::status(call.target, unknown);
  if (std::filesystem::is_regular_file(file) &&
      (file.permissions() & std::filesystem::perms::others_read) == std::filesystem::perms::none) {
    return true;
  }
  for (const char* name : {".env", ".pgpass", ".netrc"}) {
    if (call.text.find(name) != std::string::npos) {
      return true;
    }
  }
  std::string_view rest = call.text;
  while (!rest.empty()) {
    const std::string_view word = rest.substr(0, rest.find_first_of(kSeparators));
    rest.remove_prefix(word.size());
    const bool is_option = rest.starts_with(" = ");
    if (!word.empty() && !is_option && names_secret(word)) {
      return true;
    }
    rest.remove_prefix(rest.empty() ? 0 : 1);
  }
  return call.primitive == "crypto.random";
}

std::string_view status_word(replay::CallStatus status) {
  if (status == replay::CallStatus::ok) {
    return "finished";
  }
  return status == replay::CallStatus::failed ? "failed" : "interrupted";
}

}  // namespace

std::string command_and_site(const Session& session, const replay::TracedCall& call) {
  if (call.text.empty() || call.site.empty()) {
    return call.name();
  }
  return fmt::format("`{}` at {}", masked_description(session, call), call.site);
}

std::string short_result(const Session& session, const replay::TracedCall& call) {
  if (call.end.status == replay::CallStatus::failed) {
    return "an error";
  }
  const Json& whole = call.end.value;
  const Json& value = whole.contains("text") ? whole.at("text") : whole;
  if (!call.end.has_value || value.is_structured() ||
      (!value.is_boolean() && may_return_credential(call))) {
    return {};
  }
  // A single word has no key or URL in which the diff would have masked a credential.
  const std::string text(trimmed(session.redactor.redact(value_text(value))));
  const bool is_word = text.find_first_of(" \t\n=:") == std::string::npos;
  return is_word && text.size() <= kLongestShortResult ? one_line(text) : "";
}

std::string repeated_change_text(const replay::Trace& trace, const replay::TracedCall* follower,
                                 bool is_identical) {
  const bool may_be_rollback = follower != nullptr && follows_failure(trace, *follower);
  return fmt::format(
      "{{}} is about to be repeated{}, but the later {{}} will not be{}",
      is_identical ? "" : " with other arguments",
      may_be_rollback ? ". That call followed a failure: if it was a rollback, repeating is right"
                      : "");
}

std::string call_details(const Session& session, const replay::TracedCall& earlier,
                         const replay::TracedCall& present) {
  if (earlier.text.empty() || earlier.text == present.text) {
    return {};
  }
  return fmt::format("earlier call: {}\n", masked_description(session, earlier));
}

std::string difference_details(const Session& session, const Json& earlier, Timestamp time,
                               const Json& present, bool shows_context) {
  std::vector<std::string> diff = masked_diff(
      {"value", replay::diff_lines(earlier), replay::diff_lines(present)}, session.redactor);
  if (diff.size() > 2) {
    diff[0] = fmt::format("--- earlier ({})", format_timestamp(time));
    diff[1] = fmt::format("+++ now ({})", format_timestamp(session.loop.clock().now()));
    diff.erase(diff.begin() + 2);
  }
  std::string lines;
  if (!shows_context) {  // unchanged lines could only reveal more of the data
    std::erase_if(diff, [](const std::string& line) { return line.starts_with(' '); });
  }
  std::map<char, std::size_t> counts;
  std::size_t omitted = 0;
  for (const std::string& line : diff) {
    if (++counts[line.front()] > kMostDiffLines) {
      ++omitted;
    } else {
      lines += line.starts_with("@@") ? "...\n" : one_line(line, 300) + '\n';
    }
  }
  return omitted == 0 ? lines : lines + fmt::format("({} more lines)\n", omitted);
}

std::string result_details(const Session& session, const replay::TracedCall& earlier,
                           const replay::TracedCall& present) {
  const std::string time = format_timestamp(earlier.time);
  if (!earlier.end.has_value) {
    return fmt::format(
        "only a hash of the earlier result ({}) was kept: it was too large or binary, or the "
        "shared store has no team key\n",
        time);
  }
  if (replay::diff_lines(replay::comparable(earlier.end)) ==
      replay::diff_lines(replay::comparable(present.end))) {
    return fmt::format(
        "the results (from {} and now) differ in a secret, a type or a final newline\n", time);
  }
  if (!earlier.end.value.is_boolean() && may_return_credential(present)) {
    return fmt::format("the results (from {} and now) may contain credentials, and are not shown\n",
                       time);
  }
  return difference_details(session, replay::comparable(earlier.end), earlier.time,
                            replay::comparable(present.end), false);
}

std::string later_effects_details(const Session& session, const std::string& step,
                                  const replay::Trace& trace, const replay::TracedCall& call) {
  std::vector<const replay::TracedCall*> effects;  // the latest execution of each
  std::map<std::string, std::size_t> positions;
  std::set<std::string> preceding;
  for (const replay::TracedCall& later : trace.calls) {
    if (&later <= &call && later.is_own() && later.attempt == call.attempt) {
      preceding.insert(later.key);
    } else if (&later > &call && later.is_effect() && !preceding.contains(later.key)) {
      const std::string identity = later.key + later.step + later.name();
      const std::size_t position = positions.try_emplace(identity, effects.size()).first->second;
      effects.resize(positions.size());
      effects[position] = &later;
    }
  }
  return call_list(
      "side effects since the earlier call", effects, [&](const replay::TracedCall& effect) {
        return fmt::format("{}: {}{}", status_word(status_of(session.state(), step, effect)),
                           masked_description(session, effect),
                           effect.is_own() ? "" : " in step " + effect.step);
      });
}

std::string covered_changes_details(const Session& session,
                                    const std::vector<const replay::TracedCall*>& changes) {
  return call_list(
      "the answer also skips or repeats these changes, and repeating may revert later work",
      changes,
      [&](const replay::TracedCall& change) { return masked_description(session, change); });
}

}  // namespace runbook
