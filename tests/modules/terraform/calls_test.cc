// The primitives, with a terraform that answers as the real one did.
#include <pwd.h>
#include <unistd.h>

#include <chrono>

#include "engine/base/fs/file.h"
#include "modules/modules.h"
#include "tests/fakes/tool/fake_tool.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const std::filesystem::path kRecorded = std::filesystem::path(__FILE__).parent_path() / "recorded";

std::string recorded_text(const std::string& name) {
  return read_file(kRecorded / name);
}

/// A state of this lineage, which was written so often.
std::string state(int serial) {
  return Json{{"lineage", "1f0c"}, {"serial", serial}}.dump();
}

struct TerraformCalls : CallFixture {
  TerraformCalls() : CallFixture(terraform_module()) {
    terraform.play("init", {"init", "-input=false", "-no-color"}, "");
  }

  /// The plan that the call is about to make. `shown`: a recording, or the JSON itself.
  void play_plan(const std::string& shown, std::vector<std::string> first = {"plan"},
                 int exit = 2) {
    const std::string file = new_plan().string();
    for (const char* word :
         {"-input=false", "-no-color", "-detailed-exitcode", "-lock-timeout=60000ms"}) {
      first.emplace_back(word);
    }
    first.push_back("-out=" + file);
    terraform.play("plan", first, "Plan: 2 to add\n", "", exit);
    terraform.before("plan",
                     "echo secret values $$ >" + file + "; cp \"$asked.in\" " + path("given"));
    terraform.play("show", {"show", "-json", file},
                   shown.starts_with('{') ? shown : recorded_text(shown + ".out"));
  }
  void play_state(const std::string& name, const std::string& content) {
    terraform.play(name, {"state", "pull"}, content);
  }
  void play_apply(const std::string& id, std::vector<std::string> first = {"apply"}) {
    for (const char* word : {"-input=false", "-no-color", "-lock-timeout=60000ms"}) {
      first.emplace_back(word);
    }
    first.push_back(plan_file(id).string());
    terraform.play("apply", first, recorded_text("apply-rest.out"));
  }
  /// Somebody has this lock.
  void play_lock(const std::string& id, const std::string& who) {
    terraform.play("held",
                   {"state", "rm", "-dry-run", "-lock-timeout=0s", "terraform_data.of_nobody"}, "",
                   "Error acquiring the state lock\n\nLock Info:\n  ID:        " + id +
                       "\n  Operation: OperationTypeApply\n  Who:       " + who +
                       "\n  Created:   2099-01-01 00:00:00 +0000 UTC\n",
                   1);
  }

  std::filesystem::path new_plan() const {
    return std::filesystem::path(path("run/until_end/terraform-new-e3b0c44298fc"));
  }
  std::filesystem::path saved(const std::string& id) const {
    return std::filesystem::path(path("run/files/terraform")) / id;
  }
  std::filesystem::path plan_file(const std::string& id) const {
    return std::filesystem::path(path("run/until_end/terraform-" + id));
  }

  FakeTool terraform{"terraform", kRecorded};
};

}  // namespace

TEST_CASE("A plan is saved, and its variables are in no argument", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first", {"plan", "-var-file=/dev/stdin", "-target=terraform_data.db"});
  const Json planned = calls.run(
      "plan", {{"vars", {{"size", 1}}}, {"args", Json::array({"-target=terraform_data.db"})}});
  CHECK(planned.at("add") == 2);
  CHECK(planned.at("empty") == false);
  CHECK(read_file(calls.path("given")) == "size = 1\n");
  CHECK(std::filesystem::exists(calls.plan_file(planned.at("id"))));
}

TEST_CASE("A variable that the configuration does not have is refused with the nearest name",
          "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first", {"plan", "-var-file=/dev/stdin"});
  const Error error = calls.error_of("plan", {{"vars", {{"sise", 1}}}});
  CHECK(error.code == Code::terraform_config);
  CHECK_THAT(error.message, ContainsSubstring("\"sise\"; did you mean size?"));
}

TEST_CASE("Where there is no state, nothing is planned unless it may be new", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", "");
  const Error error = calls.error_of("plan", Json::object());
  CHECK(error.code == Code::terraform_workspace);
  CHECK_THAT(error.message, ContainsSubstring("has no state yet in local terraform.tfstate"));
  calls.play_plan("show-first");
  CHECK(calls.run("plan", {{"create", true}}).at("add") == 2);
}

TEST_CASE("A workspace that is not there is refused, and never named to terraform", "[terraform]") {
  TerraformCalls calls;
  calls.terraform.play("list", {"workspace", "list"},
                       "* default\n  staging\n\nThe active one is …\n");
  calls.terraform.before("list", "test \"$TF_WORKSPACE\" = default || exit 3");
  const Error error = calls.error_of("plan", {{"workspace", "stagin"}});
  CHECK(error.code == Code::terraform_workspace);
  CHECK_THAT(error.message,
             ContainsSubstring("available workspaces: default, staging; did you mean staging?"));
}

TEST_CASE("The address of a backend is shown without its login, and need not be a URL",
          "[terraform]") {
  for (const auto& [address, shown] :
       {std::pair("consul.test:8500", "consul consul.test:8500/infra"),
        std::pair("https://me:hunter2@consul.test/x?y=z",
                  "consul https://consul.test:443/x/infra")}) {
    TerraformCalls calls;
    calls.play_state("state", state(3));
    const Json backend{{"type", "consul"}, {"config", {{"address", address}, {"path", "infra"}}}};
    std::filesystem::create_directory(calls.path(".terraform"));
    write_file_atomically(calls.path(".terraform/terraform.tfstate"),
                          Json{{"backend", backend}}.dump());
    CHECK(calls.run("connect", Json::object()).at("backend") == shown);
  }
}

TEST_CASE("Settings of a backend that the configuration does not have are refused", "[terraform]") {
  TerraformCalls calls;
  calls.terraform.play("init-with",
                       {"init", "-input=false", "-no-color", "-backend-config=bucket=states"}, "");
  const Error error = calls.error_of("plan", {{"backend", {{"bucket", "states"}}}});
  CHECK(error.code == Code::terraform_backend);
  CHECK_THAT(error.message, ContainsSubstring("the .tf files have no backend block"));
}

TEST_CASE("A plan is applied once, and its file goes", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string id = calls.run("plan", Json::object()).at("id");
  calls.play_apply(id);
  const Intent intent = calls.prepare("apply", {{"plan", id}});
  CHECK(calls.probe("apply", {{"plan", id}}, intent).kind == Outcome::Kind::not_done);
  // A shell looks for terraform, on the PATH that it is given.
  const Json options{{"plan", id}, {"env", {{"PATH", calls.terraform.path_variable()}}}};
  CHECK(calls.run_with("apply", options, intent).at("add") == 2);
  CHECK_FALSE(std::filesystem::exists(calls.plan_file(id)));
  const Outcome outcome = calls.probe("apply", {{"plan", id}}, intent);
  CHECK(outcome.kind == Outcome::Kind::done);
  CHECK(outcome.value.at("add") == 2);
  try {
    calls.prepare("apply", {{"plan", id}});
    FAIL("it would be applied again");
  } catch (const Error& error) {
    CHECK(error.code == Code::terraform_plan_gone);
  }
}

TEST_CASE("An apply whose end was not seen leaves no plan, also where nothing is initialised yet",
          "[terraform]") {
  TerraformCalls calls;
  const std::filesystem::path found = calls.path(".terraform/terraform.tfstate");
  std::filesystem::create_directory(found.parent_path());
  write_file_atomically(found, R"({"backend":{"type":"s3","config":{"key":"infra.tfstate"}}})");
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string failed = calls.run("plan", Json::object()).at("id");
  write_file_atomically(calls.saved(failed) / "end", "begun\n1\n");
  const std::string applied = calls.run("plan", Json::object()).at("id");
  write_file_atomically(calls.plan_file(failed), "a plan with secrets");
  const Intent intent = calls.prepare("apply", {{"plan", applied}});
  write_file_atomically(calls.saved(applied) / "end", "begun\n0\n");
  std::filesystem::remove_all(found.parent_path());  // the next session has a fresh checkout
  CHECK(calls.probe("apply", {{"plan", applied}}, intent).kind == Outcome::Kind::done);
  CHECK_FALSE(std::filesystem::exists(calls.plan_file(failed)));
  CHECK_FALSE(std::filesystem::exists(calls.plan_file(applied)));
}

TEST_CASE("What a plan loses is named by the recipe, or approved with this very plan",
          "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-rest");
  const std::string id = calls.run("plan", Json::object()).at("id");
  const auto refusal = [&](Json options) -> std::string {
    options["plan"] = id;
    try {
      calls.prepare("apply", options);
      return "";
    } catch (const Error& error) {
      CHECK(error.code == Code::terraform_unapproved);
      return error.message;
    }
  };
  CHECK_THAT(refusal(Json::object()),
             ContainsSubstring("terraform_data.db (replace), and it has not been approved"));
  Json approved{{"by", "ada"}, {"at", "2099-01-01T00:00:00.000Z"}};  // as a gate answers
  for (const Json& plan : {Json(), Json("another")}) {
    approved["plan"] = plan;
    CHECK_THAT(refusal({{"approved", approved}}),
               ContainsSubstring("(replace), and the approval is for a different plan"));
  }
  approved["plan"] = id;
  CHECK(refusal({{"approved", approved}}).empty());
  approved["at"] = "2020-01-01T00:00:00.000Z";
  CHECK_THAT(refusal({{"approved", approved}}), ContainsSubstring("by ada is older than the plan"));
  CHECK(refusal({{"may_lose", {"terraform_data.*"}}}).empty());
}

TEST_CASE("A plan that others have made stale is not applied", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string id = calls.run("plan", Json::object()).at("id");
  calls.play_state("later", state(4));
  try {
    calls.prepare("apply", {{"plan", id}});
    FAIL("it would be applied");
  } catch (const Error& error) {
    CHECK(error.code == Code::terraform_stale);
    CHECK_THAT(error.hint, ContainsSubstring("runbook rewind @last --to"));
  }
}

TEST_CASE("A saved plan goes once the state has changed, or after 14 days", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string id = calls.run("plan", Json::object()).at("id");
  Json about = Json::parse(read_file(calls.saved(id) / "about.json"));
  about["call"] = "of another step";
  write_file_atomically(calls.saved(id) / "about.json", about.dump());
  const auto make_plan_of_days_ago = [&](const std::string& run, int days) {
    const std::filesystem::path file = calls.path(run + "/until_end/terraform-1");
    std::filesystem::create_directories(file.parent_path());
    write_file_atomically(file, "secret values");
    std::filesystem::last_write_time(
        file, std::filesystem::file_time_type::clock::now() - std::chrono::days(days));
    return file;
  };
  const auto old = make_plan_of_days_ago("old", 15), young = make_plan_of_days_ago("young", 13);
  calls.run("plan", Json::object());
  CHECK(std::filesystem::exists(calls.plan_file(id)));  // either can be applied
  CHECK_FALSE(std::filesystem::exists(old));
  CHECK(std::filesystem::exists(young));
  calls.play_state("later", state(4));
  calls.run("plan", Json::object());
  CHECK_FALSE(std::filesystem::exists(calls.plan_file(id)));
  CHECK_THROWS_WITH(calls.prepare("apply", {{"plan", id}}),
                    ContainsSubstring("the state has changed since the plan"));
}

TEST_CASE("Outputs that are sensitive are told apart, and what cannot be masked is left out",
          "[terraform]") {
  TerraformCalls calls;
  const Json output{
      {"address", {{"sensitive", false}, {"value", "10.0.0.1"}}},
      {"login",
       {{"sensitive", true},
        {"value", {{"user", "ada"}, {"password", "hunter2-hunter2"}, {"port", 5432}}}}}};
  calls.terraform.play("output", {"output", "-json"}, output.dump());
  const Json found = calls.run("output", Json::object());
  CHECK(found.at("values") == Json{{"address", "10.0.0.1"},
                                   {"login", {{"password", "hunter2-hunter2"}, {"port", 5432}}}});
  CHECK(found.at("unreadable") ==
        Json::parse(R"([{"name": "login.user", "keys": ["login", "user"]}])"));
  CHECK(found.at("secrets") == Json{{"login.password", "hunter2-hunter2"}});
}

// Written from the source of terraform 1.10: its plans do not keep such a variable, and it wants
// the value again.
TEST_CASE("An ephemeral variable is given again when the plan is applied", "[terraform]") {
  TerraformCalls calls;
  Json shown = Json::parse(recorded_text("show-first.out"));
  shown["configuration"]["root_module"]["variables"]["token"] = Json::object();
  calls.play_state("state", state(3));
  calls.play_plan(shown.dump(), {"plan", "-var-file=/dev/stdin"});
  const Json variables{{"size", 1}, {"token", "hunter2-hunter2"}};
  const std::string id = calls.run("plan", {{"vars", variables}}).at("id");
  calls.terraform.play("saved", {"show", "-json", calls.plan_file(id).string()}, shown.dump());
  calls.play_apply(id, {"apply", "-var-file=/dev/stdin"});
  calls.terraform.before("apply", "cp \"$asked.in\" " + calls.path("given"));
  calls.run_once(
      "apply",
      {{"plan", id}, {"vars", variables}, {"env", {{"PATH", calls.terraform.path_variable()}}}});
  CHECK(read_file(calls.path("given")) == "token = \"hunter2-hunter2\"\n");
}

TEST_CASE(
    "Any other command reads the variables on stdin, or beside what the recipe gives it there",
    "[terraform]") {
  TerraformCalls calls;
  Json options{{"argv", {"import", "aws_eip.a", "eip-1"}},
               {"vars", {{"size", 1}}},
               {"env", {{"PATH", calls.terraform.path_variable()}}}};
  calls.terraform.play("import", {"import", "-var-file=/dev/stdin", "aws_eip.a", "eip-1"}, "");
  calls.terraform.before("import", "cp \"$asked.in\" " + calls.path("given"));
  calls.run("run", options);
  CHECK(read_file(calls.path("given")) == "size = 1\n");
  options["argv"] = {"console"};
  options["stdin"] = "var.size\n";
  calls.terraform.play("console", {"console", "-var-file=/dev/fd/3"}, "");
  calls.terraform.before("console", "cat \"$asked.in\" /dev/fd/3 >" + calls.path("given"));
  calls.run("run", options);
  CHECK(read_file(calls.path("given")) == "var.size\nsize = 1\n");
}

TEST_CASE("Without its id a lock is freed if a killed terraform of this run has left it",
          "[terraform]") {
  const std::string lock = "1f0c8e2a-0000-4000-8000-000000000000";
  char host[256] = {};
  gethostname(host, sizeof host - 1);
  const std::string own = std::string(getpwuid(getuid())->pw_name) + "@" + host;
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string id = calls.run("plan", Json::object()).at("id");
  const bool is_ours = GENERATE(true, false);
  calls.play_lock(lock, is_ours ? own : "ada@web1");
  CHECK(calls.error_of("unlock", Json::object()).code == Code::terraform_locked);
  write_file_atomically(calls.saved(id) / "end", "begun\n");  // nobody saw it end
  if (is_ours) {
    calls.terraform.play("free", {"force-unlock", "-force", lock}, "");
    CHECK(calls.run("unlock", Json::object()).at("freed") == true);
  } else {
    const Error error = calls.error_of("unlock", Json::object());
    CHECK(error.code == Code::terraform_locked);
    CHECK_THAT(error.hint, ContainsSubstring("infra:unlock(\"" + lock + "\")"));
  }
}

TEST_CASE("A plan saved by an older version is applied and settled", "[terraform]") {
  TerraformCalls calls;
  calls.play_state("state", state(3));
  calls.play_plan("show-first");
  const std::string id = calls.run("plan", Json::object()).at("id");
  Json about = Json::parse(read_file(calls.saved(id) / "about.json"));
  about.erase("var_files");
  about.erase("supplied");
  for (const char* field : {"actions", "outputs", "failed_checks", "warnings"}) {
    about["shown"].erase(field);
  }
  write_file_atomically(calls.saved(id) / "about.json", about.dump());
  write_file_atomically(calls.path("main.tf"), "variable \"mode\" { ephemeral = true }\n");
  write_file_atomically(calls.path("prod.tfvars"), "size = 2\nmode = \"prod\"\n");
  const Json options{{"plan", id},
                     {"var_files", {"prod.tfvars"}},
                     {"env", {{"PATH", calls.terraform.path_variable()}}}};
  const Intent intent = calls.prepare("apply", options);
  write_file_atomically(calls.saved(id) / "end", "begun\n");
  CHECK(calls.probe("apply", options, intent).kind == Outcome::Kind::cannot_tell);
  calls.play_apply(id, {"apply", "-var-file=/dev/stdin"});
  calls.terraform.before("apply", "cp \"$asked.in\" " + calls.path("given"));
  CHECK(calls.run_with("apply", options, intent).at("add") == 2);
  CHECK(read_file(calls.path("given")) == "mode = \"prod\"\n");
}

TEST_CASE("Half a state that an apply has left is named as such", "[terraform]") {
  TerraformCalls calls;
  write_file_atomically(calls.path("errored.tfstate"), "{\n  \"version\": 4,\n  \"lin");
  const Error error = calls.error_of("plan", Json::object());
  CHECK(error.code == Code::terraform_state_unsaved);
  CHECK_THAT(error.message, ContainsSubstring("is an incomplete state file"));
  CHECK_THAT(error.hint, ContainsSubstring("terraform import ADDRESS ID"));
}
