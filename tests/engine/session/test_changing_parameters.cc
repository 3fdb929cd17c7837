// Parameters that may have another value when a run is resumed, and those that may not.

#include "engine/base/secrets/secret.h"
#include "engine/session/inputs.h"
#include "tests/engine/recipe/asked_run.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

std::string with_parameter(const std::string& declaration) {
  return "local p = recipe { params = { rpc = " + declaration + R"( } }
step('first', function() return p.rpc end)
gate 'on'
step('second', function() return p.rpc end)
)";
}

RunReport resumed_with(AskedRun& run, const std::string& first, const std::string& second) {
  run.options.parameters = {first};
  CHECK(run.session().exit == 10);
  run.options.parameters.clear();
  if (!second.empty()) {
    run.options.parameters = {second};
  }
  run.typed = {{"a"}};
  return run.session();
}

}  // namespace

TEST_CASE("a parameter has another value on resume where the recipe says that it may") {
  AskedRun run(with_parameter("param.url { may_change = true }"));
  CHECK(resumed_with(run, "rpc=http://one.test/", "rpc=http://two.test/").exit == 0);
  CHECK(run.result_of("first") == "http://one.test/");
  CHECK(run.result_of("second") == "http://two.test/");
}

TEST_CASE("without one given on resume it has the first value again") {
  AskedRun run(with_parameter("param.url { may_change = true }"));
  CHECK(resumed_with(run, "rpc=http://one.test/", "").exit == 0);
  CHECK(run.result_of("second") == "http://one.test/");
}

TEST_CASE("without may_change another value is refused") {
  AskedRun run(with_parameter("param.url {}"));
  const RunReport report = resumed_with(run, "rpc=http://one.test/", "rpc=http://two.test/");
  CHECK(report.exit == 12);
  REQUIRE(report.error);
  CHECK(report.error->code == Code::parameters_changed);
}

TEST_CASE("a parameter that has another type by now is refused, whatever it was") {
  AskedRun run(with_parameter("param.url {}"));
  run.options.parameters = {"rpc=http://one.test/"};
  CHECK(run.session().exit == 10);
  run.write(with_parameter("param.list { of = 'url' }"));
  run.options.parameters = {"rpc=http://one.test/,http://two.test/"};
  CHECK(error_of(run.session()).code == Code::parameters_changed);
}

TEST_CASE("an address stays as the run recorded it, however it is given again") {
  const std::string recorded = "0x00000000000000000000000000000000deadbeef";
  Header header;
  header.parameters = {parse_parameter("to", {{"type", "address"}}),
                       parse_parameter("team", {{"type", "list"}, {"of", "address"}})};
  const Json values = {{"to", recorded}, {"team", {recorded}}};
  const RecordedParameters began{.values = values};
  Redactor redactor;
  SecretVault vault("run", redactor);
  RunOptions options;
  CHECK(resumed_inputs(header, options, began, vault).values == values);
  options.parameters = {"to=0x00000000000000000000000000000000DeaDBeef",
                        "team=0x00000000000000000000000000000000DEADBEEF"};
  CHECK(resumed_inputs(header, options, began, vault).values == values);
  options.parameters = {"to=0x00000000000000000000000000000000deadbeee"};
  CHECK_THROWS_AS(resumed_inputs(header, options, began, vault), Error);
}

TEST_CASE("JSON that has changed is not quoted, for it may hold a secret") {
  Header header;
  header.parameters = {parse_parameter("list", {{"type", "list"}, {"of", "json"}})};
  const RecordedParameters began{.values = {{"list", {"hunter22"}}}};
  Redactor redactor;
  SecretVault vault("run", redactor);
  RunOptions options;
  options.parameters = {R"(list=["hunter23"])"};
  const Error error = expect_error(Code::parameters_changed,
                                   [&] { resumed_inputs(header, options, began, vault); });
  CHECK_THAT(error.message + error.hint, !ContainsSubstring("hunter"));
}

TEST_CASE("a URL that may change takes its secrets along, and neither is in the journal") {
  AskedRun run(with_parameter("param.url { may_change = true }"));
  const RunReport report = resumed_with(run, "rpc=http://user:first-secret@one.test/",
                                        "rpc=http://user:second-secret@two.test/");
  CHECK(report.exit == 0);
  CHECK(run.journal().find("-secret") == std::string::npos);
  CHECK_THAT(run.result_of("second").get<std::string>(), ContainsSubstring("two.test"));
}

TEST_CASE("a secret is rotated where the recipe says that it may be") {
  AskedRun run(with_parameter("param.secret { may_change = true }"));
  CHECK(resumed_with(run, "rpc=first-secret", "rpc=second-secret").exit == 0);
  CHECK(run.journal().find("-secret") == std::string::npos);
  AskedRun fixed(with_parameter("param.secret {}"));
  const RunReport report = resumed_with(fixed, "rpc=first-secret", "rpc=second-secret");
  CHECK(report.exit == 12);
  REQUIRE(report.error);
  CHECK(report.error->code == Code::secret_changed);
}

TEST_CASE("a variable that has changed stops a resume, unless its parameter may change") {
  const char* const kDeclaration = "param.url { env = 'RUNBOOK_TEST_RPC' }";
  ::setenv("RUNBOOK_TEST_RPC", "http://user:first-secret@one.test/", 1);
  AskedRun run(with_parameter(kDeclaration));
  CHECK(run.session().exit == 10);
  CHECK(run.session().exit == 10);
  CHECK(run.notices.empty());
  ::setenv("RUNBOOK_TEST_RPC", "http://two.test/", 1);
  CHECK(error_of(run.session()).code == Code::parameters_changed);
  run.write(with_parameter("param.url { env = 'RUNBOOK_TEST_RPC', may_change = true }"));
  run.typed = {{"a"}};
  CHECK(run.session().exit == 0);
  CHECK(run.result_of("second") == "http://two.test/");
  ::unsetenv("RUNBOOK_TEST_RPC");
}

TEST_CASE("a default that has changed stops a resume, unless its parameter may change") {
  AskedRun run(with_parameter("param.string { default = 'eu' }"));
  CHECK(run.session().exit == 10);
  CHECK(run.session().exit == 10);
  CHECK(run.notices.empty());
  run.write(with_parameter("param.string { default = 'us' }"));
  CHECK(error_of(run.session()).code == Code::parameters_changed);
  run.write(with_parameter("param.string { default = 'us', may_change = true }"));
  run.typed = {{"a"}};
  CHECK(run.session().exit == 0);
  CHECK(run.notices ==
        std::vector<std::string>{"the parameter rpc was eu (default) and is now us (default)"});
  CHECK(run.result_of("first") == "eu");
  CHECK(run.result_of("second") == "us");
}

TEST_CASE("a default that never counted may change unsaid") {
  AskedRun run(with_parameter("param.string { default = 'eu' }"));
  run.options.parameters = {"rpc=mine"};
  CHECK(run.session().exit == 10);
  run.options.parameters.clear();
  run.write(with_parameter("param.string { default = 'us' }"));
  CHECK(run.session().exit == 10);
  CHECK(run.notices.empty());
}

TEST_CASE("finished steps have not seen what is first given to a resume, and that is said once") {
  AskedRun run(with_parameter("param.string { required = false }"));
  CHECK(run.session().exit == 10);
  run.options.parameters = {"rpc=mine"};
  CHECK(error_of(run.session()).code == Code::parameters_changed);
  run.write(with_parameter("param.string { required = false, may_change = true }"));
  CHECK(run.session().exit == 10);
  CHECK(run.notices ==
        std::vector<std::string>{
            "the parameter rpc was not set and is now mine (-p)",
            "the completed steps ran without the new parameter rpc. To run them again: runbook "
            "rewind " +
                run.run + " --to first"});
  run.options.parameters.clear();
  run.typed = {{"a"}};
  CHECK(run.session().exit == 0);
  CHECK(run.notices.size() == 2);
  CHECK(run.result_of("second") == "mine");
}

TEST_CASE("a run that keeps its own parameters keeps what it got on a resume, too") {
  Header header;
  header.parameters = {parse_parameter("region", {{"type", "string"}, {"env", "RUNBOOK_TEST_IN"}})};
  const RecordedParameters began{.values = {{"region", "eu"}}};
  Redactor redactor;
  SecretVault vault("run", redactor);
  RunOptions options;
  options.own_parameters = true;
  ::setenv("RUNBOOK_TEST_IN", "us", 1);
  const Inputs inputs = resumed_inputs(header, options, began, vault);
  ::unsetenv("RUNBOOK_TEST_IN");
  CHECK(inputs.values.at("region") == "eu");
  CHECK(inputs.late.empty());
}

TEST_CASE("a run of the first release keeps what that one read from the same file") {
  const Folder folder;
  Header header;
  header.parameters = {parse_parameter("region", {{"type", "string"}}),
                       parse_parameter("key", {{"type", "secret"}})};
  Redactor redactor;
  SecretVault vault("run", redactor);
  RunOptions options;
  options.parameter_files = {
      folder.write("prod.toml", "region = \"eu\"  # here\nkey = \"hunter22\"  # there\n")};
  const std::string key = "\"hunter22\"  # there";
  const RecordedParameters began{
      .values = {{"region", "\"eu\"  # here"}, {"key", vault.placeholder("key")}},
      .fingerprints = {{"key", vault.fingerprint(key)}}};
  CHECK(resumed_inputs(header, options, began, vault).values["region"] == "\"eu\"  # here");
  CHECK(vault.value("key") == key);
}

}  // namespace runbook
