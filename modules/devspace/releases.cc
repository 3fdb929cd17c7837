#include "modules/devspace/releases.h"

#include "modules/devspace/project.h"
#include "modules/helm/record.h"

namespace runbook::devspace {

Task<std::vector<helm::Revision>> newest_releases(Call& call, std::vector<std::string> spaces) {
  std::vector<helm::Revision> releases;
  for (const std::string& space : spaces) {
    std::vector<std::string> question = helm::history_question();
    question.push_back("--namespace=" + space);
    const tool::Output ran = co_await ask_kubectl(call, std::move(question));
    const std::vector<helm::Revision> found = helm::newest_of(helm::releases_told(ran.out, space));
    releases.insert(releases.end(), found.begin(), found.end());
  }
  co_return releases;
}

Task<Json> record_of_release(Call& call, helm::Revision release) {
  std::vector<std::string> question{"get", "secret", release.secret(),
                                    "--namespace=" + release.space,
                                    "--output=jsonpath={.data.release}"};
  const tool::Output ran = co_await ask_kubectl(call, std::move(question));
  co_return helm::record_in(ran.out);
}

}  // namespace runbook::devspace
