#include "engine/session/run_services.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/open_call.h"
#include "engine/session/store_secrets.h"

namespace runbook {
namespace {

Json to_record(const ServiceSpec& spec, const ServiceStatus& status) {
  Json environment = Json::object();
  for (const auto& [name, value] : spec.env) {
    environment[name] = value;
  }
  Json record{{"argv", spec.argv},
              {"cwd", spec.cwd},
              {"env", std::move(environment)},
              {"port", spec.port},
              {"restart", spec.restart},
              {"grace_ms", spec.grace.count()},
              {"pid", status.pid},
              {"start_time", status.start_time},
              {"boot", status.boot}};
  if (!spec.unset.empty()) {
    record["unset"] = spec.unset;
  }
  return record;
}

ServiceSpec from_record(const std::string& name, const Json& record) {
  ServiceSpec spec;
  spec.name = name;
  spec.argv = record.at("argv").get<std::vector<std::string>>();
  spec.cwd = record.value("cwd", "");
  spec.unset = record.value("unset", std::vector<std::string>());
  spec.port = record.value("port", 0);
  spec.restart = record.value("restart", "never");
  spec.grace = std::chrono::milliseconds(record.value("grace_ms", 10'000));
  for (const auto& [variable, value] : record.at("env").items()) {
    spec.env.emplace_back(variable, value.get<std::string>());
  }
  return spec;
}

Task<void> record_stopping(EngineParts& parts, std::string name) {
  const std::map<std::string, Json>& services = parts.journal.state().services;
  const auto known = services.find(name);
  if (known == services.end() || known->second.contains("ended")) {
    co_return;
  }
  Json stopping{{"stopping", true}};
  parts.journal.append(event::ServiceEnded{.name = std::move(name), .status = std::move(stopping)});
  co_await parts.journal.durable();
}

bool starts_service(const EngineParts& parts, std::string_view primitive) {
  const std::size_t dot = primitive.find('.');
  const Module* module = parts.adapter.modules().find(primitive.substr(0, dot));
  return module != nullptr && std::ranges::any_of(module->functions, [&](const Function& function) {
           return function.starts_service && function.name == primitive.substr(dot + 1);
         });
}

/// The service that a call starts; empty if it starts none.
std::string service_of(const EngineParts& parts, const CallState& call) {
  const Json& arguments = call.arguments;
  if (!arguments.is_object() || !starts_service(parts, call.primitive)) {
    return {};
  }
  for (const char* field : {"name", "object"}) {  // a port_forward is named like its object
    const auto given = arguments.find(field);
    if (given != arguments.end() && given->is_string()) {
      std::string name = given->get<std::string>();
      std::ranges::replace(name, '/', '-');
      return name;
    }
  }
  return {};
}

// The step whose result rests on the service. Empty if there is none, since it was forgotten
// (--rerun), failed, or was cut off: it will start the service anew, or find out.
std::string step_that_started(const EngineParts& parts, const std::string& name) {
  const RunState& state = parts.journal.state();
  for (auto step = state.steps.rbegin(); step != state.steps.rend(); ++step) {
    for (const CallState* call : state.calls_of(*step)) {
      if (call->end == CallState::End::ok && service_of(parts, *call) == name) {
        return step->path;
      }
    }
  }
  return {};
}

bool is_needed(const EngineParts& parts, const std::string& name) {
  return std::ranges::any_of(parts.journal.state().calls, [&](const CallState& call) {
    return !call.forgotten && call.end != CallState::End::failed && service_of(parts, call) == name;
  });
}

int last_port(const RunState& state, const std::string& name) {
  const auto known = state.services.find(name);
  return known == state.services.end() ? 0 : known->second.value("port", 0);
}

// Steps that were done since the service began have its port in what they wrote. REQUIRES: it was
// started by a step.
void refuse_other_port(const EngineParts& parts, const std::string& name, int port) {
  const RunState& state = parts.journal.state();
  const auto start =
      std::find_if(state.calls.rbegin(), state.calls.rend(), [&](const CallState& call) {
        return call.end == CallState::End::ok && service_of(parts, call) == name;
      });
  const auto known = state.services.find(name);
  if (start != state.calls.rend() && !start->forgotten && known != state.services.end() &&
      known->second.contains("ended")) {
    return;  // the recipe has ended it, and starts another by its name
  }
  std::vector<std::string> since;
  for (const StepState& step : state.steps) {
    if (start != state.calls.rend() && has_result(step.state) && step.started > start->begun) {
      since.push_back(step.path);
    }
  }
  if (since.empty()) {
    return;
  }
  Error taken = advised_error(
      Code::target_changed,
      fmt::format("another program is using port {} of the service \"{}\". These steps completed "
                  "after the service started and may depend on that port: {}",
                  port, name, fmt::join(since, ", ")),
      format_advice("stop that program, or rerun these steps with a different port: {}",
                    CommandLine{"rewind", parts.run_id, {{"--to", start->step}}}));
  taken.path = start->step;
  throw SessionStop(RunPhase::interrupted, std::move(taken));
}

CommandLine stop_service_command(const std::string& run, const std::string& name) {
  return {.command = "services", .words = {"stop", run, name}};
}

void tell(const EngineParts& parts, const Sentence& sentence) {
  if (parts.session.notice) {
    parts.session.notice(sentence);
  }
}

/// Those that live, whether the run knows of them or died before it could record them.
std::vector<std::string> living_services(EngineParts& parts) {
  std::vector<std::string> names = parts.services.names();
  std::erase_if(
      names, [&parts](const std::string& name) { return !parts.services.status(name).supervised; });
  return names;
}

/// A service with a port or a readiness condition is a server. Any other may do one-time work.
bool is_server(const EngineParts& parts, const std::string& name) {
  const RunState& state = parts.journal.state();
  return last_port(state, name) != 0 ||
         std::ranges::any_of(state.calls, [&](const CallState& call) {
           return service_of(parts, call) == name && call.arguments.contains("ready");
         });
}

// Without a restart rule a person decides: what it held is lost, and other steps may rest on it.
[[noreturn]] void refuse_to_go_on(const EngineParts& parts, const std::string& name,
                                  const std::string& step, const ServiceStatus& status) {
  const RunState& state = parts.journal.state();
  Error gone(Code::service_gone,
             fmt::format("the service \"{}\" has not been running since {}", name,
                         format_timestamp(status.since)),
             "rerun the step that started the service");
  if (status.since == 0 && was_on_other_host(state, state.find_step(step)->started)) {
    gone.message = fmt::format(
        "the service \"{}\" was started in another working directory ({}), and may still be "
        "running there",
        name, directory_text(state, state.find_step(step)->started));
    gone.hint = "resume the run there, or rerun the step to start the service here";
  }
  gone.path = step;
  std::set<std::string> primitives;  // the advice does not count their calls as repeated work
  if (is_server(parts, name)) {
    for (const CallState& call : state.calls) {
      if (starts_service(parts, call.primitive)) {
        primitives.insert(call.primitive);
      }
    }
  }
  if (!is_server(parts, name)) {
    gone.hint =
        "if the service's command submits a job or a payment, a rerun submits another one, and the "
        "first may still complete. If it is safe to repeat, " +
        gone.hint;
  }
  gone.detail["started_by"] = primitives;
  throw SessionStop(RunPhase::interrupted, std::move(gone));
}

}  // namespace

void record_services(EngineParts& parts) {
  parts.services.on_started = [&parts](const ServiceSpec& spec, const ServiceStatus& status) {
    Json record = recordable(parts.vault, to_record(spec, status));
    parts.journal.append(event::ServiceStarted{.name = spec.name, .service = std::move(record)});
  };
  parts.services.on_stopping = [&parts](std::string name) -> Task<void> {
    return record_stopping(parts, std::move(name));
  };
  parts.services.is_needed = [&parts](const std::string& name) { return is_needed(parts, name); };
  parts.services.last_port = [&parts](const std::string& name) {
    return last_port(parts.journal.state(), name);
  };
  parts.services.on_port_taken = [&parts](const std::string& name, int port) {
    refuse_other_port(parts, name, port);
  };
  parts.services.secrets = [&parts] {
    auto secrets = parts.vault.known();
    for (auto& secret : store_secrets(parts.journal.shared_store())) {
      secrets.push_back(std::move(secret));
    }
    for (std::string& login : parts.journal.protected_values()->logins()) {
      secrets.emplace_back(kUrlLoginName, std::move(login));
    }
    return secrets;
  };
  parts.services.on_ended = [&parts](const std::string& name, const ServiceStatus& status) {
    Json end{{"exit", status.exit ? Json(*status.exit) : Json()},
             {"signal", status.signal ? Json(*status.signal) : Json()}};
    parts.journal.append(event::ServiceEnded{.name = name, .status = std::move(end)});
  };
}

Task<void> find_services_again(EngineParts& parts) {
  const std::map<std::string, Json> services =
      parts.journal.state().services;  // a copy: starting one appends
  for (const auto& [name, recorded] : services) {
    const ServiceStatus status = parts.services.status(name);
    if (status.running || recorded.contains("ended")) {
      continue;
    }
    const std::string step = step_that_started(parts, name);
    if (step.empty()) {
      continue;
    }
    const Json here =
        parts.session.locations.present_form(recorded);  // a service's paths are local
    const ServiceSpec spec =
        from_record(name, parts.vault.reveal(parts.vault.from_references(here)));
    if (spec.restart == "never") {
      refuse_to_go_on(parts, name, step, status);
    }
    if (spec.port != 0 && !is_free_port(spec.port)) {
      refuse_other_port(parts, name, spec.port);
    }
    co_await parts.journal.durable();
    co_await parts.services.start(spec);
  }
}

Task<void> end_services(EngineParts& parts) {
  for (const std::string& name : living_services(parts)) {
    co_await parts.services.stop(name, own_grace());
    tell(parts, fmt::format("service {}: stopped", name));
  }
  const RunState& state = parts.journal.state();
  for (const auto& [name, recorded] : state.services) {
    const StepState* step = state.find_step(step_that_started(parts, name));
    if (step != nullptr && !recorded.contains("ended") && was_on_other_host(state, step->started)) {
      tell(parts, format_sentence("service {}: may still be running in {}; stop it there with {}",
                                  name, directory_text(state, step->started),
                                  stop_service_command(parts.run_id, name)));
    }
  }
}

void name_services(EngineParts& parts) {
  for (const std::string& name : living_services(parts)) {
    tell(parts, format_sentence("service {}: still running; stop it with {}", name,
                                stop_service_command(parts.run_id, name)));
  }
}

}  // namespace runbook
