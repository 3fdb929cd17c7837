// Points in time as now() gives them, seconds since 1970, and their text.

#include <fmt/format.h>

#include <ctime>
#include <iomanip>
#include <sstream>

#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {

namespace {

constexpr double kYear10000 = 253'402'300'800.0;
constexpr double kYear0 = -62'167'219'200.0;

Error invalid(std::string message) {
  return Error(Code::time_invalid, std::move(message)).with_effect(EffectDone::none);
}

Timestamp time_option(Call& call) {
  const double seconds = call.options().at("time").get<double>();
  if (!(seconds >= kYear0 && seconds < kYear10000)) {
    throw invalid(
        fmt::format("{} is not a valid Unix time in seconds, as returned by now()", seconds));
  }
  return std::llround(seconds * 1000.0);
}

Json in_seconds(Timestamp time) {
  return static_cast<double>(time) / 1000.0;
}

Json format(Call& call) {
  const Timestamp time = time_option(call);
  if (!call.has("format")) {
    return format_timestamp(time);
  }
  const std::time_t seconds = (time - (time % 1000 + 1000) % 1000) / 1000;
  std::tm fields{};
  gmtime_r(&seconds, &fields);
  const std::string pattern = call.text("format");
  std::ostringstream text;
  text.imbue(std::locale::classic());
  text << std::put_time(&fields, pattern.c_str());
  return text.str();
}

/// Reads a date as midnight, and a time without a zone as UTC.
Timestamp parse_iso_time(const std::string& text) {
  for (const char* missing : {"", "Z", "T00:00:00Z"}) {
    try {
      return parse_timestamp(text + missing);
    } catch (const Error&) {
      continue;  // reported below if no form fits
    }
  }
  refuse(Code::time_invalid, fmt::format("\"{}\" is not a valid timestamp", text),
         "use 2026-01-31 or 2026-01-31T12:00:00Z, or specify the format: time.parse { text, format "
         "= '%d.%m.%Y' }");
}

Json parse(Call& call) {
  const std::string text = call.text("text");
  if (!call.has("format")) {
    return in_seconds(parse_iso_time(text));
  }
  const std::string pattern = call.text("format");
  std::tm fields{};
  fields.tm_mday = 1;
  fields.tm_year = 70;
  const char* end = strptime(text.c_str(), pattern.c_str(), &fields);
  if (end == nullptr || *end != '\0') {
    throw invalid(fmt::format("\"{}\" does not match the time format \"{}\"", text, pattern));
  }
  const long offset = fields.tm_gmtoff;  // timegm takes the fields as UTC and clears it
  return static_cast<double>(timegm(&fields) - offset);
}

Json duration(Call& call) {
  return in_seconds(parse_duration(call.text("text")).count());
}

Json add(Call& call) {
  return in_seconds(time_option(call) + parse_duration(call.text("duration")).count());
}

const Option kTime =
    positional({"time", Type::number, Required::yes, "Unix time in seconds, as returned by now()"});

Function format_function() {
  return {.name = "format",
          .summary = "Formats a time as a string, in UTC.",
          .options = {kTime, positional({"format", Type::string, Required::no,
                                         "a strftime format, such as \"%Y-%m-%d\"; default: ISO "
                                         "8601, as in 2026-01-31T12:00:00.000Z"})},
          .returns = {"string", ""},
          .errors = {Code::time_invalid},
          .compute = format};
}

Function parse_function() {
  return {.name = "parse",
          .summary = "Parses a timestamp. A timestamp without a time zone is interpreted as UTC.",
          .options = {positional({"text", Type::string, Required::yes,
                                  "a timestamp such as 2026-01-31T12:00:00Z, optionally with "
                                  "fractional seconds or an offset; a date alone means midnight"}),
                      positional({"format", Type::string, Required::no,
                                  "a strptime format, for timestamps in other formats"})},
          .returns = {"number", "Unix time in seconds"},
          .errors = {Code::time_invalid},
          .compute = parse};
}

}  // namespace

Module time_module() {
  return {.name = "time",
          .summary = "Parsing and formatting of timestamps and durations.",
          .functions = {format_function(),
                        parse_function(),
                        {.name = "duration",
                         .summary = "Parses a duration.",
                         .options = {positional({"text", Type::duration, Required::yes,
                                                 "a number with a unit: 250ms 30s 10m 1h30m 2d"})},
                         .returns = {"number", "seconds"},
                         .errors = {Code::duration_invalid},
                         .compute = duration},
                        {.name = "add",
                         .summary = "Adds a duration to a time.",
                         .options = {kTime, positional({"duration", Type::duration, Required::yes,
                                                        "the duration to add"})},
                         .returns = {"number", "Unix time in seconds"},
                         .errors = {Code::time_invalid, Code::duration_invalid},
                         .compute = add}}};
}

}  // namespace runbook
