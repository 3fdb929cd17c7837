#include "engine/operator/operator_dialog.h"

#include <utility>

#include "engine/base/identity.h"
#include "engine/operator/permitted_actors.h"
#include "engine/store/shared_store.h"

namespace runbook {

std::string OperatorDialog::take(const Instruction& said) {
  SteeringResult steered =
      steer(parts.journal.state(), said, parts.loop.clock().now(), is_driven_, parts.vault);
  for (const auto& [name, value] : steered.secrets) {
    parts.adapter.keep_secret(name, value);
  }
  for (Event& event : steered.events) {
    parts.journal.append(std::move(event.payload), std::move(event.step), event.attempt);
  }
  for (auto [asked, end] = asked_.equal_range(said.step); asked != end; ++asked) {
    asked->second->request(CancelReason::stop);
  }
  parts.session.waiting->wake(said.step);
  return sentence_text(steered.sentence);
}

bool OperatorDialog::try_take(const Instruction& said) {
  try {
    check_questions_below(parts.journal.state(), said, outline);
    take(said);
    return true;
  } catch (const Error& error) {
    reporter.notice(error.message);
    return false;
  }
}

Instruction OperatorDialog::instruction(Instruction::Kind kind, const std::string& step) const {
  Instruction said;
  said.kind = kind;
  said.run = parts.run_id;
  said.step = step;
  said.actor = actor_name();
  said.groups = group_names();
  if (const SharedStore* shared = parts.journal.shared_store()) {
    said.roles = shared->roles();
  }
  return said;
}

OperatorDialog::Turn::Turn(OperatorDialog& dialog, const std::string& step, const CancelPtr& cancel)
    : dialog_(dialog), node_(cancel->child()), position_(dialog.asked_.emplace(step, node_)) {
  dialog_.is_terminal_taken_ = true;
  dialog_.terminal_free_.close();
}

OperatorDialog::Turn::~Turn() {
  dialog_.asked_.erase(position_);
  dialog_.is_terminal_taken_ = false;
  dialog_.terminal_free_.open();
}

Task<void> OperatorDialog::wait_for_turn(CancelPtr cancel) {
  co_await parts.journal.durable();
  while (is_terminal_taken_) {
    co_await terminal_free_.wait(cancel);
  }
}

Task<std::optional<std::string>> OperatorDialog::prompt(Prompt prompt, CancelPtr cancel) {
  std::optional<std::string> answer = co_await reporter.ask(parts.loop, std::move(prompt), cancel);
  if (cancel->requested()) {
    throw Cancelled(cancel->reason());  // answered elsewhere
  }
  co_return answer;
}

void OperatorDialog::stop(RunReport report, StopLevel level) {
  ending_ = std::move(report);
  parts.session.root.cancel->request(CancelReason::stop, level);
}

}  // namespace runbook
