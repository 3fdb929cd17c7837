#include "engine/step/replay/overwritten_edits.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/step/replay/rules/targets.h"

namespace runbook {
namespace {

/// Ignores the files that exist only at the destination, because a copy keeps them.
bool copy_overwrites(const std::filesystem::path& from, const std::filesystem::path& to) {
  std::error_code failure;
  if (std::filesystem::is_regular_file(from, failure)) {
    return std::filesystem::is_regular_file(to, failure) && read_file(from) != read_file(to);
  }
  std::filesystem::directory_iterator entry(from, failure);
  for (; !failure && entry != std::filesystem::directory_iterator(); entry.increment(failure)) {
    const std::filesystem::path copy = to / entry->path().filename();
    std::error_code absent;
    if (!entry->is_symlink(absent)) {
      if (copy_overwrites(entry->path(), copy)) {
        return true;
      }
    } else if (std::filesystem::exists(copy, absent) &&
               std::filesystem::read_symlink(copy, absent) !=
                   std::filesystem::read_symlink(entry->path(), absent)) {
      return true;
    }
  }
  return false;
}

/// Returns the stamp that the target would have if only the step had changed it since its last
/// write. Returns an empty string if that is unknown.
std::string stamp_left_by_step(const replay::Trace& trace, const std::string& target) {
  std::string left;
  std::size_t last_write = 0;
  for (std::size_t index = 0; index < trace.calls.size(); ++index) {
    const replay::TracedCall& call = trace.calls[index];
    if (call.target == target && !call.is_skipped && !call.end.target_stamp.empty()) {
      left = call.end.target_stamp;
      last_write = index;
    }
  }
  if (left.empty()) {
    return left;
  }
  std::string seen = left;
  for (const replay::Observation& observation : trace.observations) {
    if (observation.call <= last_write || observation.target != target) {
      continue;
    }
    // A concurrent nested step may have seen the change before the call that made it has ended.
    const bool has_no_other_edit = seen == left || seen == observation.stamp;
    if (observation.cause == replay::Cause::call && !observation.is_concurrent &&
        has_no_other_edit) {
      left = observation.stamp;
    }
    seen = observation.stamp;
  }
  return left;
}

/// Returns whether this attempt, or that of an enclosing step, has replaced the target.
bool is_rewritten_by_attempts(const Attempt& innermost, const std::string& target) {
  for (const Attempt* attempt = &innermost; attempt != nullptr; attempt = attempt->parent) {
    if (attempt->replay && replay::covers(attempt->replay->rewritten, target)) {
      return true;
    }
  }
  return false;
}

}  // namespace

bool overwrites_content(const Session& session, const Json& arguments) {
  const Json options = session.vault.reveal(session.vault.from_references(arguments));
  try {
    if (options.contains("from")) {
      return copy_overwrites(string_field(options, "from"), string_field(options, "to"));
    }
    const std::filesystem::path path = string_field(options, "path");
    const std::string& content = string_field(options, "content");
    std::error_code absent;
    return std::filesystem::is_regular_file(path, absent) &&
           read_file(path) != (options.value("bytes", false) ? from_base64(content) : content);
  } catch (const Error&) {  // a file is unreadable or too large to compare
    return true;
  }
}

std::string short_file_name(const Session& session, const std::string& target) {
  const std::string root = session.settings.root.string() + '/';
  return target.starts_with(root) ? target.substr(root.size()) : target;
}

const replay::TracedCall* find_overwriting_repeat(AttemptReplay& replay, const MadeCall& call,
                                                  const replay::EarlierCall* identical) {
  const std::string& target = call.target;
  if (!call.traits->replaces_content || replay.reread.contains(target) ||
      replay.touched.contains(target) || is_rewritten_by_attempts(replay.attempt, target)) {
    return nullptr;
  }
  const std::string present = replay.tracer.targets.stamp_of(target);
  const std::string left = present.empty() ? present : stamp_left_by_step(replay.trace, target);
  if (left.empty() || left == present || !overwrites_content(replay.session, call.arguments)) {
    return nullptr;
  }
  if (identical != nullptr && identical->finished != nullptr) {
    return identical->finished;
  }
  const auto other = std::ranges::find_if(replay.trace.calls, [&](const replay::TracedCall& made) {
    return made.target == target && made.primitive == call.primitive &&
           !made.end.target_stamp.empty() && !replay.has_reached(made);
  });
  return other == replay.trace.calls.end() ? nullptr : &*other;
}

}  // namespace runbook
