#pragma once
// Includes the environment API of Boost.Process v2. Boost 1.81 to 1.83 use the first two headers
// without including them.

// clang-format off
#include <boost/optional.hpp>
#include <boost/type_traits.hpp>
#include <boost/process/v2/environment.hpp>
// clang-format on

namespace runbook {

namespace bp = boost::process::v2;

}  // namespace runbook
