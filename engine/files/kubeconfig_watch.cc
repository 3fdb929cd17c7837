#include "engine/files/kubeconfig_watch.h"

#include <sys/inotify.h>

#include <cstdlib>
#include <system_error>

namespace runbook {

std::filesystem::path default_kubeconfig() {
  const char* list = std::getenv("KUBECONFIG");
  const char* home = std::getenv("HOME");
  if ((list != nullptr && *list != '\0') || home == nullptr || *home != '/') {
    return {};
  }
  return std::filesystem::path(home) / ".kube" / "config";
}

void KubeconfigWatch::begin_command() {
  if (!inotify_) {
    std::error_code absent;
    const std::filesystem::path file = std::filesystem::canonical(default_kubeconfig(), absent);
    if (!absent) {
      name_ = file.filename();
      inotify_.emplace().add(file.parent_path(), "", IN_OPEN);
    }
  }
  if (running_++ == 0) {
    take_events();  // a module, which checks its own target, or another program has opened it
  }
}

bool KubeconfigWatch::end_command() {
  --running_;
  return take_events();
}

bool KubeconfigWatch::take_events() {
  bool was_opened = false;
  if (inotify_ && inotify_->descriptor() >= 0) {
    inotify_->read([&](const Inotify::Event& event) { was_opened |= event.entry == name_; });
  }
  return was_opened;
}

}  // namespace runbook
