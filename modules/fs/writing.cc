#include "modules/fs/writing.h"

#include <utility>

#include "engine/base/clock.h"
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
    constexpr Timestamp kKernelTick = 10;  // a file's time can lag behind the clock by this much
    Json since = SystemClock().now() - kKernelTick;  // the clock of a test skips waits
    co_await call.remember(Memory::run, std::move(key), std::move(since));
  }
}

}  // namespace runbook::files
