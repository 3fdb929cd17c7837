#include "modules/service/owner.h"

#include <fmt/core.h>

#include <algorithm>

namespace runbook::service {
namespace {

struct OtherRuns {
  std::map<std::string, Services> by_id;
};

/// An ID such as 7f3a-lucky-heron. It becomes a directory name, so nothing else is accepted.
bool is_full_run_id(const std::string& text) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return std::ranges::count(text, '-') == 2 && std::ranges::all_of(text, is_allowed);
}

}  // namespace

Services& owner_of(Call& call) {
  Host& host = call.host();
  const std::string run = call.text_or("run", host.run_id);
  if (run == host.run_id) {
    RB_CHECK(host.services != nullptr);
    return *host.services;
  }
  if (!is_full_run_id(run)) {
    refuse(Code::option_invalid, fmt::format(R"(option "run" is not a full run ID: "{}")", run),
           "pass an ID such as 7f3a-lucky-heron; state.list returns the run that saved each key");
  }
  return services_in_runs_folder(host, run);
}

Services& services_in_runs_folder(Host& host, const std::string& run) {
  return host.of_session<OtherRuns>()
      .by_id.try_emplace(run, host.loop, host.runs_folder / run, run)
      .first->second;
}

}  // namespace runbook::service
