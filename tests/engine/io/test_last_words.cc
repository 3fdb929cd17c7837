#include <unistd.h>

#include <filesystem>

#include "engine/base/fs/file.h"
#include "engine/io/process/child_streams.h"
#include "engine/io/process/last_words.h"
#include "tests/support/catch.h"
#include "tests/support/temporary_folder.h"

using namespace runbook;

namespace {

// 0x and 64 digits, as a text in hex: 132 digits, of which xxd -p writes 60 on a line.
const std::string kPrivateKey =
    "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";
const std::string kFirstLine = "307861633039373462656333396131376533366261346136623464323338\n";
const std::string kRest =
    "666639343462616362343738636265643565666361653738346437626634\n663266663830\n";

/// The log of a command that prints `said` after the death of its engine, without the times.
std::string logged(const std::string& said) {
  const TemporaryFolder folder;
  const std::filesystem::path log = folder.path() / "logs" / "step.log";
  LastWords words;
  words.mask("key", kPrivateKey);
  Pipe pipe = make_pipe("a command");
  words.take(std::move(pipe.read_end), Stream::out, log);
  REQUIRE(write(pipe.write_end.get(), said.data(), said.size()) ==
          static_cast<ssize_t>(said.size()));
  pipe.write_end.reset();
  words.read_to_end();
  std::string text;
  const std::string written = read_file(log);
  for (std::string_view rest = written; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n') + 1);
    text += line.substr(line.find(' ') + 1);
    rest.remove_prefix(line.size());
  }
  return text;
}

}  // namespace

TEST_CASE("Last words have no secret that goes on from line to line", "[last_words]") {
  CHECK(logged("hex:\n" + kFirstLine + kRest + "saved\n") ==
        "out hex:\nout [secret key]\nout saved\n");
  CHECK(logged("saved\nall\n") == "out saved\nout all\n");
}

TEST_CASE("Last words that begin within a secret hide its other half", "[last_words]") {
  CHECK(logged(kRest + "saved\n") == "out [secret key]\nout saved\n");
  CHECK(logged(kPrivateKey.substr(40) + " saved\n") == "out [secret key] saved\n");
  CHECK(logged(kPrivateKey.substr(62)) == "out [secret key]\n");
}
