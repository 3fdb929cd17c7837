#include "engine/base/secrets/secret_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"

namespace runbook {
namespace {

using SecretValues = std::map<std::string, std::string>;

std::string secret_log_path(const std::string& path) {
  return path + ".log";
}

// A value may be any bytes, JSON text may not.
Json encode_secrets(const SecretValues& values) {
  Json secrets = Json::object();
  for (const auto& [name, value] : values) {
    secrets[name] = to_base64(value);
  }
  return secrets;
}

void decode_secrets(const Json& secrets, const std::string& path, SecretValues& values) {
  if (!secrets.is_object()) {
    throw Error(Code::store_unreadable, fmt::format("{} is not a valid secrets file", path));
  }
  for (const auto& [name, value] : secrets.items()) {
    values[name] = from_base64(value.is_string() ? value.get<std::string>() : "");
  }
}

std::string read_secret_log(const std::string& path) {
  try {
    return read_file(path);
  } catch (const Error& error) {
    if (error.code != Code::file_not_found) {
      throw;
    }
    return {};
  }
}

SecretValues parse_secret_log(const std::string& content, const std::string& path) {
  SecretValues values;
  for (std::string_view rest = content; rest.find('\n') != std::string_view::npos;) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() + 1);
    // A crash can tear only the last line, and the journal does not refer to its secrets yet.
    if (rest.empty() && !Json::accept(line)) {
      break;
    }
    decode_secrets(parse_json(line, path), path, values);
  }
  return values;
}

[[noreturn]] void refuse_secret_log(const std::string& path) {
  throw Error(Code::file_unwritable,
              fmt::format("cannot write {}: {}", path, std::strerror(errno)));
}

}  // namespace

SecretValues read_secret_file(const std::string& path) {
  std::error_code unreadable;  // read_file() says why
  // Another user's run directory is unreadable, but `runbook status` shows that run, too.
  if (!std::filesystem::exists(path, unreadable) &&
      (!unreadable || unreadable == std::errc::permission_denied)) {
    return {};
  }
  // The log first: if a session merges it meanwhile, its values are in the file.
  const std::string log = read_secret_log(secret_log_path(path));
  return parse_secret_file(read_file(path), log, path);
}

SecretValues parse_secret_file(const std::string& text, const std::string& log,
                               const std::string& path) {
  SecretValues values = parse_secret_log(log, secret_log_path(path));
  const Json document = parse_json(text, path);
  SecretValues merged;
  decode_secrets(document.is_object() ? document.value("secrets", Json()) : Json(), path, merged);
  values.merge(merged);
  return values;
}

std::string secret_file_text(const SecretValues& values) {
  return Json{{"v", 1}, {"secrets", encode_secrets(values)}}.dump() + "\n";
}

void write_secret_file(const std::string& path, const SecretValues& values) {
  write_file_atomically(path, secret_file_text(values));
  const std::string log = secret_log_path(path);
  if (::unlink(log.c_str()) != 0 && errno != ENOENT) {
    refuse_secret_log(log);
  }
}

std::map<std::string, std::string> read_both_secret_files(const std::string& path) {
  std::map<std::string, std::string> values = read_secret_file(path);
  values.merge(read_secret_file(path + kLocalSecretsSuffix));
  return values;
}

SecretFile::SecretFile(std::string path) : path_(std::move(path)) {
  if (!path_.empty()) {
    values_ = read_secret_file(path_);
  }
  for (const auto& [name, value] : values_) {
    bytes_ += name.size() + value.size();
  }
}

SecretFile::~SecretFile() {
  if (!log_.valid()) {
    return;
  }
  try {
    write_secret_file(path_, values_);
  } catch (const std::exception&) {  // nothing is lost: the log stays, and readers merge it
  }
}

void SecretFile::set(const std::string& name, const std::string& value) {
  const auto known = values_.find(name);
  if (known != values_.end() && known->second == value) {
    return;
  }
  values_[name] = value;
  unsaved_[name] = value;
  bytes_ += name.size() + value.size();
}

void SecretFile::save() {
  constexpr std::size_t kLargestRewritten = std::size_t{4} << 10;
  if (unsaved_.empty() || path_.empty()) {
    return;
  }
  if (std::exchange(can_append_, false) && bytes_ > kLargestRewritten) {
    append_unsaved();
  } else {
    log_.reset();
    write_secret_file(path_, values_);
  }
  can_append_ = true;
  unsaved_.clear();
}

void SecretFile::erase(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    values_.erase(name);
    unsaved_.erase(name);
  }
  if (!names.empty() && !path_.empty()) {
    can_append_ = false;
    log_.reset();
    write_secret_file(path_, values_);
  }
}

void SecretFile::append_unsaved() {
  const std::string path = secret_log_path(path_);
  if (!log_.valid()) {
    write_file_atomically(path, "");  // private, and its directory entry is durable
    log_ = FileDescriptor(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
    if (!log_.valid()) {
      refuse_secret_log(path);
    }
  }
  const std::string line = encode_secrets(unsaved_).dump() + "\n";
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = ::write(log_.get(), rest.data(), rest.size());
    if (written >= 0) {
      rest.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno != EINTR) {
      refuse_secret_log(path);
    }
  }
  if (::fdatasync(log_.get()) != 0) {
    refuse_secret_log(path);
  }
}

}  // namespace runbook
