#include "engine/web/application.h"

#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "engine/base/embedded.h"
#include "engine/base/error.h"
#include "engine/base/library_error.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/url.h"
#include "engine/journal/submission.h"
#include "engine/report/html_report.h"
#include "engine/store/shared_store.h"
#include "engine/view/errors/excerpt.h"
#include "engine/web/actions/permitted_actions.h"
#include "engine/web/model/log_window.h"
#include "engine/web/pages/action_forms.h"
#include "engine/web/pages/conflict_forms.h"
#include "engine/web/pages/recipe_pages.h"
#include "engine/web/pages/rich_text.h"
#include "engine/web/pages/run_details.h"
#include "engine/web/pages/run_list.h"
#include "engine/web/pages/schedules_page.h"

namespace runbook {
std::span<const EmbeddedFile> web_assets();  // generated from assets/
}

namespace runbook::web {

namespace {

constexpr std::size_t kCachedPages = 64;  ///< of one run

Response json_response(const Json& body, int status = 200) {
  return {.status = status, .body = body.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

Response error_response(const Error& error) {
  int status = 500;
  const char* summary = "";
  if (error.code == Code::request_rejected) {
    status = error.detail.at("status").get<int>();
  } else if (error.code == Code::run_not_found) {
    status = 404;
  } else if (error.code == Code::run_changed) {
    status = 409;
  } else if (error.code == Code::store_unreachable) {
    status = 503;
    summary = "The database is not available.\n";
  }
  return json_response(
      {{"error", displayable_text(fmt::format("{}error {}: {}\nhint: {}", summary,
                                              code_text(error.code), error.message, error.hint))}},
      status);
}

Response static_file(const std::string& path) {
  static const std::map<std::string, std::string> types = {{".html", "text/html; charset=utf-8"},
                                                           {".css", "text/css"},
                                                           {".js", "text/javascript"},
                                                           {".svg", "image/svg+xml"}};
  if (path == "/base.css") {
    return {200, "text/css", std::string(report_asset("base.css"))};
  }
  for (const EmbeddedFile& file : web_assets()) {
    if (fmt::format("/{}", file.name) == (path == "/" ? "/index.html" : path)) {
      return {200, types.at(std::filesystem::path(file.name).extension()), std::string(file.text)};
    }
  }
  reject(404, "there is no such page", "check the link");
}

Response log_response(Store& store, const RunView& run, const Fields& query) {
  const auto& attempts = run.history.attempts[run.step(query.number("step")).index];
  const std::uint64_t attempt = query.number("attempt");
  if (attempt == 0 || attempt > attempts.size()) {
    reject(404, "the step has no such attempt", "check the link");
  }
  const LogWindow window =
      read_log_window(store, run.id, run.source.logs / attempts[attempt - 1].log,
                      query.number("after"), query.number("before"));
  return json_response({{"from", window.from},
                        {"to", window.to},
                        {"lines", run.text.cleaned(without_overwritten_text(window.lines))},
                        {"partial", run.text.cleaned(without_overwritten_text(window.partial))}});
}

Response attachment_response(Store& store, const RunState& state, std::uint64_t index) {
  std::optional<std::string> content;
  if (index < state.attachments.size()) {
    content = store.get_blob(state.attachments[index].blob);
  }
  if (!content) {
    reject(404, "there is no such attachment");
  }
  return {200, "application/octet-stream", std::move(*content)};
}

/// A process keeps the lock for a moment after its session has ended, to send notifications.
void wait_for_release(Runs& runs, const std::string& run) {
  for (int attempt = 0; attempt < 50; ++attempt) {
    bool is_leaving = false;
    runs.locked([&] {
      is_leaving = !runs.updated(run).is_driven() && runs.store().driver_of(run).pid != 0;
    });
    if (!is_leaving) {
      return;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

/// Repeats the summary line at the top, where the reader of a page starts.
Html plan_html(const CommandResult& result) {
  const std::string plain = plain_text(result.output);
  const std::size_t start = plain.rfind("\nPlan: ");
  std::string_view summary =
      start == std::string::npos ? std::string_view() : std::string_view(plain).substr(start + 1);
  return html(R"(<pre class="plan">{}{}{}</pre>)",
              {html_if("<b>{}</b>\n\n", take_until(summary, "\n")), terminal_html(result.output),
               result.exit == 0 ? result.errors
                                : html(R"(<span class="problem">{}</span>)", {result.errors})});
}

/// The command's own error is written for the command line: it names an event and a command.
void reject_stale_form(const CommandResult& result) {
  const std::string label = fmt::format("\nerror {}:", code_text(Code::run_changed));
  if (("\n" + result.errors).find(label) != std::string::npos) {
    throw stale_form_error("the run");
  }
}

std::string action_key(const User& user, const Fields& fields) {
  if (!fields.has("key")) {
    reject(400, "the action has no key");
  }
  return to_hex(hmac_sha256(user.name, fields.text("key")));
}

}  // namespace

Response Application::handle(const Request& request) {
  try {
    return route(request);
  } catch (const Error& error) {
    return error_response(error);
  } catch (const std::exception& error) {
    return error_response(error_of(error));
  }
}

Response Application::route(const Request& request) {
  access_.check_origin(request);
  const bool takes_form = request.path == "/api/action" || request.path == "/api/command";
  if (takes_form ? request.method != "POST" : request.method != "GET" && request.method != "HEAD") {
    reject(405, "the method is not allowed");
  }
  if (!request.path.starts_with("/api/")) {
    return static_file(request.path);
  }
  const User user = access_.authenticate(request);
  const Fields fields = Fields::parse(takes_form ? request.body : request.query);
  if (request.path == "/api/page") {
    return page(user, fields);
  }
  if (request.path == "/api/command") {
    const Action action = read_action(site_, runs_, user, fields);
    const std::string text =
        action.first.text(site_.state_option) +
        (action.resume ? " && " + action.resume->text(site_.state_option) : "");
    return json_response({{"command", text}});
  }
  if (request.path == "/api/action") {
    require_permission(user, fields.text("action"));
    actions_.start(action_key(user, fields),
                   [this, user, fields] { return perform(user, fields); });
  }
  if (request.path == "/api/action" || request.path == "/api/outcome") {
    return actions_.wait(action_key(user, fields));
  }
  Response response;
  runs_.locked([&] { response = run_resource(request.path, user, fields); });
  return response;
}

Response Application::run_resource(const std::string& path, const User& user, const Fields& query) {
  const std::string& id = query.text("run");
  if (path == "/api/log") {
    return log_response(runs_.store(), runs_.recent(id).view(runs_.store()), query);
  }
  if (path == "/api/attachment") {
    return attachment_response(runs_.store(), runs_.recent(id).state(), query.number("index"));
  }
  if (path == "/api/form") {
    return json_response(
        {{"html", action_form(site_, runs_.store(), runs_.current(id), user, query).markup()}});
  }
  reject(404, "there is no such page", "check the link");
}

std::string Application::page_json(const Page& rendered, const User& user,
                                   const std::string& version) const {
  const char* role = user.may_answer ? "approver" : "read-only";
  const Project& project = site_.project;
  const std::string name =
      project.shared ? project.shared->project : project.root.filename().string();
  return json_response({{"title", rendered.title},
                        {"html", rendered.body.markup()},
                        {"poll", rendered.poll_ms},
                        {"version", version},
                        {"project", name},
                        {"user", user.name + " · " + (user.may_operate ? "operator" : role)}})
      .body;
}

Response Application::page(const User& user, Fields query) {
  const std::string seen = std::exchange(query.values["after"], {});
  if (query.has("recipe")) {
    return {.body = page_json(recipe_form_page(site_, runs_, user, query), user, "")};
  }
  if (query.text("view") == "recipes") {
    return {.body = page_json(recipe_list_page(site_, query), user, "")};
  }
  if (query.text("view") == "schedules") {
    runs_.require_database();
    return {.body = page_json(schedules_page(site_, schedules_), user, "")};
  }
  Response response{.body = "{}"};
  runs_.locked([&] {
    if (!query.has("run")) {
      response.body = page_json(run_list_page(site_, runs_, query), user, "");
      return;
    }
    LiveRun& run = runs_.recent(query.text("run"));
    if (run.version() == seen) {
      return;
    }
    if (run.rendered.size() > kCachedPages) {
      run.rendered.clear();
    }
    std::string& cached = run.rendered[fmt::format("{}\n{}\n{}", user.name,
                                                   fmt::join(user.groups, ","), query.encoded())];
    if (cached.empty()) {
      const auto refusal = refusals_.find({query.text("run"), run.state().last});
      cached = page_json(run_details_page(site_, runs_.store(), run.view(runs_.store()), user,
                                          query, refusal == refusals_.end() ? "" : refusal->second),
                         user, run.version());
    }
    response.body = cached;
  });
  return response;
}

Response Application::perform(const User& user, const Fields& form) {
  runs_.require_database();
  const Action action = read_action(site_, runs_, user, form);
  if (!action.problems.empty()) {
    return json_response({{"error", "Nothing was changed. Correct the marked fields."},
                          {"problems", action.problems}},
                         422);
  }
  if (form.has("run")) {
    wait_for_release(runs_, form.text("run"));
  }
  const CommandResult result = execute_command(site_, user, action.first);
  if (result.exit != 0 && form.has("run")) {
    reject_stale_form(result);
  }
  if (action.first.is_plan) {
    return json_response({{"html", plan_html(result).markup()}});
  }
  if (result.exit != 0) {
    Json body = {{"error", result.errors}};
    if (result.rejection.has_selectable()) {
      runs_.locked([&] {
        LiveRun& run = runs_.updated(form.text("run"));
        run.rejection = result.rejection;
        body["answers"] = answer_fields(site_, run.view(runs_.store()), run.rejection).markup();
      });
    }
    return json_response(body, 409);
  }
  if (action.resume) {
    resume_after(user, form.text("run"), action);
  }
  if (form.has("run")) {
    runs_.locked([&] {
      LiveRun& run = runs_.updated(form.text("run"));
      run.rendered.clear();
      if (runs_on_cluster(run.state()) && !is_submitted(run.state()) &&
          is_answer_action(action.first.command)) {
        refusals_[{form.text("run"), run.state().last}] =
            result.errors;  // says why there is no job
      }
    });
  }
  return json_response(
      {{"run", form.has("run") ? form.text("run") : result.run}, {"message", result.message}});
}

void Application::resume_after(const User& user, const std::string& run, const Action& action) {
  wait_for_release(runs_, run);
  Sequence head = 0;
  runs_.locked([&] {
    const RunView& decided = runs_.current(run);
    const bool is_ready = is_answer_action(action.first.command) ? stopped_for_answers(decided)
                                                                 : !decided.history.repairs.empty();
    head = is_ready ? decided.state.last : 0;
  });
  if (head == 0) {
    return;
  }
  Invocation resume = action.resume.value();
  resume.add_hidden({"--if-head", std::to_string(head)});
  const CommandResult result = execute_command(site_, user, std::move(resume));
  if (result.exit != 0) {
    runs_.locked([&] { refusals_[{run, head}] = result.errors; });
  }
}

}  // namespace runbook::web
