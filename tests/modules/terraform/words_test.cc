// What terraform says, shows and reads, as functions.
#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "modules/hcl.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/doubt.h"
#include "modules/terraform/lock.h"
#include "modules/terraform/plan_changes.h"
#include "modules/terraform/plan_variables.h"
#include "modules/terraform/progress.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::terraform;

namespace {

std::string recorded(const std::string& name) {
  return read_file(std::filesystem::path(__FILE__).parent_path() / "recorded" / name);
}

Error error_of(const std::string& name) {
  return diagnose({"terraform plan", "", tool::plain_output(recorded(name + ".err")), 1});
}

Json plan_called(const std::string& name) {
  return Json::parse(recorded(name + ".out"));
}

}  // namespace

TEST_CASE("An error behind warnings is said without them", "[terraform]") {
  const Error error = diagnose({"terraform state pull", "",
                                "Warning: Unable to open CLI configuration file\n\nIt does not "
                                "exist.\n\nError refreshing state: HTTP remote state endpoint "
                                "requires auth\n",
                                1});
  CHECK(error.code == Code::terraform_login);
  CHECK_THAT(error.message, !ContainsSubstring("Warning"));
}

TEST_CASE("Each thing that terraform says is an error of its own, which names the cause",
          "[terraform]") {
  struct Case {
    const char* recorded;
    Code code;
    const char* words;
  };
  const Case said = GENERATE(
      Case{"no-value", Code::terraform_config,
           "more.tf:1: No value for required variable: The root"},
      Case{"no-variable", Code::terraform_config, "more.tf:1: Reference to undeclared input"},
      Case{"no-brace", Code::terraform_config, "more.tf:1: Unclosed configuration block"},
      Case{"no-files", Code::terraform_config, "the directory has no .tf files"},
      Case{"no-provider", Code::terraform_provider, "hashicorp/local"},
      Case{"no-workspaces", Code::terraform_workspace, "does not support named workspaces"},
      Case{"no-login", Code::terraform_login, "rejected the credentials"},
      Case{"no-login-state", Code::terraform_login, "requires auth"},
      Case{"no-answer", Code::tool_failed, "did not respond"},
      Case{"other-backend", Code::terraform_backend,
           "has changed since this directory was initialised"},
      Case{"other-backend-plan", Code::terraform_backend,
           "has changed since this directory was initialised"},
      Case{"stale", Code::terraform_stale, "has changed since the plan"},
      Case{"unsaved", Code::terraform_state_unsaved, "could not be saved"},
      Case{"unlock-fails", Code::terraform_state_unsaved, "could not be saved"},
      Case{"apply-fails", Code::tool_failed,
           "terraform_data.db: local-exec provisioner error: Error running command 'test -e"},
      Case{"locked", Code::terraform_locked, "is locked by "},
      Case{"locked-in-frame", Code::terraform_locked, " UTC (apply)"},
      Case{"locked-by-nobody", Code::terraform_locked, "1f0c8e2a-0000-4000-8000-000000000000"});
  const Error error = error_of(said.recorded);
  INFO(said.recorded << ": " << error.message);
  CHECK(error.code == said.code);
  CHECK_THAT(error.message, ContainsSubstring(said.words));
  CHECK(error.effect == EffectDone::none);
}

TEST_CASE("A login that is refused names the command that renews it", "[terraform]") {
  CHECK_THAT(error_of("no-login").hint, ContainsSubstring("TF_HTTP_PASSWORD"));
  const Error expired =
      diagnose({"terraform plan", "",
                "Error: configuring Terraform AWS Provider: validating provider credentials: "
                "api error ExpiredToken: The security token included in the request is expired\n",
                1});
  CHECK(expired.code == Code::terraform_login);
  CHECK_THAT(expired.hint, ContainsSubstring("aws sso login"));
}

TEST_CASE("What another has to mend is told from what is wrong here", "[terraform]") {
  CHECK(error_of("no-provider").code == Code::terraform_provider);
  CHECK(error_of("no-login").code == Code::terraform_login);
  CHECK(error_of("other-backend").code == Code::terraform_backend);
}

TEST_CASE("A lock names who has it, unless the backend names only whoever asks", "[terraform]") {
  const auto lock = lock_in(recorded("locked.err"));
  REQUIRE(lock);
  CHECK(lock->who.find('@') != std::string::npos);
  CHECK(lock->action == "apply");
  CHECK(lock->created.size() == 19);
  const auto unsaid = lock_in(recorded("locked-by-nobody.err"));
  REQUIRE(unsaid);
  CHECK(unsaid->id == "1f0c8e2a-0000-4000-8000-000000000000");
  CHECK(unsaid->who.empty());
  CHECK_FALSE(lock_in(recorded("no-login.err")));
}

TEST_CASE("A plan is told by what it changes and loses", "[terraform]") {
  const Json first = summary_of(plan_called("show-first"));
  CHECK(first.at("add") == 2);
  CHECK(first.at("lost").empty());
  const Json rest = summary_of(plan_called("show-rest"));
  CHECK(rest.at("changes") ==
        Json::array(
            {{{"address", "terraform_data.db"}, {"action", "replace"}, {"reason", "tainted"}}}));
  CHECK(rest.at("lost") == Json::array({"terraform_data.db"}));
  CHECK((rest.at("add") == 1 && rest.at("destroy") == 1 && rest.at("change") == 0));
}

TEST_CASE("What a failed apply has left was approved with the plan, and nothing else",
          "[terraform]") {
  const Json first = plan_called("show-first");
  CHECK(unapproved(first, plan_called("show-rest")).empty());
  CHECK(unapproved(first, plan_called("show-more")) ==
        std::vector<std::string>{"terraform_data.db", "terraform_data.web[1]"});
  Json edited = plan_called("show-rest");
  Json& resources = edited["configuration"]["root_module"]["resources"];
  for (Json& resource : resources) {
    resource["provisioners"] = nullptr;  // it does another thing, and no value shows that
  }
  CHECK(unapproved(first, edited) == std::vector<std::string>{"terraform_data.db"});
}

TEST_CASE("Addresses are named with a star, and their brackets mean themselves", "[terraform]") {
  CHECK(is_named({"aws_instance.worker*"}, "aws_instance.worker[3]"));
  CHECK(is_named({"module.net[\"a\"].*"}, "module.net[\"a\"].aws_subnet.main"));
  CHECK_FALSE(is_named({"aws_instance.worker[12]"}, "aws_instance.worker1"));
  CHECK_FALSE(is_named({}, "aws_instance.worker"));
}

TEST_CASE("Variables are written so that terraform reads the same value", "[terraform]") {
  CHECK(as_hcl({{"size", 2}, {"on", true}, {"none", nullptr}}) ==
        "none = null\non = true\nsize = 2\n");
  CHECK(as_hcl({{"text", "a ${b} %{c} $d \"e\" \\ \b\n"}}) ==
        R"(text = "a $${b} %%{c} $d \"e\" \\ \u0008\n")"
        "\n");
  CHECK(as_hcl({{"tags", {{"a", {1, "x"}}}}}) == "tags = {\"a\":[1,\"x\"]}\n");
}

TEST_CASE("An apply says how far it is, and keeps a state that it prints out of the log",
          "[terraform]") {
  Progress progress({{{"address", "aws_db.a"}, {"action", "replace"}},
                     {{"address", "aws_db.b"}, {"action", "delete"}}});
  CHECK(progress.hear("aws_db.a: Destroying... [id=1]"));
  CHECK(progress.text() == "1 of 2: destroying aws_db.a");
  progress.hear("aws_db.a: Destruction complete after 1s");
  CHECK(progress.done() == 0);
  progress.hear("aws_db.a: Creating...");
  progress.hear("aws_db.a: Still creating... [10s elapsed]");
  CHECK(progress.made() == std::map<std::string, std::string>{{"aws_db.a", ""}});
  progress.hear("aws_db.a: Creation complete after 12s [id=db-2]");
  CHECK(progress.made() == std::map<std::string, std::string>{{"aws_db.a", "db-2"}});
  CHECK(progress.done() == 1);
  CHECK_FALSE(progress.hear("{"));
  CHECK_FALSE(progress.hear("  \"version\": 4"));
  CHECK_FALSE(progress.hear("}"));
  CHECK(progress.hear("Outputs:"));
  CHECK(progress.printed_state() == "{\n  \"version\": 4\n}\n");
}

TEST_CASE("Ephemeral variables are those declared so, and those that a plan lacks", "[terraform]") {
  const Json declared{{"size", {{"default", "1"}}},
                      {"region", Json::object()},
                      {"token", Json::object()},
                      {"login", {{"default", "none"}}}};
  const Json kept{
      {"size", {{"value", "1"}}}, {"region", {{"value", "eu"}}}, {"login", {{"value", "none"}}}};
  const Json plan{{"variables", kept},
                  {"configuration", {{"root_module", {{"variables", declared}}}}}};
  CHECK(ephemeral_in(plan, {"login"}) == std::vector<std::string>{"login", "token"});
}

TEST_CASE("What a killed terraform was making is in doubt until the state has it", "[terraform]") {
  const Json changes{{{"address", "aws_eip.a[\"x\"]"}, {"action", "create"}},
                     {{"address", "module.net.aws_db.b"}, {"action", "replace"}},
                     {{"address", "aws_eip.c"}, {"action", "update"}}};
  const auto state_with = [](const std::string& id, const std::string& status, const char* db) {
    const Json eip{
        {"mode", "managed"},
        {"type", "aws_eip"},
        {"name", "a"},
        {"instances", {{{"index_key", "x"}, {"status", status}, {"attributes", {{"id", id}}}}}}};
    const Json base{{"mode", "managed"},
                    {"module", "module.net"},
                    {"type", "aws_db"},
                    {"name", "b"},
                    {"instances", {{{"attributes", {{"id", db}}}}}}};
    return Json{{"resources", id.empty() ? Json::array({base}) : Json::array({eip, base})}};
  };
  const auto doubt = [&](const Json& state, const Json& intent) {
    return in_doubt(changes, ids_in(state, changes), intent);
  };
  const std::vector<std::string> both{"aws_eip.a[\"x\"]", "module.net.aws_db.b"};
  const Json nobody_saw = Json::object(), before = state_with("", "", "db-1");
  CHECK(doubt(before, nobody_saw) == both);
  CHECK(doubt(state_with("e-1", "", "db-1"), nobody_saw) == std::vector<std::string>{both[1]});
  const Json seen{{"made", {{both[0], ""}}}};
  CHECK(doubt(before, seen) == std::vector<std::string>{both[0]});
  CHECK_THAT(doubt(state_with("e-1", "", "db-1"), seen).at(0),
             ContainsSubstring("possibly incomplete"));
  CHECK(doubt(state_with("e-1", "tainted", "db-1"), seen).empty());
  CHECK(doubt(before, {{"made", {{both[1], "db-2"}}}}) ==
        std::vector<std::string>{both[1] + " (its id is db-2)"});
  CHECK(doubt(state_with("", "", "db-2"), {{"made", {{both[1], "db-2"}}}}).empty());
  const Json asked{{"asked", ids_in(before, changes)}};  // since then a person has imported both
  CHECK(doubt(state_with("e-1", "", "db-2"), asked).empty());
}
