#include "modules/kubectl/pod_problem.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "engine/base/duration.h"
#include "engine/base/text/shown_text.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

constexpr std::size_t kMostOfWords = 300;

bool is_expected(const Json& pod) {
  return !pod.at("metadata").contains("deletionTimestamp") &&
         text_at(pod, "/status/phase") != "Succeeded" &&
         text_at(named_condition(pod, "Ready"), "/status") != "True";
}

bool is_about(const Json& event, const Json& pod) {
  return text_at(event, "/involvedObject/uid") == text_at(pod, "/metadata/uid");
}

std::string time_of(const Json& event) {
  for (const char* field : {"/series/lastObservedTime", "/lastTimestamp", "/eventTime",
                            "/metadata/creationTimestamp"}) {
    if (std::string time = text_at(event, field); !time.empty()) {
      return time;
    }
  }
  return "";
}

std::string last_event(const Json& pod, const Json& events) {
  const Json* last = nullptr;
  for (const Json& event : events) {
    if (is_about(event, pod) && (last == nullptr || time_of(*last) <= time_of(event))) {
      last = &event;
    }
  }
  return last == nullptr ? ""
                         : one_line(text_at(*last, "/reason") + ": " + text_at(*last, "/message"),
                                    kMostOfWords);
}

/// The cluster grows for it: how long that takes is not for us to say. The Cluster Autoscaler and
/// Karpenter (EKS Auto Mode, too) have a word of their own for that.
bool is_room_made(const Json& pod, const Json& events) {
  return std::ranges::any_of(events, [&](const Json& event) {
    const std::string reason = text_at(event, "/reason");
    return is_about(event, pod) && (reason == "TriggeredScaleUp" || reason == "Nominated");
  });
}

bool is_image_reason(const std::string& reason) {
  static constexpr std::array<std::string_view, 6> kReasons{
      "ErrImagePull",      "ImagePullBackOff",    "InvalidImageName",
      "ErrImageNeverPull", "RegistryUnavailable", "ImageInspectError"};
  return std::ranges::find(kReasons, reason) != kReasons.end();
}

std::string with_message(std::string text, const Json& state) {
  const std::string message = one_line(text_at(state, "/message"), kMostOfWords);
  return message.empty() ? text : text + ": " + message;
}

/// "exit code 1, Error"
std::string ending_of(const Json& terminated) {
  const std::string reason = text_at(terminated, "/reason");
  std::string text = fmt::format("exit code {}", number_at(terminated, "/exitCode"));
  return reason.empty() ? text : text + ", " + reason;
}

std::string restarts_text(std::int64_t since, std::int64_t limit) {
  return since == 0 ? "" : fmt::format("; restart {} of {} since the wait began", since, limit);
}

bool is_worse(const PodProblem& one, const PodProblem& other) {
  const auto rank = [](const PodProblem& problem) {
    return problem.will_not_heal ? 0 : problem.gives_up != 0 ? 1 : problem.has_crashed ? 2 : 3;
  };
  return rank(one) != rank(other) ? rank(one) < rank(other) : one.gives_up < other.gives_up;
}

/// Tells it from that of another pod with the same name.
std::string container_key(const Json& pod, const Json& status) {
  return text_at(pod, "/metadata/uid") + "/" + text_at(status, "/name");
}

}  // namespace

std::string PodProblem::sentence() const {
  std::string all = fmt::format("pod {}: {}", pod, text);
  if (!event.empty() && text.find(event.substr(event.find(": ") + 2)) == std::string::npos) {
    all += "; last event: " + event;
  }
  return all;
}

std::vector<PodProblem> PodProblemFinder::judge(const Json& pods, const Json& events,
                                                Timestamp now) {
  std::vector<PodProblem> problems;
  for (const Json& pod : pods) {
    for (const Json& status : container_statuses(pod)) {
      restarts_.try_emplace(container_key(pod, status),
                            has_looked_ ? 0 : number_at(status, "/restartCount"));
    }
    if (is_expected(pod)) {
      problems.push_back(of_pod(pod, events, now));
    }
  }
  has_looked_ = true;
  std::ranges::stable_sort(problems, is_worse);
  return problems;
}

PodProblem PodProblemFinder::of_pod(const Json& pod, const Json& events, Timestamp now) {
  PodProblem problem{.pod = text_at(pod, "/metadata/name"),
                     .event = last_event(pod, events),
                     .has_started = text_at(pod, "/status/phase") != "Pending"};
  judge_node(pod, events, now, problem);
  for (const Json& status : container_statuses(pod)) {
    PodProblem of_container{
        .pod = problem.pod, .event = problem.event, .has_started = problem.has_started};
    judge_container(container_key(pod, status), status, now, of_container);
    if (!of_container.text.empty() && (problem.text.empty() || is_worse(of_container, problem))) {
      problem = std::move(of_container);
    }
  }
  if (problem.text.empty()) {
    problem.text = fmt::format("phase is {}", text_at(pod, "/status/phase"));
    for (const char* part : {"/status/reason", "/status/message"}) {
      const std::string word = one_line(text_at(pod, part), kMostOfWords);
      problem.text += word.empty() ? "" : ", " + word;
    }
  }
  return problem;
}

void PodProblemFinder::judge_container(const std::string& key, const Json& status, Timestamp now,
                                       PodProblem& problem) {
  problem.container = text_at(status, "/name");
  problem.restarts = number_at(status, "/restartCount");
  const std::int64_t before = restarts_.at(key);
  const std::string reason = text_at(status, "/state/waiting/reason");
  const Json ended = at_path(status, "/state/terminated");
  if (status.value("ready", false) || (!ended.is_null() && number_at(ended, "/exitCode") == 0)) {
    return;
  }
  if (is_image_reason(reason)) {
    judge_image(key, status, now, problem);
  } else if (reason == "CrashLoopBackOff" || !ended.is_null()) {
    judge_crash(before, status, problem);
  } else if (!reason.empty()) {
    problem.text = with_message(fmt::format("container {}: {}", problem.container, reason),
                                at_path(status, "/state/waiting"));
  } else if (!at_path(status, "/state/running").is_null()) {
    problem.text = fmt::format("container {} is running but not ready{}", problem.container,
                               restarts_text(problem.restarts - before, limits_.restarts));
  }
}

void PodProblemFinder::judge_image(const std::string& key, const Json& status, Timestamp now,
                                   PodProblem& problem) {
  // Once the container has run, a new time begins. Between two pulls it may be in CrashLoopBackOff
  // without having run.
  const std::string last_run = text_at(status, "/lastState/terminated/containerID");
  const Timestamp since = since_.try_emplace(key + "/" + last_run, now).first->second;
  problem.gives_up = since + limits_.image_pull.count();
  problem.will_not_heal = now >= problem.gives_up;
  const Json waiting = at_path(status, "/state/waiting");
  problem.text = with_message(
      fmt::format("cannot pull image \"{}\" ({}, tolerated for {})", text_at(status, "/image"),
                  text_at(waiting, "/reason"), format_duration(limits_.image_pull)),
      waiting);
}

void PodProblemFinder::judge_crash(std::int64_t before, const Json& status, PodProblem& problem) {
  const std::int64_t since = problem.restarts - before;
  const Json ended = last_termination(status);
  problem.has_crashed = true;
  problem.will_not_heal = since >= limits_.restarts;
  problem.text = fmt::format("container {} crashed ({}){}", problem.container, ending_of(ended),
                             restarts_text(since, limits_.restarts));
}

void PodProblemFinder::judge_node(const Json& pod, const Json& events, Timestamp now,
                                  PodProblem& problem) {
  const std::string key = text_at(pod, "/metadata/uid");
  const Json scheduled = named_condition(pod, "PodScheduled");
  if (text_at(scheduled, "/reason") != "Unschedulable" || !text_at(pod, "/spec/nodeName").empty()) {
    since_.erase(key);
    return;
  }
  if (is_room_made(pod, events)) {
    since_.erase(key);
    problem.text =
        with_message("not scheduled yet, waiting for the cluster to scale up", scheduled);
    return;
  }
  const Timestamp since = since_.try_emplace(key, now).first->second;
  problem.gives_up = since + limits_.unschedulable.count();
  problem.will_not_heal = now >= problem.gives_up;
  problem.text = with_message(fmt::format("not scheduled (Unschedulable, tolerated for {})",
                                          format_duration(limits_.unschedulable)),
                              scheduled);
}

}  // namespace runbook::kubectl
