#include "engine/store/job_certificate.h"

#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/text_file.h"
#include "engine/store/postgres/login.h"

namespace runbook {

std::string job_certificate_path(const std::string& url,
                                 const std::map<std::string, std::string>& env) {
  const std::string file = postgres::url_option(url, "sslrootcert");
  return file.empty() && env.contains("PGSSLROOTCERT") ? env.at("PGSSLROOTCERT") : file;
}

std::string job_certificate(const std::filesystem::path& root, const std::string& url,
                            const std::map<std::string, std::string>& env) {
  const std::string file = job_certificate_path(url, env);
  std::error_code absent;
  if (file.starts_with('/') || !std::filesystem::is_regular_file(root / file, absent)) {
    return {};
  }
  std::string text = read_text_file(root / file);
  if (text.find("CERTIFICATE-----") == std::string::npos ||
      text.find("PRIVATE KEY-----") != std::string::npos) {
    refuse(Code::cluster_invalid,
           "the CA file " + file + " must contain PEM certificates, and no private key",
           "keep only the certificates in it, because it becomes part of the job's definition");
  }
  if (text.size() > std::size_t{100} << 10U) {  // Linux limits a variable to 128 KiB
    refuse(Code::cluster_invalid,
           "the CA file " + file + " exceeds the 100 KiB that a job can receive",
           "keep only the CA of your database in it, for example the bundle of its region");
  }
  return text;
}

}  // namespace runbook
