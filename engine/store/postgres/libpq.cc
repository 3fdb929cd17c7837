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
      "install it; on Debian and Ubuntu: sudo apt install libpq5; on RHEL and Fedora: sudo dnf "
      "install libpq",
      Json{{"cause", "library"}});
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
  find_function(library, "PQconnectdbParams", functions.PQconnectdbParams);
  find_function(library, "PQconninfoParse", functions.PQconninfoParse);
  find_function(library, "PQconninfoFree", functions.PQconninfoFree);
  find_function(library, "PQstatus", functions.PQstatus);
  find_function(library, "PQerrorMessage", functions.PQerrorMessage);
  find_function(library, "PQfinish", functions.PQfinish);
  find_function(library, "PQsocket", functions.PQsocket);
  find_function(library, "PQhost", functions.PQhost);
  find_function(library, "PQlibVersion", functions.PQlibVersion);
  find_function(library, "PQsslInUse", functions.PQsslInUse);
  find_function(library, "PQsetnonblocking", functions.PQsetnonblocking);
  find_function(library, "PQsetNoticeProcessor", functions.PQsetNoticeProcessor);
  find_function(library, "PQsendQuery", functions.PQsendQuery);
  find_function(library, "PQsendQueryParams", functions.PQsendQueryParams);
  find_function(library, "PQbackendPID", functions.PQbackendPID);
  find_function(library, "PQsendPrepare", functions.PQsendPrepare);
  find_function(library, "PQsendQueryPrepared", functions.PQsendQueryPrepared);
  find_function(library, "PQflush", functions.PQflush);
  find_function(library, "PQconsumeInput", functions.PQconsumeInput);
  find_function(library, "PQisBusy", functions.PQisBusy);
  find_function(library, "PQgetResult", functions.PQgetResult);
  find_function(library, "PQresultStatus", functions.PQresultStatus);
  find_function(library, "PQresultErrorField", functions.PQresultErrorField);
  find_function(library, "PQresultErrorMessage", functions.PQresultErrorMessage);
  find_function(library, "PQclear", functions.PQclear);
  find_function(library, "PQntuples", functions.PQntuples);
  find_function(library, "PQgetisnull", functions.PQgetisnull);
  find_function(library, "PQgetvalue", functions.PQgetvalue);
  find_function(library, "PQgetlength", functions.PQgetlength);
  return functions;
}

}  // namespace

const Libpq& libpq() {
  static const Libpq functions = open_libpq();
  return functions;
}

}  // namespace runbook::postgres
