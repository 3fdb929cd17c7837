#include "engine/store/postgres/libpq.h"

#include <dlfcn.h>

#include <string>

#include "engine/base/error.h"

namespace runbook::postgres {
namespace {

[[noreturn]] void reject_library() {
  const char* reason = dlerror();
  refuse(
      Code::store_unreachable,
      std::string("a PostgreSQL store needs libpq: ") + (reason != nullptr ? reason : "not found"),
      "install it; on Debian and Ubuntu: sudo apt install libpq5");
}

template <typename Function>
void find_function(void* library, const char* name, Function& function) {
  function = reinterpret_cast<Function>(dlsym(library, name));
  if (function == nullptr) {
    reject_library();
  }
}

Libpq open_libpq() {
  // Local, so that its OpenSSL is not bound to the one inside this program.
  void* library = dlopen("libpq.so.5", RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) {
    reject_library();
  }
  Libpq functions;
#define RB_LIBPQ_FIND(name) find_function(library, #name, functions.name);
  RB_LIBPQ_FUNCTIONS(RB_LIBPQ_FIND)
#undef RB_LIBPQ_FIND
  return functions;
}

}  // namespace

const Libpq& libpq() {
  static const Libpq functions = open_libpq();
  return functions;
}

}  // namespace runbook::postgres
