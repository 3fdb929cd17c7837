#pragma once
// Learns from inotify whether a command has opened the default kubeconfig. Only then can its
// current context have selected the cluster of a step.

#include <filesystem>
#include <optional>
#include <string>

#include "engine/files/inotify.h"

namespace runbook {

/// Returns ~/.kube/config; empty if KUBECONFIG replaces it, or if there is no home directory.
std::filesystem::path default_kubeconfig();

/// Loop thread only. Get it with Host::of_session().
class KubeconfigWatch {
 public:
  void begin_command();
  /// Returns whether the file was opened while a command was running.
  bool end_command();

 private:
  bool take_events();

  std::optional<Inotify> inotify_;  ///< once the file exists
  std::string name_;                ///< in the watched directory
  int running_ = 0;
};

}  // namespace runbook
