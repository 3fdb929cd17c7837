#include "engine/session/given_answers.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/valid_text.h"

namespace runbook {

std::string answered_step(const std::string& answer) {
  const std::size_t equals = answer.find('=', answer.find('.'));
  return answer.substr(0, answer.rfind('.', equals));
}

std::map<std::string, std::string> given_answers(const RunOptions& options,
                                                 const SecretVault& vault) {
  std::map<std::string, Json> fields;
  for (const std::string& answer : options.answers) {
    const std::string step = answered_step(answer);
    const std::string field = answer.substr(0, answer.find('=', step.size()));
    fields[valid_text(step)][field] = answer;
  }
  std::map<std::string, std::string> given;
  for (const auto& [step, values] : fields) {
    given[step] = vault.fingerprint(valid_json(values).text());
  }
  for (const std::string& step : options.approve) {
    if (std::string& value = given[valid_text(step)]; !value.ends_with("approve")) {
      value += "approve";
    }
  }
  return given;
}

bool gives_answer(const RunOptions& options, const std::string& step) {
  return std::ranges::count(options.approve, step) > 0 ||
         std::ranges::count(options.answers, step, answered_step) > 0;
}

void remove_answer(RunOptions& options, const std::string& step) {
  std::erase(options.approve, step);
  std::erase_if(options.answers,
                [&step](const std::string& answer) { return answered_step(answer) == step; });
}

}  // namespace runbook
