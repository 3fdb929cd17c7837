#include "modules/fs/writing.h"

#include <time.h>

#include <cstdint>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/module/written_files.h"

namespace runbook::files {

std::string content_to_write(const Call& call) {
  const std::string content = call.text("content");
  return call.flag("bytes") ? from_base64(content) : content;
}

WriteOptions write_options(Call& call, const std::string& content) {
  const SecretVault* secrets = call.host().secrets;
  const bool has_secret =
      secrets != nullptr && (secrets->is_masked_in(content) ||
                             (call.flag("bytes") && secrets->is_masked_in(call.text("content"))));
  return {.mode = call.text_or("mode", ""),
          .parents = call.flag("parents"),
          .in_place = call.flag("in_place"),
          .has_secret = has_secret};
}

Task<void> remember_written(Call& call, const char* target) {
  std::string key = written_file_key(call.text(target), call.host().root);
  if (call.recall(Memory::run, key).is_null()) {
    timespec now{};
    clock_gettime(CLOCK_REALTIME_COARSE, &now);
    Json since = std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
    co_await call.remember(Memory::run, std::move(key), std::move(since));
  }
}

}  // namespace runbook::files
