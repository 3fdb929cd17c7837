#include "engine/testing/test_module.h"

#include "engine/lua/loader.h"
#include "engine/module/module.h"
#include "engine/testing/left_services.h"
#include "engine/testing/mock_server.h"
#include "engine/testing/running_tests.h"

namespace runbook {
namespace {

using testing::RunningTests;

RunningTests& tests_of(Call& call) {
  return call.host().of_session<RunningTests>();
}

int run_of(Call& call) {
  return call.options().at("run").get<int>();
}

Task<Json> start(Call& call) {
  std::vector<std::pair<std::string, std::string>> env;
  for (const auto& [name, value] : call.options().at("env").items()) {
    env.emplace_back(name, value.get<std::string>());
  }
  co_return co_await tests_of(call).start(call.host(), call.options().at("told"), std::move(env),
                                          call.cancel());
}

Task<Json> next(Call& call) {
  co_return co_await tests_of(call).next(run_of(call));
}

Task<Json> reply(Call& call) {
  co_await tests_of(call).reply(run_of(call), call.options().at("answer"));
  co_return nullptr;
}

Task<Json> kill(Call& call) {
  tests_of(call).kill(run_of(call));
  co_return nullptr;
}

Task<Json> clear(Call& call) {
  const std::filesystem::path folder = call.text("folder");
  co_await testing::end_services(call.host().loop, folder / "state");
  std::filesystem::remove_all(folder);
  co_return nullptr;
}

Task<Json> receive(Call& call) {
  co_return co_await call.host().of_session<testing::MockServer>().receive(
      call.host().loop, call.text("state"), call.cancel());
}

Task<Json> respond(Call& call) {
  co_await call.host().of_session<testing::MockServer>().respond(call.options().at("response"));
  co_return nullptr;
}

// The parts of its Lua, in the standard library.
Json source(Call& call) {
  return std::string(lua::stdlib_source("test/" + call.text("name")).value_or(""));
}

const Option kRun{.name = "run",
                  .type = Type::integer,
                  .required = Required::yes,
                  .help = "number returned by start"};

}  // namespace

Module test_module() {
  return {
      .name = "test",
      .summary = "Tests and mocks for recipes, executed by runbook test.",
      .functions = {{.name = "start",
                     .effect = Effect::read,
                     .summary = "Starts a session of a run under test.",
                     .options = {{.name = "told",
                                  .type = Type::data,
                                  .required = Required::yes,
                                  .help = "see tested_run.h"},
                                 {.name = "env",
                                  .type = Type::table,
                                  .required = Required::yes,
                                  .help = "environment variables of the session"}},
                     .returns = {"integer", "number that identifies the session"},
                     .tagged = true,
                     .takes_tagged = true,
                     .run = start},
                    {.name = "next",
                     .effect = Effect::read,
                     .summary = "Waits for the next message from the run.",
                     .options = {kRun},
                     .returns = {"table", "see tested_run.h"},
                     .tagged = true,
                     .run = next},
                    {.name = "reply",
                     .effect = Effect::read,
                     .summary = "Responds to the last message from the run.",
                     .options = {kRun,
                                 {.name = "answer",
                                  .type = Type::data,
                                  .required = Required::yes,
                                  .help = "see tested_run.h"}},
                     .returns = {"nil", "nothing"},
                     .takes_tagged = true,
                     .run = reply},
                    {.name = "kill",
                     .effect = Effect::read,
                     .summary = "Kills the session with SIGKILL.",
                     .options = {kRun},
                     .returns = {"nil", "nothing"},
                     .run = kill},
                    {.name = "clear",
                     .effect = Effect::read,
                     .summary = "Stops the services of a run under test and removes its directory.",
                     .options = {{.name = "folder",
                                  .type = Type::path,
                                  .required = Required::yes,
                                  .help = "directory of the run"}},
                     .returns = {"nil", "nothing"},
                     .run = clear},
                    {.name = "receive",
                     .effect = Effect::read,
                     .summary = "Waits for the next request to the mock server.",
                     .options = {{.name = "state",
                                  .type = Type::path,
                                  .required = Required::yes,
                                  .help = "state directory of the project that is served"}},
                     .returns = {"table", "see call_message.h"},
                     .tagged = true,
                     .run = receive},
                    {.name = "respond",
                     .effect = Effect::read,
                     .summary = "Responds to the last request to the mock server.",
                     .options = {{.name = "response",
                                  .type = Type::data,
                                  .required = Required::yes,
                                  .help = "see call_message.h"}},
                     .returns = {"nil", "nothing"},
                     .takes_tagged = true,
                     .run = respond},
                    {.name = "source",
                     .summary = "Returns the Lua source of a part of this module.",
                     .options = {{.name = "name",
                                  .type = Type::string,
                                  .required = Required::yes,
                                  .help = "file name, without .lua",
                                  .positional = true}},
                     .returns = {"string", "the source code"},
                     .compute = source}},
      .lua = lua::stdlib_source("test/test").value_or("")};
}

Module test_reference() {
  Module module = test_module();
  module.functions.clear();
  return module;
}

}  // namespace runbook
