#pragma once
// Routes requests. Only the static files, which hold no data, are served without credentials.

#include <map>
#include <string>
#include <utility>

#include "engine/web/actions/action.h"
#include "engine/web/actions/action_queue.h"
#include "engine/web/actions/schedule_cache.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

class Application {
 public:
  Application(const Site& site, AccessPolicy policy)
      : site_(site), access_(std::move(policy)), runs_(site), schedules_(site) {}

  /// Thread-safe. Errors become responses.
  Response handle(const Request& request);

 private:
  Response route(const Request& request);
  Response page(const User& user, Fields query);
  Response run_resource(const std::string& path, const User& user, const Fields& query);
  std::string page_json(const Page& rendered, const User& user, const std::string& version) const;
  Response perform(const User& user, const Fields& form);
  void resume_after(const User& user, const std::string& run, const Action& action);

  const Site& site_;
  const Access access_;
  Runs runs_;
  ScheduleCache schedules_;
  /// Why an answer did not continue its run, by run and head. Guarded by the lock of `runs_`.
  std::map<std::pair<std::string, Sequence>, std::string> refusals_;
  ActionQueue actions_;
};

}  // namespace runbook::web
