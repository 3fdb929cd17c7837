#pragma once
// A stand-in of a Nomad cluster, in memory: jobs, versions and deployments with the rules that
// matter to who deploys. Its answers have the fields of the recorded ones. What a job comes to, it
// reads in the job, as Nomad would:
//
//   a command with "exit 3"     fails, until the file in it is there (nomad_project.h)
//   MemoryMB from 999999 on     fits nowhere
//   Update = { Canary = 1 }     waits for its promotion, from the second version on
//   Update = { AutoRevert = true }   brings the last stable version back when it fails
//
// A deployment goes on when somebody waits for it.

#include <memory>

#include "tests/support/http_server.h"

namespace runbook::test {

class NomadStandIn {
 public:
  NomadStandIn();
  ~NomadStandIn();

  Reply answer(const SeenRequest& request);
  /// From now on it is one before 1.6, which takes no variables, as its source says.
  void be_old();
  /// Whether deployments stay as they are.
  void hold(bool is_held);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook::test
