#include "engine/lua/calls/incomplete_outputs.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "engine/base/fs/file.h"

namespace runbook::lua {
namespace {

constexpr const char* kIncompleteOutputsFile = "incomplete_outputs.json";
constexpr const char* kReplacedBytes = "is not UTF-8 text, so bytes were replaced";
constexpr std::uint64_t kRollingHashBase = 0x100000001b3;
/// Shorter output could occur in another string by chance, so it must be the whole string.
constexpr std::size_t kShortestEmbeddedOutput = 16;

std::string loss_advice(const std::string& flag) {
  return fmt::format(
      "give that command stdout_file = PATH and use that file instead of its stdout{}. To accept "
      "the loss, test result.{} first",
      flag == "truncated" ? ", or set reads = true (64 MiB) if it only reads" : "", flag);
}

}  // namespace

bool has_unclaimed_call(const RunState& state, const Attempt& attempt) {
  const StepState* step = state.find_step(attempt.path);
  return step != nullptr && std::ranges::any_of(state.calls_of(*step), [&](const CallState* call) {
           return call->end == CallState::End::ok && !attempt.claimed.contains(call->begun);
         });
}

IncompleteOutputs::Identity IncompleteOutputs::Identity::of(std::string_view text) {
  std::uint64_t sum = 0;
  for (const char byte : text) {
    sum = sum * kRollingHashBase + static_cast<unsigned char>(byte);
  }
  return {text.size(), sum};
}

// A Rabin-Karp search.
bool IncompleteOutputs::Identity::occurs_in(std::string_view text) const {
  if (size == 0 || text.size() < size) {
    return false;
  }
  std::uint64_t window = of(text.substr(0, size)).hash;
  if (size < kShortestEmbeddedOutput) {
    return window == hash && text.find_first_not_of("\r\n", size) == std::string_view::npos;
  }
  std::uint64_t oldest_weight = 1;
  for (std::size_t count = 0; count < size; ++count) {
    oldest_weight *= kRollingHashBase;
  }
  for (std::size_t end = size; window != hash && end < text.size(); ++end) {
    window = window * kRollingHashBase + static_cast<unsigned char>(text[end]) -
             oldest_weight * static_cast<unsigned char>(text[end - size]);
  }
  return window == hash;
}

IncompleteOutputs::IncompleteOutputs(lua_State* L, Session& session, Host& host)
    : state_(L), session_(session), host_(host) {
  load();
  set_output_listener(state_, this);
}

IncompleteOutputs::~IncompleteOutputs() {
  set_output_listener(state_, nullptr);
}

void IncompleteOutputs::stdout_read(std::string_view text, const std::string& flag,
                                    const std::string& site) {
  if (session_.settings.replay_only) {
    return;
  }
  if (flag == kUncaptured) {
    refuse(Code::output_incomplete,
           "the output of a command with interactive = true is not captured, so it is always empty",
           "redirect it to a file in the command, and use fs.read");
  }
  if (flag == "truncated") {
    const auto known = outputs_.find(Identity::of(text));
    if (known == outputs_.end() || !known->second.flag.empty()) {
      refuse(Code::output_incomplete, "the recipe reads stdout that was truncated",
             loss_advice(flag));
    }
    return;
  }
  const auto [output, is_new] = outputs_.try_emplace(Identity::of(text), Use{flag, site});
  if (is_new) {
    save();
  }
  if (!output->second.flag.empty() && warned_sites_.insert(site).second) {
    session_.warn("incomplete_output", fmt::format("{} reads stdout that {}. For all of it, {}",
                                                   site, kReplacedBytes, loss_advice(flag)));
  }
}

void IncompleteOutputs::flag_tested(std::string_view text) {
  const auto [output, is_new] = outputs_.try_emplace(Identity::of(text));
  if (is_new || !output->second.flag.empty()) {
    output->second.flag.clear();
    save();
  }
}

void IncompleteOutputs::check(const std::string& primitive, const Json& options) const {
  if (options.is_structured()) {
    for (const Json& value : options) {
      check(primitive, value);
    }
  }
  if (!options.is_string()) {
    return;
  }
  for (const auto& [identity, use] : outputs_) {
    if (!use.flag.empty() && identity.occurs_in(options.get_ref<const std::string&>())) {
      refuse(Code::output_incomplete,
             fmt::format("{} was given a command's stdout (read at {}) that {}", primitive,
                         use.site, kReplacedBytes),
             loss_advice(use.flag) + ". If its step has finished: runbook resume --rerun STEP");
    }
  }
}

// A finished step may have returned the string, without the result's flags.
void IncompleteOutputs::load() {
  const std::filesystem::path path = host_.run_folder / kIncompleteOutputsFile;
  std::error_code absent;
  if (!std::filesystem::exists(path, absent)) {
    return;
  }
  for (const Json& entry : parse_json(read_file(path), path.string())) {
    const Identity identity{entry.at("size").get<std::size_t>(),
                            std::stoull(string_field(entry, "hash"))};
    outputs_[identity] = {string_field(entry, "flag"), string_field(entry, "site")};
  }
}

void IncompleteOutputs::save() const {
  Json entries = Json::array();
  for (const auto& [identity, use] : outputs_) {
    entries.push_back({{"size", identity.size},
                       {"hash", std::to_string(identity.hash)},
                       {"flag", use.flag},
                       {"site", use.site}});
  }
  make_private_directory(host_.run_folder);
  write_file_atomically(host_.run_folder / kIncompleteOutputsFile, dump_json(entries));
}

}  // namespace runbook::lua
