#include "tests/modules/nomad/stand_in.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <list>
#include <map>
#include <mutex>

#include "tests/modules/nomad/mock_plan.h"
#include "tests/modules/nomad/recorded.h"
#include "tests/modules/nomad/request_target.h"

namespace runbook::test {

namespace {

bool has(const Json& job, const std::string& text) {
  return job.dump().find(text) != std::string::npos;
}

struct StoredJob {
  std::list<Json> versions;  ///< the newest first
  std::list<Json> submitted;
  std::map<std::int64_t, Json> submissions;
  Json evaluations = Json::array(), deployments = Json::array(), allocations = Json::array();
};

}  // namespace

struct NomadStandIn::Impl {
  Reply json(const Json& value) const {
    return reply(200, value.dump(),
                 {{"Content-Type", "application/json"}, {"X-Nomad-Index", std::to_string(index)}});
  }

  Reply route(const SeenRequest& request) {
    const RequestTarget target = parse_target(request.target);
    const std::string& kind = target.parts.at(0);
    const std::string what = target.parts.size() > 1 ? target.parts[1] : "";
    if (target.query.contains("index") && !is_held) {
      advance();
    }
    if (kind == "status") {
      return json("127.0.0.1:4647");
    }
    if (kind == "namespace") {
      return what == "default" || what == "web" ? json({{"Name", what}})
                                                : reply(404, "Namespace not found");
    }
    if (kind == "jobs" && request.method == "PUT") {
      return register_request(Json::parse(request.body));
    }
    if (kind == "jobs" && what == "parse") {
      return parse(Json::parse(request.body));
    }
    if (kind == "jobs" && request.method == "GET") {
      return json(Json::array());
    }
    if (kind == "nodes") {
      return json(Json::array({{{"Name", "vm"}, {"Status", "ready"}}}));
    }
    if (kind == "deployment") {
      return what == "promote" ? promote(target.parts.at(2)) : deployment(what);
    }
    if (kind == "client" && what == "allocation") {
      return json(recorded_json("checks-failing"));
    }
    if (kind == "client") {
      const bool is_error = target.query.at("type") == "stderr";
      return reply(200, is_error ? recorded("logs-stderr").body : "starting\n");
    }
    if (kind == "job") {
      return of_job(request, target, what, target.parts.size() > 2 ? target.parts[2] : "");
    }
    return reply(404, "");
  }

  Reply of_job(const SeenRequest& request, const RequestTarget& target, const std::string& id,
               const std::string& what) {
    const auto found = jobs.find(id);
    if (what == "plan") {
      return plan(id, Json::parse(request.body).at("Job"));
    }
    if (what == "dispatch") {
      return json({{"DispatchedJobID", id + "/dispatch-1"}});
    }
    if (found == jobs.end()) {
      const bool is_list = what == "evaluations" || what == "deployments" || what == "allocations";
      return is_list                      ? json(Json::array())
             : request.method == "DELETE" ? json({{"JobModifyIndex", 0}})
                                          : reply(404, "job not found");
    }
    StoredJob& job = found->second;
    if (request.method == "DELETE") {
      return stop(id, job, target.query.at("purge") == "true");
    }
    if (what == "scale") {
      const Json again = job.submitted.front();
      return registered(store(id, again));
    }
    if (what == "revert") {
      return revert(id, job, Json::parse(request.body));
    }
    if (what == "submission" && is_old) {
      return reply(404, "job not found");
    }
    if (what == "submission") {
      const auto kept = job.submissions.find(std::stoll(target.query.at("version")));
      return kept == job.submissions.end() ? reply(404, "job source not found")
                                           : json(kept->second);
    }
    if (what.empty()) {
      return json(job.versions.front());
    }
    if (what == "versions") {
      return json({{"Versions", job.versions}});
    }
    if (what == "summary") {
      return json(recorded_json("summary"));
    }
    return json(what == "evaluations"   ? job.evaluations
                : what == "deployments" ? job.deployments
                                        : job.allocations);
  }

  /// Of the job files that were recorded, and of one whose name is a variable.
  Reply parse(const Json& request) const {
    const std::string source = request.at("JobHCL");
    if (source.find("name = var.name") != std::string::npos) {
      return json({{"Name", is_old ? "no" : "yes"}});
    }
    for (const std::string name : {"parse-job", "parse-error", "parse-file"}) {
      const Recorded answer = recorded(name);
      if (Json::parse(answer.request).at("JobHCL") == source) {
        return reply(answer.status, answer.body);
      }
    }
    return reply(400, "this job file is not recorded");
  }

  Reply registered(std::int64_t at) const {
    return json({{"EvalID", "e"}, {"JobModifyIndex", at}, {"Warnings", ""}});
  }

  Reply plan(const std::string& id, const Json& job) {
    const auto found = jobs.find(id);
    const bool is_new = found == jobs.end();
    const bool is_same = !is_new && same_job(job, found->second);
    Json answer = recorded_json(is_new ? "plan-new" : is_same ? "plan-same" : "plan-changed");
    if (has(job, ":999999")) {
      answer = recorded_json("plan-unplaceable");
    } else if (!is_new && !is_same && found->second.versions.front().at("Stop") == false) {
      answer = plan_of_change(found->second.submitted.front(), without_tokens(job));
    }
    answer["JobModifyIndex"] =
        is_new ? Json(0) : found->second.versions.front().at("JobModifyIndex");
    return json(answer);
  }

  static Json without_tokens(Json job) {
    job.erase("VaultToken");
    job.erase("ConsulToken");
    return job;
  }
  static bool same_job(const Json& job, const StoredJob& stored) {
    return !stored.versions.front().at("Stop") && without_tokens(job) == stored.submitted.front();
  }

  Reply register_request(const Json& request) {
    const Json& job = request.at("Job");
    const std::string id = job.at("ID");
    const auto found = jobs.find(id);
    const std::int64_t now =
        found == jobs.end() ? 0 : found->second.versions.front().at("JobModifyIndex").get<int>();
    if (request.value("EnforceIndex", false) && request.at("JobModifyIndex") != now) {
      return reply(500, recorded("register-stale-index").body);
    }
    if (found != jobs.end() && same_job(job, found->second)) {
      return registered(now);
    }
    const std::int64_t at = store(id, without_tokens(job));
    StoredJob& stored = jobs.at(id);
    if (request.contains("Submission")) {
      stored.submissions[stored.versions.front().at("Version")] = request.at("Submission");
    }
    return registered(at);
  }

  /// A new version, which takes the place of the one before.
  std::int64_t store(const std::string& id, const Json& submitted) {
    StoredJob& job = jobs[id];
    Json version = recorded_json("versions").at("Versions").at(0);
    version.erase("Update");
    for (const auto& [key, value] : submitted.items()) {
      version[key] = value;
    }
    const bool is_first = job.versions.empty();
    ++index;
    version["Version"] = is_first ? 0 : job.versions.front().at("Version").get<int>() + 1;
    version["CreateIndex"] = is_first ? Json(index) : job.versions.front().at("CreateIndex");
    version["JobModifyIndex"] = index;
    version["Stable"] = false;
    version["Stop"] = false;
    for (Json& deployment : job.deployments) {
      if (deployment.at("Status") == "running") {
        deployment["Status"] = "cancelled";
        deployment["StatusDescription"] = "Cancelled due to newer version of job";
      }
    }
    job.versions.push_front(version);
    job.submitted.push_front(submitted);
    place(job, version, !is_first);
    return index;
  }

  void place(StoredJob& job, const Json& version, bool is_update) {
    const std::int64_t at = version.at("JobModifyIndex");
    job.evaluations.push_back(
        {{"ID", "e"}, {"JobModifyIndex", at}, {"Status", "complete"}, {"FailedTGAllocs", nullptr}});
    if (has(version, ":999999")) {
      Json blocked = recorded_json("evaluations-unplaceable").at(0);
      blocked["JobModifyIndex"] = at;
      job.evaluations.push_back(blocked);
    }
    Json deployment = recorded_json("deployments").at(0);
    char id[40];
    std::snprintf(id, sizeof id, "00000000-0000-0000-0000-%012lld", static_cast<long long>(at));
    deployment.update({{"ID", id},
                       {"Status", "running"},
                       {"CreateIndex", at},
                       {"JobSpecModifyIndex", at},
                       {"JobVersion", version.at("Version")}});
    deployment["TaskGroups"]["g"].update(
        {{"HealthyAllocs", 0},
         {"DesiredCanaries", is_update && has(version, "\"Canary\":1") ? 1 : 0}});
    job.deployments.insert(job.deployments.begin(), deployment);
    end_allocations(job);
    Json allocation = recorded_json("allocations").at(0);
    allocation.update({{"CreateIndex", at}, {"JobVersion", version.at("Version")}});
    for (int i = 0; i < version.at("TaskGroups").at(0).at("Count").get<int>(); ++i) {
      job.allocations.push_back(allocation);
    }
  }

  static void end_allocations(StoredJob& job) {
    for (Json& allocation : job.allocations) {
      allocation["ClientStatus"] = "complete";
    }
  }

  void advance() {
    for (auto& [id, job] : jobs) {
      if (job.versions.front().at("Stop") == true) {
        end_allocations(job);
      }
      if (job.deployments.empty() || job.deployments[0].at("Status") != "running" ||
          has(job.versions.front(), ":999999")) {
        continue;
      }
      if (has(job.versions.front(), "exit 3") && !is_mended(job.versions.front())) {
        fail(id, job);
        continue;
      }
      Json& deployment = job.deployments[0];
      Json& group = deployment["TaskGroups"]["g"];
      group["HealthyAllocs"] = group.at("DesiredTotal");
      if (group.at("DesiredCanaries") == 0 || group.at("Promoted") == true) {
        deployment["Status"] = "successful";
        job.versions.front()["Stable"] = true;
      }
    }
  }

  /// "test -e FILE || …".
  static bool is_mended(const Json& job) {
    const std::string text = job.dump(), before = "test -e ";
    const std::size_t at = text.find(before);
    const std::size_t from = at + before.size();
    return at != std::string::npos &&
           std::filesystem::exists(text.substr(from, text.find(' ', from) - from));
  }

  void fail(const std::string& id, StoredJob& job) {
    Json& deployment = job.deployments[0];
    deployment["Status"] = "failed";
    deployment["StatusDescription"] = "Failed due to unhealthy allocations";
    Json allocation = recorded_json("allocations-failed").at(0);
    allocation.update({{"CreateIndex", job.versions.front().at("JobModifyIndex")},
                       {"JobVersion", job.versions.front().at("Version")}});
    job.allocations.back() = allocation;
    const auto stable = std::ranges::find_if(
        job.versions, [](const Json& one) { return one.at("Stable") == true; });
    if (has(job.versions.front(), "\"AutoRevert\":true") && stable != job.versions.end()) {
      deployment["StatusDescription"] =
          "Failed due to unhealthy allocations - rolling back to job version " +
          stable->at("Version").dump();
      const Json old =
          *std::next(job.submitted.begin(), std::distance(job.versions.begin(), stable));
      job.allocations.back()["NextAllocation"] = "that of the restored version";
      store(id, old);
    }
  }

  Reply revert(const std::string& id, StoredJob& job, const Json& request) {
    if (request.at("EnforcePriorVersion") != job.versions.front().at("Version")) {
      return reply(500, recorded("revert-stale").body);
    }
    auto submitted = job.submitted.begin();
    for (const Json& version : job.versions) {
      if (version.at("Version") == request.at("JobVersion")) {
        const Json old = *submitted;
        return registered(store(id, old));
      }
      ++submitted;
    }
    return reply(500, "job \"" + id + "\" in namespace \"default\" at that version not found");
  }

  Reply stop(const std::string& id, StoredJob& job, bool purge) {
    ++index;
    if (purge) {
      jobs.erase(id);
      return json({{"JobModifyIndex", index}});
    }
    Json version = job.versions.front();
    version["Version"] = version.at("Version").get<int>() + 1;
    version["JobModifyIndex"] = index;
    version["Stop"] = true;
    job.versions.push_front(version);
    job.submitted.push_front(job.submitted.front());
    return json({{"JobModifyIndex", index}});
  }

  Reply deployment(const std::string& id) {
    for (const auto& [name, job] : jobs) {
      for (const Json& one : job.deployments) {
        if (one.at("ID") == id) {
          return json(one);
        }
      }
    }
    return reply(404, "deployment not found");
  }

  Reply promote(const std::string& id) {
    for (auto& [name, job] : jobs) {
      for (Json& one : job.deployments) {
        if (one.at("ID") == id) {
          one["TaskGroups"]["g"]["Promoted"] = true;
        }
      }
    }
    return json({{"DeploymentModifyIndex", ++index}});
  }

  std::mutex mutex;
  std::map<std::string, StoredJob> jobs;
  std::int64_t index = 10;
  bool is_held = false, is_old = false;
};

NomadStandIn::NomadStandIn() : impl_(std::make_unique<Impl>()) {}
NomadStandIn::~NomadStandIn() = default;

Reply NomadStandIn::answer(const SeenRequest& request) {
  const std::lock_guard lock(impl_->mutex);
  return impl_->route(request);
}

void NomadStandIn::be_old() {
  const std::lock_guard lock(impl_->mutex);
  impl_->is_old = true;
}

void NomadStandIn::hold(bool is_held) {
  const std::lock_guard lock(impl_->mutex);
  impl_->is_held = is_held;
}

}  // namespace runbook::test
