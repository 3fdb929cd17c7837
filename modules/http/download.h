#pragma once
// http.download: retries, verification and the dry run.

#include <string>

#include "engine/module/module.h"

namespace runbook::http {

/// Returns { path, size, sha256, changed }. The destination is unchanged if the transfer fails.
Task<Json> download(Call& call);

std::string describe_download(Call& call);
/// Sends no request. Later calls of the dry run see a file with unknown content.
Task<Preview> preview_download(Call& call);

}  // namespace runbook::http
