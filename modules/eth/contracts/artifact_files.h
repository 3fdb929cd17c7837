#pragma once
// The artefacts that a session has read, by path: recipes name the same ones again and again.

#include "engine/module/module.h"
#include "modules/eth/contracts/artifact.h"

namespace runbook::eth {

/// The artefacts of a session.
class ArtifactFiles {
 public:
  /// Returns and throws as read_artifact(). Reads a file anew only if its time or size has changed.
  std::shared_ptr<const Artifact> read(const Json& artifact,
                                       AbiEntry::Kind kind = AbiEntry::Kind::function);

  std::filesystem::path root;  ///< of the project; artifact_files() sets it

 private:
  struct Kept {
    std::filesystem::file_time_type written;
    std::uintmax_t size = 0;
    std::shared_ptr<const Artifact> artifact;
  };
  std::map<std::pair<std::string, AbiEntry::Kind>, Kept> kept_;  ///< by path
};

/// Returns the artefacts of the call's session, which live as long as that.
ArtifactFiles& artifact_files(Call& call);

}  // namespace runbook::eth
