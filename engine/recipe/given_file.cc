#include "engine/recipe/given_file.h"

#include <iostream>
#include <iterator>
#include <system_error>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/fs/file.h"

namespace runbook {

const std::string& GivenFile::bytes() const {
  if (!*bytes_) {
    // /dev/stdin would not do: a socket cannot be opened by its name.
    *bytes_ =
        is_input() ? std::string(std::istreambuf_iterator<char>(std::cin), {}) : read_file(path_);
  }
  return **bytes_;
}

std::string GivenFile::ending() const {
  return boost::to_lower_copy(path_.extension().string());
}

bool GivenFile::is_repeatable() const {
  const std::string& name = path_.native();
  std::error_code absent;
  return !is_input() && name != "/dev/stdin" && !name.starts_with("/dev/fd/") &&
         !name.starts_with("/proc/self/fd/") && std::filesystem::is_regular_file(path_, absent);
}

}  // namespace runbook
