#include "tests/modules/helm/helm_project.h"

#include <algorithm>
#include <sstream>

namespace runbook::test {

namespace {

const std::filesystem::path kHere = std::filesystem::path(SOURCE_FOLDER) / "tests/modules/helm";

// Beside it: what is to be cut, and how. It writes down its arguments.
constexpr const char* kHelm = R"sh(#!/bin/sh
here=$(dirname "$0")
real=$(cat "$here/real")
printf '%s\n' "$*" >>"$here/calls"
word=$(cat "$here/word" 2>/dev/null)
case " $* " in
*" ${word:-nothing} "*) if mkdir "$here/cut" 2>/dev/null; then . "$here/act"; fi ;;
esac
exec "$real" "$@"
)sh";

/// Runs helm until the query finds an object. Fails if helm exits first.
constexpr const char* kUntil =
    "exec 4<&0; \"$real\" \"$@\" <&4 & helm=$!\n"  // sh gives what is behind & no stdin
    "until kill -0 $helm || has_exited=1\n"
    "  kubectl --context=admin --namespace=SPACE get --output=name QUESTION | grep -q .\n"
    "do [ -z \"$has_exited\" ] || exit 1; sleep 0.1; done\n";

std::string replaced(std::string text, const std::string& word, const std::string& with) {
  return text.replace(text.find(word), word.size(), with);
}

}  // namespace

HelmProject::HelmProject(HelmVersion version, const std::string& recipe)
    : real_((real_cache() / (version == HelmVersion::four ? "bin/helm" : "bin/helm3")).string()) {
  std::filesystem::create_directories(folder.path() / "bin");
  std::filesystem::create_directories(folder.path() / "charts");
  std::filesystem::copy(kHere / "chart", folder.path() / "charts/web",
                        std::filesystem::copy_options::recursive);
  folder.write("bin/real", real_);
  folder.write("bin/helm", kHelm);
  std::filesystem::permissions(folder.path() / "bin/helm", std::filesystem::perms::owner_all);
  write_recipe(recipe);
}

void HelmProject::write_recipe(const std::string& recipe) const {
  folder.write("r.lua",
               "local helm = require \"helm\"\n"
               "local cluster = helm.cluster { context = \"admin\", namespace = \"" +
                   space.name() + "\" }\n" + recipe);
}

void HelmProject::cut(Cut moment, const std::string& word, bool helm_too,
                      const std::string& question) const {
  const std::string until = replaced(replaced(kUntil, "SPACE", space.name()), "QUESTION", question);
  const std::string end = helm_too ? "kill -9 $helm $PPID; exit" : "kill -9 $PPID; wait; exit";
  folder.write("bin/word", word);
  folder.write("bin/act", moment == Cut::before   ? "kill -9 $PPID; exit"
                          : moment == Cut::during ? until + end
                                                  : "\"$real\" \"$@\"; kill -9 $PPID; exit");
}

Ran HelmProject::type(const std::vector<std::string>& arguments) const {
  return run_runbook(arguments, folder.path(), environment());
}

Json HelmProject::outputs() const {
  return Json::parse(type({"status", "@last", "--output", "json"}).out).at("outputs");
}

Ran HelmProject::helm(std::vector<std::string> arguments) const {
  arguments.insert(arguments.begin(),
                   {real_, "--kube-context=admin", "--namespace=" + space.name()});
  return run_program(std::move(arguments), folder.path(), environment());
}

std::string HelmProject::history() const {
  const Ran ran = helm({"history", "web", "--output=json"});
  std::string all;
  for (const Json& one : ran.exit == 0 ? Json::parse(ran.out) : Json::array()) {
    all += (all.empty() ? "" : ", ") + one.at("revision").dump() + " " +
           one.at("status").get<std::string>();
  }
  return all;
}

int HelmProject::count_of(const std::string& word) const {
  std::istringstream calls(folder.read("bin/calls"));
  int count = 0;
  for (std::string line; std::getline(calls, line);) {
    count += (" " + line + " ").find(" " + word + " ") == std::string::npos ? 0 : 1;
  }
  return count;
}

Environment HelmProject::environment() const {
  Environment environment = space.plane().environment();
  environment["PATH"] = (folder.path() / "bin").string() + ":" + environment.at("PATH");
  environment["WEB_PASSWORD"] = "hunter2-hunter2";
  environment["REGISTRY_PASSWORD"] = "s3cret-s3cret";
  return environment;
}

void HelmProject::make_ready() const {
  std::string pods;
  eventually([&] {
    pods =
        space.kubectl({"get", "pods", "--field-selector=spec.nodeName=still", "--output=name"}).out;
    return !pods.empty();
  });
  std::istringstream names(pods);
  for (std::string pod; std::getline(names, pod);) {
    space.kubectl({"patch", pod, "--subresource", "status", "--type", "merge", "--patch",
                   R"({"status": {"phase": "Running", "conditions": [
                       {"type": "Ready", "status": "True"}, {"type": "ContainersReady", "status": "True"}]}})"});
  }
}

}  // namespace runbook::test
