#include "tests/engine/store/test_database.h"

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <vector>

#include "engine/base/id.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/postgres_store.h"
#include "engine/store/postgres/values.h"
#include "engine/store/shared_store.h"
#include "engine/store/store.h"

namespace runbook {
namespace {

constexpr const char* kMemberVariable = "RUNBOOK_TEST_POSTGRES";

std::string url_from(const char* variable) {
  const char* url = std::getenv(variable);
  if (url == nullptr) {
    throw std::runtime_error(std::string(variable) +
                             " is not set; run this test with: sh tests/real/run.sh postgres");
  }
  return url;
}

postgres::Connection& owner_connection() {
  static postgres::Connection connection(
      SharedStoreSettings{.url = url_from("RUNBOOK_TEST_POSTGRES_OWNER")});
  return connection;
}

std::shared_ptr<postgres::Connection> idle_connection() {
  static std::vector<std::shared_ptr<postgres::Connection>> pool;
  for (const std::shared_ptr<postgres::Connection>& connection : pool) {
    if (connection.use_count() == 1) {
      return connection;
    }
  }
  return pool.emplace_back(
      std::make_shared<postgres::Connection>(SharedStoreSettings{.url = TestDatabase::url()}));
}

const std::vector<std::string>& data_tables() {
  static const std::vector<std::string> names = [] {
    postgres::Result tables = owner_connection().query(
        "SELECT array_agg('runbook.' || tablename) FROM pg_tables"
        " WHERE schemaname = 'runbook' AND tablename <> 'version'");
    tables.next();
    return tables.texts(0);
  }();
  return names;
}

// A function's statements are planned once, not for each of thousands of tests.
void create_clearing_function() {
  std::string body;
  for (const std::string& table : data_tables()) {
    body += "DELETE FROM " + table + ";";
  }
  TestDatabase::execute(
      "CREATE OR REPLACE FUNCTION public.clear_runbook() RETURNS void LANGUAGE plpgsql AS 'BEGIN " +
      body + " END'");
}

}  // namespace

bool TestDatabase::is_available() {
  return std::getenv(kMemberVariable) != nullptr;
}

std::string TestDatabase::url() {
  return url_from(kMemberVariable);
}

TestDatabase::TestDatabase() : settings{.url = url(), .project = "test-" + new_uuid()} {
  static std::once_flag created;
  std::call_once(created, create_clearing_function);
  execute("SELECT public.clear_runbook()");
}

std::unique_ptr<Store> TestDatabase::open(const std::filesystem::path& state_folder) const {
  return open_shared_store(settings, state_folder, OpenMode::create);
}

std::unique_ptr<Store> TestDatabase::open_pooled(const std::filesystem::path& state_folder) const {
  return postgres::open_store_on(idle_connection(), settings, state_folder, OpenMode::create);
}

void TestDatabase::execute(const std::string& sql) {
  owner_connection().execute_script(sql);
}

std::string TestDatabase::value(const std::string& query) {
  postgres::Result result = owner_connection().query(("SELECT (" + query + ")::text").c_str());
  result.next();
  return result.text(0);
}

std::string TestDatabase::contents() {
  execute("SET bytea_output = 'escape'");
  std::string text;
  for (const std::string& table : data_tables()) {
    text += table + ": ";
    text += value("SELECT string_agg(t::text, ' ' ORDER BY t::text) FROM " + table + " t") + "\n";
  }
  return text;
}

void TestDatabase::expire_leases() {
  execute("UPDATE runbook.run_lease SET expires = clock_timestamp(), stop_by = clock_timestamp()");
}

}  // namespace runbook
