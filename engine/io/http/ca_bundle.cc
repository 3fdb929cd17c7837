#include "engine/io/http/ca_bundle.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>

#include "engine/base/error.h"
#include "engine/base/fs/memory_file.h"
#include "engine/io/http/http_curl.h"

namespace runbook {

CaBundle::CaBundle() {
  std::string certificates = read_variable("CURL_CA_BUNDLE");
  certificates += read_variable("SSL_CERT_FILE");
  if (sources_.empty()) {
    return;
  }
  const char* system_bundle = curl_api().version_info(CURLVERSION_NOW)->cainfo;
  if (system_bundle != nullptr && ::access(system_bundle, R_OK) == 0) {
    certificates += read_file(system_bundle);
  }
  file_ = memory_file(certificates);
  path_ = descriptor_path(file_);
}

std::string CaBundle::read_variable(const char* name) {
  const char* file = std::getenv(name);
  if (file == nullptr || *file == '\0') {
    return {};
  }
  std::string content;
  try {
    content = read_file(file);
  } catch (const Error& error) {
    ignored_ += fmt::format("; {} was ignored: {}", name, error.message);
    return {};
  }
  if (content.find("CERTIFICATE-----") == std::string::npos) {
    ignored_ += fmt::format("; {} was ignored: {} contains no PEM certificate", name, file);
    return {};
  }
  sources_.push_back(fmt::format("{}={}", name, file));
  return content + "\n";
}

}  // namespace runbook
