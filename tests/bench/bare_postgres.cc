#include "tests/bench/bare_postgres.h"

#include <dlfcn.h>

#include <memory>
#include <stdexcept>
#include <string>

#include <libpq-fe.h>

#include "engine/base/error.h"
#include "tests/bench/measure.h"

namespace runbook::bench {
namespace {

// The library is not linked, because its memory would count in the `memory` benchmark.
template <typename Function>
Function* libpq_function(const char* name) {
  static void* const library = ::dlopen("libpq.so.5", RTLD_NOW);
  RB_CHECK(library != nullptr);
  void* function = ::dlsym(library, name);
  RB_CHECK(function != nullptr);
  return reinterpret_cast<Function*>(function);
}

}  // namespace

double seconds_of_bare_commits(const std::string& url, int commits, Insert insert) {
  const auto status = libpq_function<decltype(PQresultStatus)>("PQresultStatus");
  const auto clear = libpq_function<decltype(PQclear)>("PQclear");
  const auto execute = libpq_function<decltype(PQexecParams)>("PQexecParams");
  const auto execute_prepared = libpq_function<decltype(PQexecPrepared)>("PQexecPrepared");
  const std::unique_ptr<PGconn, decltype(&PQfinish)> connection(
      libpq_function<decltype(PQconnectdb)>("PQconnectdb")(url.c_str()),
      libpq_function<decltype(PQfinish)>("PQfinish"));
  const auto require = [&](PGresult* result) {
    const bool is_done = status(result) == PGRES_COMMAND_OK;
    clear(result);
    if (!is_done) {
      throw std::runtime_error(
          libpq_function<decltype(PQerrorMessage)>("PQerrorMessage")(connection.get()));
    }
  };
  require(libpq_function<decltype(PQexec)>("PQexec")(
      connection.get(),
      "SET client_min_messages = warning;"
      "CREATE TABLE IF NOT EXISTS bare (id bigserial PRIMARY KEY, payload text NOT NULL);"
      "PREPARE one_row AS INSERT INTO bare (payload) VALUES ($1)"));
  const std::string payload(80, 'x');
  const char* value = payload.c_str();
  return seconds_of([&] {
    for (int commit = 0; commit < commits; ++commit) {
      if (insert == Insert::prepared) {
        require(execute_prepared(connection.get(), "one_row", 1, &value, nullptr, nullptr, 0));
      } else {
        require(execute(connection.get(), "INSERT INTO bare (payload) VALUES ($1)", 1, nullptr,
                        &value, nullptr, nullptr, 0));
      }
    }
  });
}

}  // namespace runbook::bench
