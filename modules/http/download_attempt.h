#pragma once
// One request of a download. It appends to the partial file only if the response continues the same
// version of the remote file at the right offset.

#include <cstdint>
#include <string>

#include "engine/io/http/http.h"
#include "engine/module/module.h"
#include "modules/http/partial_file.h"

namespace runbook::http {

/// The state that the attempts of a download share.
struct Download {
  Call& call;
  PartialFile& part;
  HttpRequest request{};
  std::string sha256{};    ///< empty if the recipe gives none
  std::string identity{};  ///< see RemoteVersion::request
  WorkProgress progress{};
  bool is_joined = false;  ///< the data comes from more than one response
  bool has_received = false;
  std::string compression{};  ///< of the latest response; see compression_of()
};

enum class AttemptEnd : std::uint8_t {
  complete,
  incomplete,  ///< the server sent a valid range, but not the whole rest
  rejected     ///< the server cannot continue this data
};

/// Requests the rest of the file. Throws Error(http_status) for a response that cannot become the
/// file, and the errors of HttpClient::send() and PartialFile.
Task<AttemptEnd> attempt_download(Download& download);

}  // namespace runbook::http
