#pragma once
// Reads from the TOML of a job what the node will call the job.

#include "engine/module/module.h"

namespace runbook::chainlink {

/// The spec of a job.
struct JobSpec {
  std::string toml;  ///< as it is posted, with its externalJobID
  std::string name;  ///< empty: the node gives it none
  std::string external_id;
};

/// Returns the spec that the options `toml` and `external_id` give. A spec without an externalJobID
/// gets one after its `name =` line, or at its beginning: that of the option, or one made of the
/// run, the node's URL and the spec, so that every attempt asks for the same job. Throws
/// Error(Code::chainlink_refused) if it is no TOML, and Error(Code::option_invalid) if an id is no
/// UUID, or if the option and the spec disagree.
JobSpec read_job_spec(Call& call);

/// Returns a UUID as a node writes it, in small letters. Throws Error(Code::option_invalid) if it
/// is none; `name` says what it is.
std::string read_uuid(std::string_view name, const std::string& text);

}  // namespace runbook::chainlink
