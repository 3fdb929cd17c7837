#include "engine/store/lost_events.h"

#include <fmt/core.h>

#include <cstddef>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/restore_advice.h"
#include "engine/store/shared_store.h"

namespace runbook {

namespace {

Answer accept_loss_answer(const std::string& run) {
  return {"then accept the loss", {CommandLine{"store accept-restore", run}}};
}

}  // namespace

Decision lost_events_advice(const std::string& run, std::string check) {
  return {.answers = {
              {std::move(check)},
              {"skip each of them",
               {CommandLine{
                   .command = "skip", .run = run, .options = {{"--reason TEXT"}}, .step = "STEP"}}},
              {"or cancel the run", {CommandLine{"cancel", run}}},
              accept_loss_answer(run)}};
}

Error LostEvents::error() const {
  const std::string subject = fmt::format("run {} of {}{}", run, one_line(recipe),
                                          once_for.empty() ? "" : " for " + one_line(once_for));
  const Json detail{{"run", run}};
  if (stored == 0) {
    return answered_error(
        Code::store_restored,
        fmt::format("the database has lost {}, which this checkout has seen. It may have been "
                    "restored from a backup",
                    subject),
        {{"check what that run did, because a new run would repeat it"}, accept_loss_answer(run)},
        detail);
  }
  return advised_error(
      Code::store_restored,
      fmt::format("the database has lost events of {}: this checkout has seen event {}, but the "
                  "database {}. It may have been restored from a backup",
                  subject, seen,
                  stored < seen ? fmt::format("ends at event {}", stored) : "has a different one"),
      lost_events_advice(run, "check which steps took effect, because they would run again"),
      detail);
}

std::optional<LostEvents> find_lost_events(Store& store, const std::string& run) {
  return store.shared() == nullptr ? std::nullopt : store.shared()->find_lost_events(run);
}

std::vector<LostEvents> list_lost_events(Store& store, const std::string& once_for) {
  return store.shared() == nullptr ? std::vector<LostEvents>()
                                   : store.shared()->list_lost_events(once_for);
}

}  // namespace runbook
