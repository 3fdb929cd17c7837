#include "engine/journal/events/protected_event.h"

#include <functional>
#include <utility>
#include <variant>

#include "engine/base/json_exchange.h"

namespace runbook {
namespace {

/// The project state is left alone, because other runs read it. In outputs and in the engine's own
/// records, only the passwords of URLs are changed.
struct RecipeDataChanger {
  std::function<Json(Json)> change;
  std::function<Json(Json)> change_logins;

  void operator()(event::RunCreated& run) const { change_record(run.parameters); }
  void operator()(event::SessionStarted& session) const { change_record(session.options); }
  void operator()(event::ValueRecorded& record) const { change_record(record.value); }
  void operator()(event::TargetRecorded& target) const { change_record(target.value); }
  void operator()(event::ServiceStarted& started) const { change_record(started.service); }
  void operator()(event::OutputSet& outputs) const { change_record(outputs.values); }
  void operator()(event::StepFinished& step) const { change_end(step.state, step.value); }
  void operator()(event::StepMarked& step) const { change_end(step.state, step.value); }
  void operator()(event::StepSkipped& step) const { change_result(step.value); }
  void operator()(event::StepRetrying& step) const { change_error(step.error); }
  void operator()(event::StepWaiting& step) const {
    step.why = change(step.why).get<std::string>();
  }
  void operator()(event::NoteAdded& note) const {
    note.text = change(note.text).get<std::string>();
  }
  void operator()(event::SessionEnded& session) const { change_error(session.error); }
  void operator()(event::CallMarked& call) const { change_result(call.result); }
  void operator()(event::CallBegun& call) const {
    call.arguments = change(std::move(call.arguments));
    if (call.resource.empty()) {  // other runs read the intent of a payment
      call.intent = change(std::move(call.intent));
    }
  }
  void operator()(event::CallEnded& call) const {
    change_result(call.result);
    change_error(call.error);
  }
  template <typename Other>
  void operator()(Other& /*event*/) const {}

  void change_record(Json& value) const { value = change_logins(std::move(value)); }
  void change_end(State state, RawJson& value) const {
    if (has_result(state)) {
      change_result(value);
    } else if (!value.empty()) {
      Json error = value.parse();
      change_error(error);
      value = RawJson::of(error);
    }
  }
  void change_result(RawJson& result) const {
    if (std::optional<Json> value = try_parse_json(result.text())) {
      result = RawJson::of(change(std::move(*value)));
    }
  }
  void change_error(Json& error) const {
    for (const char* field : {"message", "hint", "detail"}) {
      if (error.contains(field)) {
        error[field] = change(std::move(error[field]));
      }
    }
  }
};

}  // namespace

Event protected_event(ProtectedValues& values, Event event) {
  const RecipeDataChanger changer{
      [&values](Json data) { return values.protect(std::move(data)); },
      [&values](Json data) { return values.protect_logins(std::move(data)); }};
  std::visit(changer, event.payload);
  return event;
}

Event restored_event(const ProtectedValues& values, Event event) {
  const RecipeDataChanger changer{
      [&values](Json data) { return values.restore(std::move(data)); },
      [&values](Json data) { return values.restore_logins(std::move(data)); }};
  std::visit(changer, event.payload);
  return event;
}

}  // namespace runbook
