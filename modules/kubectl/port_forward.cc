// A port of a pod or service on this machine, as a service of the run: service.stop ends it.

#include <fmt/format.h>

#include "engine/base/fs/file.h"
#include "engine/service/service.h"
#include "modules/declaration.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/waiting.h"

namespace runbook::kubectl {

namespace {

constexpr std::chrono::milliseconds kLookAgain{100};
constexpr std::chrono::milliseconds kTimeout{60'000};
constexpr std::size_t kLinesInCard = 20;

Services& services_of_run(Call& call) {
  RB_CHECK(call.host().services != nullptr);
  return *call.host().services;
}

std::string name_of_service(const Call& call) {
  if (call.has("name")) {
    return call.text("name");
  }
  std::string name = call.text("object");
  std::ranges::replace(name, '/', '-');
  return name;
}

int local_port_of(Call& call) {
  const Json port = call.options().value("local_port", Json("auto"));
  if (port == "auto") {
    return services_of_run(call).choose_port(name_of_service(call));
  }
  if (port.is_number_integer() && port.get<int>() > 0 && port.get<int>() <= 65'535) {
    return port.get<int>();
  }
  refuse(Code::option_invalid, "local_port must be \"auto\" or a port number");
}

/// A number, or the name that the pod or service gives it.
std::string remote_port_of(const Call& call) {
  const Json port = call.options().at("port");
  if (port.is_number_integer() || (port.is_string() && !port.get<std::string>().empty())) {
    return port.is_string() ? port.get<std::string>() : port.dump();
  }
  refuse(Code::option_invalid, "port must be a port number or a port name");
}

ServiceSpec forward_spec(Call& call, int port) {
  const std::string object = object_of(call);
  tool::Command command =
      command_of(call, {.name = "port-forward",
                        .words = {"port-forward", "--address=127.0.0.1", object,
                                  fmt::format("{}:{}", port, remote_port_of(call))},
                        .lasts = true});
  tool::refuse_secrets(call, "kubectl", command.arguments);
  ServiceSpec service{.name = name_of_service(call),
                      .argv = {"kubectl"},
                      .cwd = call.host().root.string(),
                      .env = program().env,
                      .port = port,
                      .restart = call.text("restart")};
  service.argv.insert(service.argv.end(), command.arguments.begin(), command.arguments.end());
  service.env.insert(service.env.end(), command.env.begin(), command.env.end());
  return service;
}

int chosen_port_of(const Call& call) {
  return call.intent().at("port").get<int>();
}

std::size_t log_size(Call& call) {
  std::error_code absent;  // before the first life
  const auto size =
      std::filesystem::file_size(services_of_run(call).log_path(name_of_service(call)), absent);
  return absent ? 0 : size;
}

/// What it printed in the life whose log begins there.
std::string printed_since(Call& call, std::size_t begin) {
  const std::filesystem::path log = services_of_run(call).log_path(name_of_service(call));
  const std::string all = std::filesystem::exists(log) ? read_file(log) : "";
  return all.substr(std::min(begin, all.size()));
}

bool is_forwarding(Call& call, std::size_t begin) {
  return printed_since(call, begin)
             .find(fmt::format("Forwarding from 127.0.0.1:{} ", chosen_port_of(call))) !=
         std::string::npos;
}

Json forwarded(Call& call) {
  const std::string name = name_of_service(call);
  return {{"name", name},
          {"pid", services_of_run(call).status(name).pid},
          {"port", chosen_port_of(call)},
          {"address", fmt::format("127.0.0.1:{}", chosen_port_of(call))},
          {"log", services_of_run(call).log_path(name).string()}};
}

Task<Intent> prepare_forward(Call& call) {
  const std::string name = name_of_service(call);
  co_await services_of_run(call).make_room(name);
  const int port = local_port_of(call);
  forward_spec(call, port);
  co_return Intent{{{"port", port},
                    {"log_begin", log_size(call)},
                    {"text", fmt::format("{} port {} on 127.0.0.1:{}", object_of(call),
                                         remote_port_of(call), port)}},
                   {}};
}

/// kubectl's own words say more than that a service ended.
Error forward_failed(Call& call, const ServiceStatus& status, std::size_t begin) {
  const std::string said = printed_since(call, begin);
  const auto limit = call.duration_or("timeout", kTimeout);
  Error error = status.exit ? diagnose({"kubectl port-forward", "", said, *status.exit})
                            : Error(Code::service_not_ready,
                                    fmt::format("service {} did not start forwarding within {}",
                                                name_of_service(call), format_duration(limit)));
  error.detail["lines"] = services_of_run(call).last_lines(name_of_service(call), kLinesInCard);
  return error.with_effect(EffectDone::none);
}

Task<AttemptResult> forward_once(Call& call, std::chrono::steady_clock::time_point deadline) {
  const std::string name = name_of_service(call);
  const std::size_t begin = log_size(call);
  ServiceSpec spec = forward_spec(call, chosen_port_of(call));
  co_await services_of_run(call).start(std::move(spec));
  Clock& clock = call.host().loop.clock();
  for (;;) {
    const ServiceStatus status = services_of_run(call).status(name);
    if (status.running && is_forwarding(call, begin)) {
      co_return AttemptResult{forwarded(call)};
    }
    const bool has_ended = !status.running && status.exit.has_value();
    if (has_ended || !status.supervised || clock.steady() >= deadline) {
      Error error = forward_failed(call, status, begin);
      co_await services_of_run(call).stop(name, std::chrono::seconds{10});
      throw error;
    }
    co_await call.host().loop.sleep(kLookAgain, call.cancel());
  }
}

Task<Json> forward(Call& call) {
  const auto deadline = call.host().loop.clock().steady() + call.duration_or("timeout", kTimeout);
  std::function<Task<AttemptResult>()> attempt = [&call, deadline] {
    return forward_once(call, deadline);
  };
  co_return co_await once_started(call, object_of(call), std::move(attempt));
}

Task<Outcome> probe_forward(Call& call) {
  const std::string name = name_of_service(call);
  const ServiceStatus status = services_of_run(call).status(name);
  if (!status.running) {
    co_return status.supervised
        ? Outcome::in_progress("the supervisor is about to start the service")
        : Outcome::not_done();
  }
  if (!is_forwarding(call, call.intent().at("log_begin").get<std::size_t>())) {
    co_return Outcome::in_progress("kubectl is not forwarding yet");
  }
  services_of_run(call).adopt(forward_spec(call, chosen_port_of(call)));
  co_return Outcome::done(forwarded(call));
}

std::vector<Option> forward_options() {
  return with_namespace(
      {positional({"object", Type::string, Required::yes,
                   "\"service/web\", \"deployment/web\", \"pod/web-1\""}),
       {"port", Type::data, Required::yes, "number or name of the remote port"},
       with_fallback({"local_port", Type::data, Required::no,
                      "port number on 127.0.0.1, or \"auto\" to choose a free port"},
                     "auto"),
       {"name", Type::string, Required::no,
        "service name, unique within the run; default: derived from the object option, such as "
        "\"service-web\""},
       with_fallback(
           {"restart",
            Type::string,
            Required::no,
            "restart policy for kubectl, which exits if the pod terminates. With \"always\", "
            "kubectl is restarted as soon as it exits and whenever the run is resumed",
            {"never", "on-resume", "always"}},
           "always"),
       with_fallback(
           {"timeout", Type::duration, Required::no, "how long to wait for forwarding to start"},
           "1m")});
}

}  // namespace

Function port_forward_function() {
  return {.name = "port_forward",
          .effect = Effect::once,
          .summary =
              "Forwards a port on 127.0.0.1 to a pod or Service and waits until forwarding starts. "
              "Runs as a background service of the run; stop it with service.stop.",
          .options = forward_options(),
          .returns = table_with({{"name", "string", "name of the background service"},
                                 {"pid", "integer"},
                                 {"port", "integer", "local port"},
                                 {"address", "string", "\"127.0.0.1:<port>\""},
                                 {"log", "string", "path of the service's log"}}),
          .errors = with_errors({Code::service_running, Code::service_not_ready, Code::spawn_failed,
                                 Code::kubernetes_not_found, Code::kubernetes_not_ready,
                                 Code::kubernetes_will_not_heal, Code::kubernetes_invalid,
                                 Code::secret_in_arguments}),
          .run = forward,
          .prepare = prepare_forward,
          .probe = probe_forward,
          .executes_in_dry_run = true,
          .starts_service = true,
          .role = CallRole::temporary};
}

}  // namespace runbook::kubectl
