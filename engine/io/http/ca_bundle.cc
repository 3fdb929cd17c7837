#include "engine/io/http/ca_bundle.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/memory_file.h"
#include "engine/io/http/http_curl.h"

namespace runbook {

CaBundle::CaBundle(std::function<void(const std::string&)> warn) : warn_(std::move(warn)) {
  std::string certificates = read_variable("CURL_CA_BUNDLE");
  certificates += read_variable("SSL_CERT_FILE");
  if (certificates.empty()) {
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
    warn_(fmt::format("ignoring {}: {}", name, error.message));
    return {};
  }
  if (content.find("CERTIFICATE-----") == std::string::npos) {
    warn_(fmt::format("ignoring {}: {} contains no PEM certificate", name, file));
    return {};
  }
  sources_.push_back(fmt::format("{}={}", name, file));
  return content + "\n";
}

void CaBundle::discard() {
  if (!std::exchange(path_, {}).empty()) {
    warn_(fmt::format("ignoring {}: a certificate is malformed", fmt::join(sources_, " and ")));
  }
}

}  // namespace runbook
