#include "engine/step/conflict_details.h"

#include <fmt/core.h>

#include <map>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/shown_text.h"
#include "engine/step/masked_diff.h"
#include "engine/step/replay/values.h"

namespace runbook {
namespace {

constexpr std::size_t kMostDiffLines = 15;  // of each kind: removed, added and unchanged
constexpr std::size_t kMostListedEffects = 8;

std::string masked_description(const Session& session, const replay::TracedCall& call) {
  return session.redactor.redact(call.text.empty() ? call.name() : call.text);
}

/// Returns whether a result may be a bare credential, which has no key that a diff could recognise.
bool may_return_credential(const replay::TracedCall& call) {
  constexpr std::string_view kSeparators = " \"'/.={},:?&";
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

std::string call_details(const Session& session, const replay::TracedCall& earlier,
                         const replay::TracedCall& present) {
  std::string lines = fmt::format("call: {}\n", masked_description(session, present));
  if (!earlier.text.empty() && earlier.text != present.text) {
    lines += fmt::format("earlier call: {}\n", masked_description(session, earlier));
  }
  return lines;
}

std::string difference_details(const Session& session, const Json& earlier, Timestamp time,
                               const Json& present) {
  std::vector<std::string> diff = masked_diff(
      {"value", replay::diff_lines(earlier), replay::diff_lines(present)}, session.redactor);
  if (diff.size() > 2) {
    diff[0] = fmt::format("--- earlier ({})", format_timestamp(time));
    diff[1] = fmt::format("+++ now ({})", format_timestamp(session.loop.clock().now()));
    diff.erase(diff.begin() + 2);
  }
  std::string lines;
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
  if (!earlier.end.value.is_boolean() && may_return_credential(present)) {
    return fmt::format("the results (from {} and now) may be credentials, and are not shown\n",
                       time);
  }
  return difference_details(session, replay::comparable(earlier.end), earlier.time,
                            replay::comparable(present.end));
}

std::string later_effects_details(const Session& session, const replay::Trace& trace,
                                  const replay::TracedCall& call) {
  std::vector<const replay::TracedCall*> effects;  // the latest execution of each
  std::map<std::string, std::size_t> positions;
  for (const replay::TracedCall& later : trace.calls) {
    if (&later > &call && later.is_effect() && later.key != call.key) {
      const std::string identity = later.key + later.step + later.name();
      const std::size_t position = positions.try_emplace(identity, effects.size()).first->second;
      effects.resize(positions.size());
      effects[position] = &later;
    }
  }
  std::string lines = effects.empty() ? "" : "side effects since the earlier call:\n";
  for (std::size_t i = 0; i < effects.size(); ++i) {
    if (i == kMostListedEffects) {
      return lines + fmt::format("  ... and {} more\n", effects.size() - i);
    }
    lines += fmt::format("  {}: {}{}\n", status_word(effects[i]->end.status),
                         masked_description(session, *effects[i]),
                         effects[i]->is_own() ? "" : " in step " + effects[i]->step);
  }
  return lines;
}

}  // namespace runbook
