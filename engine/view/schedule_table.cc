#include "engine/view/schedule_table.h"

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

std::string schedule_time_text(const std::string& time) {
  return time.empty() ? "" : time.substr(0, time.find('.')) + "Z";
}

std::string tick_result(const Json& tick) {
  std::string text = string_field(tick, "state");
  if (tick.at("run").is_string()) {
    text += ", run " + string_field(tick, "run");
  }
  if (tick.at("reason").is_string()) {
    text += ": " + one_line(string_field(tick, "reason"), 600);
  }
  return text;
}

std::string schedule_parameters(const Json& schedule) {
  std::vector<std::string> words;
  for (const auto& parameter : schedule.at("params").items()) {
    words.push_back(parameter.key() + "=" + one_line(value_text(parameter.value())));
  }
  return fmt::format("{}", fmt::join(words, " "));
}

std::string schedule_times(const Json& schedule) {
  return fmt::format("{} ({})", string_field(schedule, "cron"),
                     string_field(schedule, "time_zone"));
}

}  // namespace

Json ticks_json(const std::vector<Tick>& ticks) {
  const auto nullable = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  Json list = Json::array();
  for (const Tick& tick : ticks) {
    list.push_back({{"schedule", tick.schedule},
                    {"time", format_timestamp(tick.time)},
                    {"once_for", tick.once_for},
                    {"state", tick.state},
                    {"run", nullable(tick.run)},
                    {"blocked_by", nullable(tick.blocked_by)},
                    {"reason", nullable(tick.reason)}});
  }
  return list;
}

std::string tick_lines(const Json& ticks) {
  std::string lines;
  for (const Json& tick : ticks) {
    lines += fmt::format("  {}  {}  {}\n", schedule_time_text(tick.at("time")),
                         one_line(string_field(tick, "schedule")), tick_result(tick));
  }
  return lines;
}

std::vector<std::pair<std::string, std::string>> schedule_fields(const Json& schedule) {
  const Json& last = schedule.at("last");
  const int skipped = schedule.at("skipped");
  return {{"name", string_field(schedule, "name")},
          {"state", string_field(schedule, "state")},
          {"cluster", string_field(schedule, "cluster")},
          {"recipe", string_field(schedule, "recipe")},
          {"profile", string_field(schedule, "profile")},
          {"parameters", schedule_parameters(schedule)},
          {"schedule", schedule_times(schedule)},
          {"next", schedule_time_text(string_field(schedule, "next"))},
          {"last",
           last.is_null() ? "" : schedule_time_text(last.at("time")) + "  " + tick_result(last)},
          {"skipped", skipped == 0 ? ""
                                   : fmt::format("{} of the last {} ticks", skipped,
                                                 schedule.at("ticks").size())}};
}

std::string schedule_summary(const Json& schedule) {
  std::string text = string_field(schedule, "recipe");
  if (schedule.at("profile").is_string()) {
    text += ", profile " + string_field(schedule, "profile");
  }
  if (!schedule.at("params").empty()) {
    text += ", " + schedule_parameters(schedule);
  }
  return fmt::format("{}, {}, by {}", text, schedule_times(schedule),
                     string_field(schedule, "created_by"));
}

}  // namespace runbook
