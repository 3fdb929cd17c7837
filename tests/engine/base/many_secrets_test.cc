// A run with many secrets: all are found, and each costs about the same.

#include <fmt/core.h>

#include <ctime>
#include <fstream>

#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/secret_file.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;

namespace {

std::string numbered_token(int number) {
  return to_hex(sha256(std::to_string(number))).substr(0, 12);
}

/// Adds secrets of one name and conceals a result after each, as the steps of a run do.
std::clock_t cpu_time_to_keep(int count) {
  const std::clock_t start = std::clock();
  Redactor redactor;
  SecretVault vault("run", redactor);
  int concealed = 0;
  for (int number = 0; number < count; ++number) {
    const std::string name = vault.add_made("token", numbered_token(number));
    concealed += vault.conceal(numbered_token(number)) == vault.placeholder(name) ? 1 : 0;
  }
  CHECK(concealed == count);
  return std::clock() - start;
}

/// Returns how many bytes this process has written so far.
std::size_t bytes_written_by_process() {
  std::ifstream counters("/proc/self/io");
  std::string name;
  std::size_t count = 0;
  while (counters >> name >> count && name != "wchar:") {
  }
  return count;
}

}  // namespace

TEST_CASE("The CPU time for kept secrets grows about linearly", "[secret]") {
  const std::clock_t few = cpu_time_to_keep(15);
  const std::clock_t many = cpu_time_to_keep(240);
  CHECK(many < 80 * few);  // 16 times as many: quadratic growth would take 256 times as long
}

TEST_CASE("Secrets that were added between searches are all masked", "[secret]") {
  Redactor redactor;
  SecretVault vault("run", redactor);
  std::string text;
  std::string masked;
  for (int number = 0; number < 21; ++number) {
    const std::string name = vault.add_made("token", numbered_token(number));
    text += fmt::format("{} {}\n", numbered_token(number), to_base64(numbered_token(number)));
    masked += fmt::format("[secret {0}] [secret {0}]\n", name);
    REQUIRE(redactor.redact(text) == masked);
  }
  CHECK(vault.add_made("token", numbered_token(2)) == "token (3)");
  Redactor::Stream stream(redactor);
  std::string streamed;
  for (const char byte : text) {
    streamed += stream.write(std::string(1, byte));
  }
  CHECK(streamed + stream.finish() == masked);
  const std::string filler(std::size_t{2} << 20, '.');  // enough for the searches to be merged
  CHECK((redactor.redact(filler + text) == filler + masked));
}

TEST_CASE("The secret file is not rewritten for each secret, and ends as one document",
          "[secret]") {
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "secrets.json").string();
  std::map<std::string, std::string> all;
  const std::size_t before = bytes_written_by_process();
  {
    SecretFile file(path);
    for (int number = 0; number < 100; ++number) {
      const std::string name = std::to_string(number);
      file.set(name, all[name] = std::string(1000, '\xff') + name);
      file.save();
    }
    CHECK(read_secret_file(path) == all);
    CHECK(std::filesystem::status(path + ".log").permissions() == std::filesystem::perms(0600));
  }
  CHECK(bytes_written_by_process() - before < 3 * std::filesystem::file_size(path));
  CHECK_FALSE(std::filesystem::exists(path + ".log"));
  CHECK(parse_json(read_file(path), path).at("secrets").size() == all.size());
}

TEST_CASE("A secret log that a crash has left is read up to its torn line", "[secret]") {
  using Values = std::map<std::string, std::string>;
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "secrets.json").string();
  write_file_atomically(path, R"({"secrets":{"a":"MQ=="},"v":1})");
  write_file_atomically(path + ".log",
                        "{\"b\":\"Mg==\"}\n{\"c\":\"M" + std::string(GENERATE("", "\n")));
  CHECK(read_secret_file(path) == Values{{"a", "1"}, {"b", "2"}});
  SecretFile file(path);
  file.set("d", "4");
  file.save();
  CHECK(read_secret_file(path) == Values{{"a", "1"}, {"b", "2"}, {"d", "4"}});
  write_file_atomically(path + ".log", "{\"b\":\n{\"c\":\"Mw==\"}\n");
  expect_error(Code::json_invalid, [&] { read_secret_file(path); });
}
