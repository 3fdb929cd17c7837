#include "modules/helm/record.h"

#include <fmt/core.h>
#include <zlib.h>

#include <algorithm>

#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/base/json_exchange.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;

constexpr std::size_t kMostBytes = std::size_t{64} << 20;

/// Empty if it is not gzip, or more than kMostBytes.
std::string decompressed(const std::string& bytes) {
  constexpr int kGzip = 16 + MAX_WBITS;
  z_stream stream{};
  if (inflateInit2(&stream, kGzip) != Z_OK) {
    return {};
  }
  std::string input = bytes;
  stream.next_in = reinterpret_cast<Bytef*>(input.data());
  stream.avail_in = static_cast<uInt>(input.size());
  std::string text, buffer(std::size_t{64} << 10, '\0');
  int status = Z_OK;
  while (status == Z_OK && text.size() < kMostBytes) {
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = static_cast<uInt>(buffer.size());
    status = inflate(&stream, Z_NO_FLUSH);
    text.append(buffer, 0, buffer.size() - stream.avail_out);
  }
  inflateEnd(&stream);
  return status == Z_STREAM_END ? text : std::string();
}

/// Returns 0 if there is none. Throws Error(Code::time_invalid).
Timestamp time_of(const Json& object, const std::string& pointer) {
  const std::string text = text_at(object, pointer.c_str());
  return text.empty() ? 0 : parse_timestamp(text);
}

}  // namespace

Json record_in(const std::string& data) {
  std::string text;
  try {
    text = decompressed(from_base64(from_base64(data)));
  } catch (const Error& error) {
    RB_CHECK(error.code == Code::encoding_invalid);
    return nullptr;
  }
  const Json record = try_parse_json(text).value_or(Json());
  return record.is_object() ? record : Json();
}

std::string description_of(const Json& record) {
  return one_line(text_at(record, "/info/description"), kDescriptionLimit);
}

bool has_failed(const Json& record) {
  return description_of(record).find("\" failed: ") != std::string::npos;
}

// An upgrade or rollback copies first_deployed from the previous revision.
bool is_install_record(const Json& record) {
  const std::string first = text_at(record, "/info/first_deployed");
  return !first.empty() && first == text_at(record, "/info/last_deployed");
}

// Helm describes every failed upgrade as 'Upgrade "NAME" failed'.
bool is_failed_rollback(const Json& record) {
  return text_at(record, "/info/status") == "pending-rollback" ||
         (has_failed(record) && !is_install_record(record) &&
          !description_of(record).starts_with("Upgrade "));
}

bool was_uninstalled(const Json& record) {
  return time_of(record, "/info/deleted") > 0;
}

bool is_cancellation(const std::string& message) {
  return message.find("context canceled") != std::string::npos;
}

std::string hook_name(const Json& hook) {
  return fmt::format("{}/{}", text_at(hook, "/kind"), text_at(hook, "/name"));
}

std::string object_name(const Json& object) {
  return fmt::format("{}/{}", text_at(object, "/kind"), text_at(object, "/metadata/name"));
}

bool runs_on(const Json& hook, const char* event) {
  const Json events = kubectl::at_path(hook, "/events");
  return std::find(events.begin(), events.end(), Json(event)) != events.end();
}

bool is_unfinished_job(const Json& object) {
  const std::string kind = text_at(object, "/kind");
  if (kind == "Job") {
    return text_at(kubectl::named_condition(object, "Complete"), "/status") != "True";
  }
  return kind == "Pod" && text_at(object, "/status/phase") != "Succeeded";
}

std::string begun_hook(const Json& record, const char* moment) {
  const Timestamp since = time_of(record, std::string("/info/") + moment);
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    const Timestamp begun = time_of(hook, "/last_run/started_at");
    if (begun > 0 && begun >= since) {  // Go's "no time" is in the year 1, before 0
      return fmt::format("{}, started at {}", hook_name(hook), format_timestamp(begun));
    }
  }
  return "";
}

std::string failed_hook(const Json& record) {
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    if (text_at(hook, "/last_run/phase") == "Failed") {
      return hook_name(hook);
    }
  }
  return "";
}

std::vector<std::string> leftover_hooks(const Json& record) {
  std::vector<std::string> names;
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    const Json policies = kubectl::at_path(hook, "/delete_policies");
    const auto has_policy = [&policies](const char* policy) {
      return std::find(policies.begin(), policies.end(), Json(policy)) != policies.end();
    };
    const std::string kind = text_at(hook, "/kind");
    const std::string phase = text_at(hook, "/last_run/phase");
    const bool remains = phase == "Running" || (phase == "Failed" && !has_policy("hook-failed"));
    const bool is_replaced = policies.empty() || has_policy("before-hook-creation");
    if (remains && !is_replaced && (kind == "Job" || kind == "Pod")) {
      names.push_back(kubectl::kind_name_of(hook) + "/" + text_at(hook, "/name"));
    }
  }
  return names;
}

std::string chart_of(const Json& record) {
  return fmt::format("{}-{}", text_at(record, "/chart/metadata/name"),
                     text_at(record, "/chart/metadata/version"));
}

std::string app_version_of(const Json& record) {
  return text_at(record, "/chart/metadata/appVersion");
}

}  // namespace runbook::helm
