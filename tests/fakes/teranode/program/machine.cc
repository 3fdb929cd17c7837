#include "tests/fakes/teranode/program/machine.h"

#include <algorithm>
#include <cstdlib>
#include <stdexcept>

namespace teranode {

int minor_of(const std::string& version) {
  const std::size_t dot = version.find('.');
  return dot == std::string::npos ? 99 : std::atoi(version.c_str() + dot + 1);
}

Machine::Machine(const std::string& version)
    : states{"IDLE", "RUNNING", "CATCHINGBLOCKS"}, minor_(minor_of(version)) {
  if (minor_ < 16) {
    states.push_back("LEGACYSYNCING");
    transitions = {{"RUN", {"IDLE", "CATCHINGBLOCKS", "LEGACYSYNCING"}, "RUNNING"},
                   {"CATCHUPBLOCKS", {"RUNNING"}, "CATCHINGBLOCKS"},
                   {"LEGACYSYNC", {"IDLE"}, "LEGACYSYNCING"},
                   {"STOP", {"RUNNING", "LEGACYSYNCING"}, "IDLE"}};
    if (minor_ < 15) {
      transitions.back().from.push_back("CATCHINGBLOCKS");
    }
  } else if (minor_ == 16) {
    transitions = {{"RUN", {"IDLE", "CATCHINGBLOCKS"}, "RUNNING"},
                   {"CATCHUPBLOCKS", {"RUNNING"}, "CATCHINGBLOCKS"},
                   {"STOP", {"RUNNING"}, "IDLE"}};
  } else {
    transitions = {{"RUN", {"IDLE", "CATCHINGBLOCKS"}, "RUNNING"},
                   {"CATCHUPBLOCKS", {"IDLE", "RUNNING"}, "CATCHINGBLOCKS"},
                   {"STOP", {"RUNNING", "CATCHINGBLOCKS"}, "IDLE"}};
  }
}

std::string Machine::after(const std::string& state, const std::string& event) const {
  for (const Transition& transition : transitions) {
    const auto& from = transition.from;
    if (transition.event == event && std::find(from.begin(), from.end(), state) != from.end()) {
      return transition.to;
    }
  }
  throw std::runtime_error("event " + event + " inappropriate in current state " + state);
}

std::string Machine::first_state(const std::string& context) const {
  const bool is_idle =
      minor_ < 16 || (minor_ > 16 && (context.starts_with("operator") || context == "docker.m"));
  return is_idle ? "IDLE" : "CATCHINGBLOCKS";
}

}  // namespace teranode
