#pragma once
// The parts of fs.write and fs.copy that depend on the run.

#include <string>

#include "engine/module/module.h"
#include "modules/fs/change.h"

namespace runbook::files {

/// Returns the bytes that fs.write is to write.
std::string content_to_write(const Call& call);
/// Returns the options of fs.write for these bytes.
WriteOptions write_options(Call& call, const std::string& content);
/// Records that the call writes the path in the option `target`, so that git.commit may stage it.
Task<void> remember_written(Call& call, const char* target);

}  // namespace runbook::files
