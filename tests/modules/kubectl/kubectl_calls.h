#pragma once
// Primitives of kubectl with the fake, which answers as recorded (recorded/README.md).

#include <string>
#include <utility>
#include <vector>

#include "modules/kubectl/exec_shell.h"
#include "modules/modules.h"
#include "tests/fakes/tool/fake_tool.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/catch.h"

namespace runbook::test {

inline std::filesystem::path recorded_kubectl() {
  return std::filesystem::path(__FILE__).parent_path() / "recorded";
}

/// With a context and a namespace, as they were when the cases were recorded.
inline Json in_web(Json options, const std::string& context = "admin") {
  options["context"] = context;
  options["namespace"] = "web";
  return options;
}

/// Returns the arguments with which kubectl.exec runs this command in deployment/web.
inline std::vector<std::string> exec_words(const std::vector<std::string>& command) {
  std::vector<std::string> words{"--context=admin",
                                 "--namespace=web",
                                 "exec",
                                 "deployment/web",
                                 "--",
                                 "sh",
                                 "-c",
                                 kubectl::kExecScript,
                                 "sh"};
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

/// Returns the stderr of such a command that has started.
inline std::string exec_stderr(const std::string& text) {
  return std::string(kubectl::kExecStartMarker) + text;
}

struct KubectlCalls : CallFixture {
  explicit KubectlCalls(const std::vector<std::string>& cases) : CallFixture(kubectl_module()) {
    kubectl.play(cases);
  }
  FakeTool kubectl{"kubectl", recorded_kubectl()};
};

}  // namespace runbook::test
