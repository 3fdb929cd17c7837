#pragma once
// The listening socket. Each connection gets a thread, so a slow request delays no other.

#include <atomic>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/web/http/connection.h"

namespace runbook::web {

class Listener {
 public:
  /// `address` is PORT or HOST:PORT; port 0 selects a free port. Throws Error(usage |
  /// cannot_listen), also for an address other than loopback unless `allow_remote` is set.
  Listener(const std::string& address, bool allow_remote);

  /// Returns "http://127.0.0.1:7420/".
  const std::string& url() const { return url_; }
  /// Serves until a signal ends the process.
  [[noreturn]] void serve(const Handler& handler);

 private:
  void start_thread(FileDescriptor client, const Handler& handler);

  FileDescriptor socket_;
  std::string url_;
  std::atomic<int> connections_ = 0;
};

/// Returns whether the host of a URL is localhost, [::1] or an address in 127.0.0.0/8.
bool is_loopback_host(const std::string& host);

}  // namespace runbook::web
