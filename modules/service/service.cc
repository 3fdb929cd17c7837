// Background processes of a run: the declarations and how one is started. Longer than most files
// because each function carries its whole documentation.

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/embedded.h"
#include "modules/declaration.h"
#include "modules/modules.h"
#include "modules/service/owner.h"
#include "modules/service/port.h"
#include "modules/service/preview.h"
#include "modules/service/ready.h"
#include "modules/service/spec.h"

namespace runbook {

std::span<const EmbeddedFile> service_files();  // generated: service.lua

namespace {

using std::chrono::milliseconds;

constexpr std::size_t kLinesInError = 20;
/// The grace that service.start was given, however short.
constexpr milliseconds kGraceOfStart = own_grace(milliseconds{1});

Services& services_of(Call& call) {
  RB_CHECK(call.host().services != nullptr);
  return *call.host().services;
}

void refuse_secrets(const Call& call, const std::vector<std::string>& argv) {
  for (const std::string& argument : argv) {
    if (call.holds_secret(argument)) {
      refuse(Code::secret_in_arguments,
             fmt::format("an argument of service {} contains a secret", call.text("name")));
    }
  }
}

int chosen_port(Call& call) {
  const Json port = call.options().value("port", Json());
  if (port.is_null()) {
    return 0;
  }
  if (port == Json("auto")) {
    return services_of(call).choose_port(call.text("name"));
  }
  if (port.is_number_integer() && port.get<int>() > 0 && port.get<int>() <= 65'535) {
    return port.get<int>();
  }
  refuse(Code::option_invalid, "service.start: port must be \"auto\" or a port number");
}

ready::Rule rule_of(Call& call, int port) {
  ready::Rule rule = ready::read_rule(call.options().value("ready", Json::object()), port);
  if (!rule.http.empty()) {
    call.check_net(rule.http);
  }
  return rule;
}

Json result_of(Call& call, const ServiceStatus& status, int port) {
  const std::string name = call.text("name");
  Json result{
      {"name", name}, {"pid", status.pid}, {"log", services_of(call).log_path(name).string()}};
  if (port != 0) {
    result["port"] = port;
  }
  return result;
}

Json ending(const ServiceStatus& status) {
  return {{"exit", status.exit ? Json(*status.exit) : Json()},
          {"signal", status.signal ? Json(*status.signal) : Json()}};
}

Error not_ready(Call& call, Code code, const std::string& what) {
  const std::string name = call.text("name");
  Json detail = ending(services_of(call).status(name));
  detail["lines"] = services_of(call).last_lines(name, kLinesInError);
  detail["log"] = services_of(call).log_path(name).string();
  return Error(code, fmt::format("service {} {}", name, what), {}, std::move(detail))
      .with_effect(EffectDone::none);
}

// Everything that start does not leave to chance: where its log begins, and which port it gets.
Task<Intent> prepare(Call& call) {
  const std::string name = call.text("name");
  co_await services_of(call).make_room(name);
  const int port = chosen_port(call);
  const ServiceSpec spec = service::spec_of(call, port);
  const ready::Rule rule = rule_of(call, port);
  refuse_secrets(call, spec.argv);
  const bool is_taken = co_await ready::is_port_taken(call, rule, port);
  if (is_taken && !services_of(call).status(name).supervised) {  // otherwise start() rejects it
    refuse(Code::service_not_ready,
           fmt::format("port {} is already in use, so another program may be taken for service {}",
                       port, name),
           "stop that program, or give the service another port, or port = \"auto\"");
  }
  std::error_code absent;  // a first life: its log begins at 0
  const auto size = std::filesystem::file_size(services_of(call).log_path(name), absent);
  co_return Intent{{{"port", port}, {"log_begin", absent ? 0 : size}}, {}};
}

// A service that is not ready in time is stopped: the step failed, and nothing is left of it.
Task<void> wait_until_ready(Call& call, const ready::Rule& rule) {
  const std::string name = call.text("name");
  const auto log_begin = call.intent().at("log_begin").get<std::uint64_t>();
  const auto deadline = call.host().loop.clock().steady() + rule.timeout;
  for (;;) {
    const bool is_ready =
        co_await ready::is_ready(call, rule, services_of(call).log_path(name), log_begin);
    const ServiceStatus status = services_of(call).status(name);
    if (is_ready && status.running) {
      co_return;
    }
    const bool is_over = call.host().loop.clock().steady() >= deadline;
    if (!status.supervised || is_over) {
      Error error =
          status.supervised
              ? not_ready(call, Code::service_not_ready,
                          fmt::format("was not ready within {}", format_duration(rule.timeout)))
              : not_ready(call, Code::service_exited, "exited before it was ready");
      co_await services_of(call).stop(name, kGraceOfStart);
      throw error;
    }
    co_await call.host().loop.sleep(rule.every, call.cancel());
  }
}

Task<Json> start(Call& call) {
  const int port = call.intent().at("port").get<int>();
  const ready::Rule rule = rule_of(call, port);
  const ServiceStatus status = co_await services_of(call).start(service::spec_of(call, port));
  if (!rule.is_empty()) {
    co_await wait_until_ready(call, rule);
  }
  co_return result_of(call, status, port);
}

// The supervisor's lock tells: whoever holds it executes the service, or did.
Task<Outcome> probe_start(Call& call) {
  const std::string name = call.text("name");
  const int port = call.intent().at("port").get<int>();
  const ServiceStatus status = services_of(call).status(name);
  if (!status.running) {
    co_return status.supervised
        ? Outcome::in_progress("the service's supervisor is about to start it")
        : Outcome::not_done();
  }
  const ready::Rule rule = rule_of(call, port);
  const auto log_begin = call.intent().at("log_begin").get<std::uint64_t>();
  const bool is_ready =
      co_await ready::is_ready(call, rule, services_of(call).log_path(name), log_begin);
  if (!is_ready) {
    co_return Outcome::in_progress(fmt::format("service {} is not ready", name));
  }
  services_of(call).adopt(service::spec_of(call, port));
  co_return Outcome::done(result_of(call, status, port));
}

ServiceStatus known_status(Call& call) {
  const std::string name = call.text("name");
  const std::vector<std::string> names = service::observed_owner(call).names();
  if (std::ranges::find(names, name) == names.end()) {
    refuse(Code::service_not_found, fmt::format("the run has no service {}", name));
  }
  return service::observed_owner(call).status(name);
}

Task<Json> status(Call& call) {
  const ServiceStatus found = call.has("run")
                                  ? service::observed_owner(call).status(call.text("name"))
                                  : known_status(call);
  Json result = ending(found);
  result["running"] = found.running;
  result["supervised"] = found.supervised;
  result["pid"] = found.pid;
  result["since"] = format_timestamp(found.since);
  co_return result;
}

Task<Json> logs(Call& call) {
  if (!call.has("run")) {
    known_status(call);
  }
  co_return service::observed_owner(call).last_lines(
      call.text("name"),
      static_cast<std::size_t>(std::max<std::int64_t>(call.integer_or("lines", 100), 0)));
}

Task<Json> stop(Call& call) {
  const std::string name = call.text("name");
  Services& owner = service::owner_of(call);
  const bool runs = owner.status(name).supervised;
  co_await owner.stop(name, call.duration_or("grace", kGraceOfStart));
  Json result = ending(owner.status(name));
  result["stopped"] = runs;
  co_return result;
}

Task<Preview> preview_start(Call& call) {
  const int port = chosen_port(call);
  rule_of(call, port);
  refuse_secrets(call, service::spec_of(call, port).argv);
  co_return service::skip_start(call, port);
}

Task<Preview> preview_stop(Call& call) {
  if (!service::is_started_by_dry_run(call)) {
    co_return service::skip_stop(call);
  }
  call.set_source(Source::run);
  Json result = co_await stop(call);
  co_return Preview::unchanged(std::move(result));
}

// One turn of waiting for a ready rule that is a function of the recipe (service.lua).
Task<Json> wait(Call& call) {
  if (call.is_dry_run() && !service::is_started_by_dry_run(call)) {
    abandon_step(fmt::format("service {} is not ready yet", call.text("name")));
  }
  const auto waited = milliseconds{call.integer_or("waited", 0)};
  const milliseconds timeout = call.duration_or("timeout", milliseconds{60'000});
  const milliseconds every = call.duration_or("every", milliseconds{500});
  if (!known_status(call).supervised) {
    throw not_ready(call, Code::service_exited, "exited before it was ready");
  }
  if (waited >= timeout) {
    throw not_ready(call, Code::service_not_ready,
                    fmt::format("was not ready within {}", format_duration(timeout)));
  }
  co_await call.host().loop.sleep(every, call.cancel());
  co_return (waited + every).count();
}

const Option kName =
    positional({"name", Type::string, Required::yes,
                "the service name, unique within the run: letters, digits and - _ ."});

const Option kOwnerRun{
    "run", Type::string, Required::no,
    "full ID of the run that started the service (default: this run). With this option, an unknown "
    "run or service counts as not running"};

std::vector<Option> start_options() {
  Option name = kName;
  name.positional = false;
  return {
      {.name = "argv",
       .type = Type::strings,
       .required = Required::yes,
       .help = "the program and its arguments; {port} is replaced by the service's port",
       .rest = true},
      name,
      {"cwd", Type::path, Required::no, "working directory; default: the project root"},
      {"env", Type::table, Required::no,
       "additional environment variables; {port} is replaced by the service's port, and "
       "false unsets a variable"},
      {"port", Type::data, Required::no,
       "a port number, or \"auto\" to choose a free port, which is reused on restart"},
      {"ready", Type::table, Required::no,
       "the readiness check. Give a table of conditions that must all hold: { log = \"text\", port "
       "= true, http = URL, status = 200, timeout = \"1m\", every = \"50ms\" }. Alternatively, "
       "give a function to poll: ready = fn, or ready = { fn, timeout = …, every = … }"},
      with_fallback({"restart",
                     Type::string,
                     Required::no,
                     "when to restart a service that has exited; \"always\" restarts it as "
                     "soon as it exits, and also when the run resumes",
                     {"never", "on-resume", "always"}},
                    "never"),
      with_fallback(
          {"grace", Type::duration, Required::no, "delay between SIGINT, SIGTERM and SIGKILL"},
          "10s")};
}

Function start_function() {
  return {.name = "start",
          .effect = Effect::once,
          .summary =
              "Starts a background program that runs until service.stop. It outlives the step and "
              "survives a crash of the session.",
          .options = start_options(),
          .returns = table_with({{"name", "string"},
                                 {"pid", "integer"},
                                 {"port", "integer?", "the service's port, if it has one"},
                                 {"log", "string", "the path of the service's log"}}),
          .errors = {Code::program_not_found, Code::spawn_failed, Code::service_running,
                     Code::service_not_ready, Code::service_exited, Code::secret_in_arguments,
                     Code::option_invalid, Code::option_missing},
          .run = start,
          .prepare = prepare,
          .probe = probe_start,
          .describe = service::describe_start,
          .preview = preview_start,
          .handles_overlay = true,
          .starts_service = true,
          .role = CallRole::convergent};
}

Function stop_function() {
  return {.name = "stop",
          .effect = Effect::idempotent,
          .summary =
              "Stops a service and all processes it started. Stopping a service that is not "
              "running is not an error.",
          .options = {kName,
                      {"grace", Type::duration, Required::no,
                       "delay between SIGINT, SIGTERM and SIGKILL; default: that of service.start"},
                      kOwnerRun},
          .returns =
              table_with({{"stopped", "boolean", "false if the service was not running"},
                          {"exit", "integer?", "the exit status, if the service exited"},
                          {"signal", "integer?", "the signal number, if the service was killed"}}),
          .errors = {Code::option_invalid},
          .run = stop,
          .describe = service::describe_stop,
          .preview = preview_stop,
          .handles_overlay = true};
}

std::vector<Function> looking_functions() {
  return {
      {.name = "status",
       .effect = Effect::read,
       .summary = "Reports whether a service is running.",
       .options = {kName, kOwnerRun},
       .returns = table_with(
           {{"running", "boolean"},
            {"supervised", "boolean", "true if the service is running or is about to be restarted"},
            {"pid", "integer"},
            {"since", "string", "when the service started or stopped"},
            {"exit", "integer?", "the exit status, if the service exited"},
            {"signal", "integer?", "the signal number, if the service was killed"}}),
       .errors = {Code::service_not_found, Code::option_invalid},
       .run = status},
      {.name = "logs",
       .effect = Effect::read,
       .summary = "Returns the last lines of a service's output, with secrets masked.",
       .options = {kName,
                   with_fallback({"lines", Type::integer, Required::no, "number of lines"}, 100),
                   kOwnerRun},
       .returns = {"string[]", ""},
       .errors = {Code::service_not_found, Code::option_invalid},
       .run = logs},
      {.name = "wait",
       .effect = Effect::read,
       .summary = "Internal: waits one polling interval for a service. service.start calls this "
                  "when its `ready` option is a function.",
       .options = {kName,
                   {"waited", Type::integer, Required::no, "milliseconds waited so far"},
                   with_fallback({"timeout", Type::duration, Required::no,
                                  "raise an error when the total wait reaches this limit"},
                                 "1m"),
                   with_fallback({"every", Type::duration, Required::no, "the polling interval"},
                                 "500ms")},
       .returns = {"integer", "total milliseconds waited"},
       .errors = {Code::service_not_found, Code::service_exited, Code::service_not_ready},
       .run = wait}};
}

}  // namespace

Module service_module() {
  Module module{.name = "service",
                .summary = "Background programs that belong to the run.",
                .functions = {start_function(), stop_function()},
                .lua = service_files().front().text};
  for (Function& function : looking_functions()) {
    module.functions.push_back(std::move(function));
  }
  return module;
}

}  // namespace runbook
