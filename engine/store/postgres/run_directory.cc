#include "engine/store/postgres/run_directory.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>

#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/secret_file.h"
#include "engine/store/store_files.h"

namespace runbook::postgres {
namespace {

/// Returns an empty object if the marker is missing or damaged.
Json read_marker(const std::filesystem::path& folder) {
  if (!has_marker(folder)) {
    return Json::object();
  }
  Json marker = Json::parse(read_file(folder / kSharedMarker), nullptr, false);
  return string_field(marker, "seed").empty() ? Json::object() : marker;
}

}  // namespace

bool has_marker(const std::filesystem::path& folder) {
  std::error_code absent;
  return std::filesystem::exists(folder / kSharedMarker, absent);
}

void mark_shared_directory(const std::filesystem::path& folder) {
  if (!read_marker(folder).empty()) {
    return;
  }
  const std::filesystem::path state = folder.parent_path().parent_path();
  create_store_folder(state);
  make_private_directory(folder.parent_path());
  const std::string marker = dump_json({{"seed", new_uuid()}});
  // Other processes would take a directory without the marker for that of a local run.
  std::error_code is_present;
  if (!std::filesystem::exists(folder, is_present)) {
    const std::filesystem::path staged = state / (new_uuid() + ".tmp");
    make_private_directory(staged);
    write_new_file(staged / kSharedMarker, marker);
    std::filesystem::rename(staged, folder, is_present);
    if (!is_present) {
      return;
    }
    std::filesystem::remove_all(staged, is_present);
  }
  make_private_directory(folder);
  if (!write_new_file(folder / kSharedMarker, marker) && read_marker(folder).empty()) {
    write_file_atomically(folder / kSharedMarker, marker);
  }
}

std::string run_directory_id(const std::filesystem::path& folder) {
  const Json marker = read_marker(folder);
  struct statx status = {};
  if (marker.empty() || statx(AT_FDCWD, folder.c_str(), 0, STATX_INO | STATX_BTIME, &status) != 0) {
    return {};
  }
  return to_hex(
      sha256(fmt::format("{} {} {} {}.{}", string_field(marker, "seed"), host_name(),
                         status.stx_ino, status.stx_btime.tv_sec, status.stx_btime.tv_nsec)));
}

std::uint64_t current_token(const std::filesystem::path& folder) {
  const Json marker = read_marker(folder);
  const Json token = marker.value("token", Json());
  if (!token.is_number_unsigned() ||
      string_field(marker, "directory") != run_directory_id(folder)) {
    return 0;
  }
  return token.get<std::uint64_t>();
}

void set_current_token(const std::filesystem::path& folder, std::uint64_t token) {
  Json marker = read_marker(folder);
  marker["directory"] = run_directory_id(folder);
  marker["token"] = token;
  write_file_atomically(folder / kSharedMarker, dump_json(marker));
}

void outdate_directory(const std::filesystem::path& folder, std::uint64_t last_seen_event) {
  const std::filesystem::path copy =
      folder / fmt::format("secrets-before-restore-{}.json", last_seen_event);
  const auto secrets = read_secret_file(folder / "secrets.json");
  if (!secrets.empty()) {
    write_new_file(copy, secret_file_text(secrets));
    write_secret_file(folder / "secrets.json", secrets);  // a log would override the stored values
  }
  set_current_token(folder, 0);
}

}  // namespace runbook::postgres
