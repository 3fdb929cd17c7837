// What is advised after a failure of a tool. All of these are stand-ins.

#include "tests/support/advice.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

void write_program(const Folder& folder, const std::string& name, const std::string& script) {
  std::filesystem::permissions(folder.write(name, "#!/bin/sh\n" + script),
                               std::filesystem::perms::owner_all);
}

/// Stands for kubectl: does as the file "answer" says, until "ready" is there.
const std::string kKubectl = R"(
case "$*" in
version*) echo '{"clientVersion":{"gitVersion":"v1.32.3"}}'; exit;;
*"get events"*|*"get pods"*) echo '{"items":[]}'; exit;;
*"get secrets"*) if test -e releases; then cat releases; fi; exit;;
esac
if ! test -e ready; then . ./answer; exit; fi
case "$*" in *" exec "*) echo 'command terminated with exit code 0' >&2; exit;; esac
echo '{"apiVersion":"v1","kind":"Job","metadata":{"name":"x"},
  "status":{"conditions":[{"type":"Complete","status":"True"}]}}'
)";
const std::string kGet = "require('kubectl').get { 'pod/web', context = 'c', namespace = 'n' }";
const std::string kWait =
    "require('kubectl').wait { 'job/x', condition = 'Complete', timeout = '3s',\n"
    "  context = 'c', namespace = 'n' }";

Cause kubectl_says(const std::string& code, const std::string& words,
                   const std::string& line = kGet) {
  return {code, line, kReady, "echo \"echo '" + words + "' >&2; exit 1\" > answer"};
}

const std::vector<Cause> kToolCauses = {
    {.code = "RB1401",
     .line = kGet,
     .mend = kReady,
     .before = "mkdir few; ln -s \"$(command -v sh)\" few",
     .start = "PATH=$PWD/few \"$(command -v runbook)\" run r.lua"},
    kubectl_says("RB1402", "error: unknown flag: --output"),
    {"RB1403", kGet, kReady, "echo 'echo no JSON' > answer"},
    kubectl_says("RB1404", "error: the moon is full"),
    kubectl_says("RB3101", "The connection to the server 127.0.0.1:1 was refused"),
    kubectl_says("RB3102", "error: You must be logged in to the server (Unauthorized)"),
    kubectl_says("RB3103", "Error from server (Forbidden): no"),
    kubectl_says(
        "RB3104", "Error from server (NotFound): namespaces x not found",
        "require('kubectl').label { 'pod/web', { a = 'b' }, context = 'c', namespace = 'n' }"),
    kubectl_says("RB3105", "Error from server (AlreadyExists): it already exists"),
    kubectl_says("RB3106", "The Pod is invalid: spec: Required value"),
    kubectl_says("RB3107", "Error from server (Conflict): the object has been modified"),
    kubectl_says("RB3108", "error: context was not found for specified context: c"),
    {"RB3109", kWait, kReady, R"(echo "echo '{\"items\":[]}'" > answer)"},
    {"RB3110", kWait, kReady, R"(cat > answer <<'E'
echo '{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"x"},
  "status":{"conditions":[{"type":"Failed","status":"True","message":"no"}]}}'
E)"},
    kubectl_says("RB3111", "Error from server (Forbidden): because it is being terminated"),
    kubectl_says("RB3112", "error: the server does not have a resource type: no matches for kind"),
    kubectl_says("RB3113", "command terminated with exit code 3",
                 "require('kubectl').exec { 'migrate', object = 'pod/web', context = 'c', "
                 "namespace = 'n' }"),
};

/// Stands for Hardhat, likewise.
const std::string kHardhat =
    "if test -e ready; then echo 'Nothing to compile'; else . ./answer; fi\n";

Cause hardhat_says(const std::string& code, const std::string& words, int exit = 1,
                   const std::string& line = "require('hardhat').compile {}") {
  return {code, line, kReady,
          "echo \"printf '" + words + "\\n'; exit " + std::to_string(exit) + "\" > answer"};
}

const std::vector<Cause> kHardhatCauses = {
    {"RB1051", "require('hardhat').compile {}", "mv gone node_modules; touch ready",
     "mv node_modules gone"},
    hardhat_says("RB1052", "Error HH1: You are not inside a Hardhat project."),
    hardhat_says("RB1053",
                 "ParserError: Expected primary expression.\\nError HH600: Compilation failed"),
    hardhat_says("RB1054", "Error HH108: Cannot connect to the network localhost."),
    hardhat_says("RB1055", "Error HH100: Network nowhere does not exist"),
    hardhat_says("RB1056", "Error HH502: Could not download compiler version list."),
    hardhat_says("RB1057", "\\033[?25lWhat do you want to do?", 0),
    hardhat_says("RB1058", "Error: previous deployment, please check your node"),
    hardhat_says("RB1059", "Error HH303: Unrecognized task"),
    hardhat_says("RB1059", "Error: no money", 1, "require('hardhat').task { 'pay' }"),
};

/// Stands for devspace: ends as the recorded case that `answer` names, until "ready" is there.
const std::string kDevspace = R"(
if test -e stuck; then case "$*" in *print) ;; *) : > begun; exec sleep 600;; esac; fi
case "$*" in *print) name=print-crib;; *) name=$(test -e ready && echo deploy || cat answer);; esac
case $name in fatal*) echo "$name" >&2; exit 1;; esac
cd ')" + std::string(SOURCE_FOLDER) +
                              R"(/tests/modules/devspace/recorded'
cat $name.out
if test -e $name.err; then cat $name.err >&2; fi
exit $(cat $name.rc)
)";

Cause devspace_ends(const std::string& code, const std::string& answer) {
  return {code, "require('devspace').deploy { context = 'x', namespace = 'crib-a' }", kReady,
          "echo \"" + answer + "\" > answer"};
}

/// Killed in the middle of a deploy, of which helm's mark is left.
Cause cut_off_deploy() {
  Cause cause = devspace_ends("RB3203", "deploy");
  cause.start =
      "touch stuck; runbook run r.lua & until test -e begun; do sleep 0.02; done; kill -9 $!; "
      "wait; rm stuck; printf 'app\\t1\\tpending-install\\n' > releases; runbook resume";
  cause.mend = "rm releases";
  return cause;
}

const std::vector<Cause> kDevspaceCauses = {
    devspace_ends("RB3201", "deploy-no-config"),
    devspace_ends("RB3202", "deploy-stuck"),
    devspace_ends("RB3203", "deploy-pending"),
    cut_off_deploy(),
    devspace_ends("RB3204", "deploy-unknown-profile"),
    devspace_ends("RB3205", "fatal couldn't find environment variable X"),
};

}  // namespace

TEST_CASE("the first line under Next helps whatever a tool has said", "[cli][advice]") {
  const auto* const causes = GENERATE(&kToolCauses, &kHardhatCauses, &kDevspaceCauses);
  const Cause cause = GENERATE_COPY(from_range(*causes));
  const Folder folder;
  write_program(folder, "bin/kubectl", kKubectl);
  write_program(folder, "bin/devspace", kDevspace);
  write_program(folder, "node_modules/.bin/hardhat", kHardhat);
  const std::string advice = advice_after(cause, folder);
  CHECK(type(folder.path(), cause.mend).exit == 0);
  check_advice(advice, folder);
}
