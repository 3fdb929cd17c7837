#include "engine/io/http/ca_bundle.h"

#include <fmt/format.h>
#include <openssl/pem.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/memory_file.h"
#include "engine/io/http/http_curl.h"

namespace runbook {
namespace {

bool is_valid_pem(const std::string& text) {
  BIO* input = BIO_new_mem_buf(text.data(), static_cast<int>(text.size()));
  std::string no_password;  // OpenSSL would otherwise prompt for that of an encrypted key
  auto* entries = PEM_X509_INFO_read_bio(input, nullptr, nullptr, no_password.data());
  const bool is_valid = entries != nullptr;
  sk_X509_INFO_pop_free(entries, X509_INFO_free);
  BIO_free(input);
  return is_valid;
}

}  // namespace

CaBundle::CaBundle() {
  read_variable("CURL_CA_BUNDLE");
  read_variable("SSL_CERT_FILE");
  join_sources();
}

void CaBundle::join_sources() {
  path_.clear();
  if (sources_.empty()) {
    return;
  }
  std::string certificates;
  for (const Source& source : sources_) {
    certificates += source.certificates + "\n";
  }
  const char* system_bundle = curl_api().version_info(CURLVERSION_NOW)->cainfo;
  if (system_bundle != nullptr && ::access(system_bundle, R_OK) == 0) {
    certificates += read_file(system_bundle);
  }
  path_ = descriptor_path(files_.emplace_back(memory_file(certificates)));
}

void CaBundle::read_variable(const char* name) {
  const char* file = std::getenv(name);
  if (file == nullptr || *file == '\0') {
    return;
  }
  std::string content;
  try {
    content = read_file(file);
  } catch (const Error& error) {
    ignored_ += fmt::format("; {} was ignored: {}", name, error.message);
    return;
  }
  if (content.find("CERTIFICATE-----") == std::string::npos) {
    ignored_ += fmt::format("; {} was ignored: {} contains no PEM certificate", name, file);
    return;
  }
  sources_.push_back({fmt::format("{}={}", name, file), std::move(content)});
}

void CaBundle::discard_malformed(const std::string& rejected) {
  if (rejected != path_) {  // a concurrent request has reported it
    return;
  }
  // libcurl's TLS library may reject more than ours. Then no file is known to be usable.
  const bool is_cause_unknown = std::ranges::all_of(sources_, is_valid_pem, &Source::certificates);
  for (Source& source : std::exchange(sources_, {})) {
    if (is_cause_unknown || !is_valid_pem(source.certificates)) {
      ignored_ += fmt::format("; {} was ignored: a certificate is malformed", source.name);
    } else {
      sources_.push_back(std::move(source));
    }
  }
  join_sources();
}

}  // namespace runbook
