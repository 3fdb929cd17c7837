// The examples of `runbook explain` run when they are pasted into a file.

#include <set>

#include "engine/base/json.h"
#include "engine/cli/reference/language.h"
#include "engine/module/module.h"
#include "modules/modules.h"
#include "tests/support/catch.h"
#include "tests/support/http_server.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;
namespace fs = std::filesystem;

namespace {

Json answer_to(const Json& asked) {
  return {{"jsonrpc", "2.0"}, {"id", asked.at("id")}, {"result", "0x1"}};
}

/// What the servers of the examples say: a node, and one that keeps tickets and keys.
Reply answer(const SeenRequest& request) {
  if (request.method == "HEAD" || request.method == "DELETE") {
    return reply(request.method == "HEAD" ? 200 : 204, "");
  }
  Json said = {{"id", 7}, {"result", {{"sync_info", {{"latest_block_height", "12"}}}}}};
  if (request.body.find("\"jsonrpc\"") != std::string::npos) {
    const Json asked = parse_json(request.body, "");
    said = asked.is_array() ? Json::array() : answer_to(asked);
    for (const Json& one : asked.is_array() ? asked : Json::array()) {
      said.push_back(answer_to(one));
    }
  }
  return reply(request.target == "/tickets" ? 201 : 200, said.dump(),
               {{"Content-Type", "application/json"}});
}

/// A project with the files that the examples read; all programs that they run say "1f0c2aa".
class Place {
 public:
  Place() {
    for (const char* program :
         {"bin/git", "bin/rsync", "bin/mail", "bin/ssh", "bin/systemctl", "bin/useradd",
          "bin/userdel", "bin/id", "bin/make", "bin/kubectl", "knock.sh", "configure.sh", "make.sh",
          "migrate.sh", "switch.sh", "check.sh"}) {
      fs::permissions(folder_.write(program, "#!/bin/sh\necho 1f0c2aa\n"), fs::perms::owner_all);
    }
    folder_.write("recipes/db/backup.lua",
                  "local p = recipe { params = { database = param.string {} } }\n"
                  "output { file = p.database .. '.sql' }\n");
    folder_.write("hosts.yaml", "web1: { ip: 10.0.0.1 }\n");
    folder_.write("nodes.csv", "name,password\nada,hunter2hunter2\n");
    folder_.write("app/.env", "DB_USER=ada\nDB_PASSWORD=hunter2hunter2\n");
    folder_.write("logins.txt", "ada hunter2hunter2\n");
    folder_.write("web.yaml.mustache", "replicas: {{replicas}}\n");
    for (const char* file : {"report.html", "templates/job.toml", "VERSION", "motto.txt",
                             "app.conf", "app.sock", "keys/a", "deploy/a.yaml", "cache/a"}) {
      folder_.write(file, "text\n");
    }
  }

  Ran run(std::string example) {
    for (std::size_t at = example.find("http"); at != std::string::npos;
         at = example.find("http", at + 1)) {
      const std::size_t host = example.find("://", at);
      if (host == at + 4 || host == at + 5) {
        example.replace(at, example.find_first_of("/'\"", host + 3) - at, server_.url(""));
      }
    }
    replace(example, "'15m'", "'1ms'");
    replace(example, "/run/app.sock", "app.sock");
    folder_.write("pasted.lua", example);
    return run_runbook({"run", "pasted.lua", "--no-input"}, folder_.path(),
                       {{"PATH", (folder_.path() / "bin").string() + ":" + std::getenv("PATH")},
                        {"API_TOKEN", "hunter2hunter2"}});
  }

 private:
  static void replace(std::string& text, std::string_view what, const std::string& with) {
    if (const std::size_t at = text.find(what); at != std::string::npos) {
      text.replace(at, what.size(), with);
    }
  }
  Folder folder_;
  HttpServer server_{answer};
};

std::string example_of(std::string_view word) {
  constexpr std::string_view kTitle = "\nExample\n";
  const std::string page = language_page(word).value_or("");
  const std::size_t at = page.find(kTitle);
  return at == std::string::npos ? "" : page.substr(at + kTitle.size());
}

/// The examples of `service` but that of start are about a service that the run has started.
const std::string kServiceRuns =
    "local service = require 'service'\n"
    "step('start', function()\n"
    "  service.start { 'sh', '-c', 'echo listening; exec sleep 4', name = 'node',\n"
    "    ready = { log = 'listening' } }\n"
    "end)\n"
    "finally(function() service.stop 'node' end)\n";

}  // namespace

TEST_CASE("The example of each word of the language runs when it is pasted", "[cli][explain]") {
  const std::set<std::string> ask_people = {"gate", "ask", "manual"};
  for (const LanguageWord& word : language_words()) {
    const std::string example = example_of(word.name);
    const Ran ran = Place().run(example);
    INFO(word.name << "\n" << example << ran.err);
    CHECK(!example.empty());
    CHECK(ran.exit == (ask_people.contains(word.name) ? 10 : 0));
  }
}

TEST_CASE("The example of on_fail runs where the recipe fails outside its steps",
          "[cli][explain]") {
  const Ran ran = Place().run(example_of("on_fail") + "fail 'the disk is full'\n");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("ok          on_fail") && !ContainsSubstring("RB0301"));
}

// Those of other families need a tool, a chain or a cluster.
TEST_CASE("The examples of functions require what they use, and run", "[cli][explain]") {
  const std::set<std::string_view> run_here = {"fs",      "http",    "json",  "jsonrpc",
                                               "process", "service", "state", "template",
                                               "time",    "toml",    "yaml"};
  for (const Module& module : all_modules()) {
    for (const Function& function : module.functions) {
      const std::string example(function.example);
      INFO(module.name << "." << function.name << "\n" << example);
      const std::string name(module.name);
      CHECK_THAT(example, ContainsSubstring("require \"" + name + "\"") ||
                              ContainsSubstring("require '" + name + "'"));
      if (run_here.contains(module.name)) {
        const bool needs_service = module.name == "service" && function.name != "start";
        const Ran ran = Place().run((needs_service ? kServiceRuns : "") + example);
        INFO(ran.err);
        CHECK(ran.exit == 0);
      }
    }
  }
}
