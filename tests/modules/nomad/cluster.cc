#include "tests/modules/nomad/cluster.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "tests/modules/nomad/agent_process.h"
#include "tests/support/client.h"
#include "tests/support/program.h"

namespace runbook::test {

namespace {

HttpResponse exchange(const std::string& address, const std::string& method,
                      const std::string& target, const std::string& body) {
  HttpRequest request;
  request.method = method;
  request.url = address + target;
  request.body = body;
  return Client().send(std::move(request));
}

/// That of this executable, for all its cases.
std::string agent_address() {
  static const AgentProcess agent;
  return agent.line("address");
}

bool is_real() {
  const char* wanted = std::getenv("RUNBOOK_TEST_NOMAD");
  return wanted != nullptr && std::string(wanted) == "real";
}

/// That of the version with this index; also one whose canaries wait for a person.
bool is_settled(const Json& deployments, const Json& index) {
  return std::ranges::any_of(deployments, [&](const Json& deployment) {
    const Json& group = deployment.at("TaskGroups").at("g");
    const bool waits = group.at("DesiredCanaries") > 0 && group.at("HealthyAllocs") > 0;
    return deployment.at("JobSpecModifyIndex") == index &&
           (deployment.at("Status") != "running" || waits);
  });
}

/// A delayed evaluation is pending too, but the scheduler is not working on it.
bool is_scheduling(const Json& evaluations) {
  return std::ranges::any_of(evaluations, [](const Json& evaluation) {
    const std::string& until = string_field(evaluation, "WaitUntil");
    return evaluation.at("Status") == "pending" && (until.empty() || until.starts_with("0001"));
  });
}

}  // namespace

NomadCluster::NomadCluster()
    : real_(is_real() ? agent_address() : ""),
      server_([this](const SeenRequest& request) { return serve(request); }) {
  for (const Json& job : ask("jobs")) {
    purge(job.at("ID"));
  }
}

Reply NomadCluster::send(const std::string& method, const std::string& target,
                         const std::string& body) const {
  if (real_.empty()) {
    return stand_in_->answer({.method = method, .target = target, .headers = {}, .body = body});
  }
  const HttpResponse answer = exchange(real_, method, target, body);
  const std::string* index = answer.header("x-nomad-index");
  return reply(answer.status, answer.body, {{"X-Nomad-Index", index == nullptr ? "0" : *index}});
}

Json NomadCluster::ask(const std::string& path) const {
  const HttpResponse answer = exchange(address(), "GET", "/v1/" + path, "");
  return answer.status == 200 ? Json::parse(answer.body) : Json();
}

Json NomadCluster::versions(const std::string& id) const {
  const Json kept = ask("job/" + id + "/versions");
  return kept.is_null() ? Json::array() : kept.at("Versions");
}

void NomadCluster::register_job(const Json& job) const {
  const HttpResponse answer = exchange(address(), "PUT", "/v1/jobs", Json{{"Job", job}}.dump());
  if (answer.status != 200) {
    throw std::runtime_error("the job is refused: " + answer.body);
  }
  if (job.contains("ParameterizedJob")) {
    return;
  }
  const std::string path = "job/" + job.at("ID").get<std::string>() + "/deployments";
  const Json index = Json::parse(answer.body).at("JobModifyIndex");
  while (!is_settled(ask(path + "?index=1&wait=1s"), index)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

void NomadCluster::purge(const std::string& id) const {
  // Nomad 1.11.3 can crash if a job is purged while the scheduler applies a plan for it.
  const auto is_idle = [&] { return !is_scheduling(ask("job/" + id + "/evaluations")); };
  if (!real_.empty() && !eventually(is_idle)) {
    throw std::runtime_error("Nomad is still scheduling job " + id);
  }
  exchange(address(), "DELETE", "/v1/job/" + id + "?purge=true", "");
}

void NomadCluster::on_request(Moment moment, std::string method, std::string part,
                              std::function<void()> then) const {
  const std::lock_guard lock(mutex_);
  hooks_.push_back({moment, std::move(method), std::move(part), std::move(then)});
}

std::function<void()> NomadCluster::take(Moment moment, const SeenRequest& request) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find_if(hooks_, [&](const Hook& hook) {
    return hook.moment == moment && hook.method == request.method &&
           request.target.find(hook.part) != std::string::npos;
  });
  if (found == hooks_.end()) {
    return {};
  }
  std::function<void()> then = found->then;
  hooks_.erase(found);
  return then;
}

Reply NomadCluster::serve(const SeenRequest& request) {
  if (const std::function<void()> instead = take(Moment::instead, request)) {
    instead();
    return {.raw = {}, .close = true};
  }
  Reply answer = send(request.method, request.target, request.body);
  if (const std::function<void()> after = take(Moment::after, request)) {
    after();
  }
  return answer;
}

}  // namespace runbook::test
