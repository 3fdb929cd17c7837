#include "tests/modules/eth/campaign/person.h"

#include <algorithm>

namespace runbook::campaign {

namespace {}  // namespace

Person::Person(PayingProject& project, const Witness& witness, Story& story, Wishes& wishes,
               const std::vector<Payment>& payments, std::uint64_t seed)
    : project_(project),
      witness_(witness),
      story_(story),
      wishes_(wishes),
      payments_(payments),
      random_(seed) {}

void Person::ask_for(const Payment& payment, std::size_t signed_before) {
  wishes_.ask(payment.name);
  signed_before_[payment.name] = signed_before;
}

void Person::ask_for(const Payment& payment) {
  ask_for(payment, witness_.signed_for(payment.receiver).size());
}

Standing Person::standing_of(const Json& status, const Payment& payment) const {
  if (state_of(status, payment) == "ok") {
    return Standing::made;
  }
  const bool is_signed =
      witness_.signed_for(payment.receiver).size() > signed_before_.at(payment.name);
  return is_signed || is_open(status, payment) ? Standing::on_its_way : Standing::not_begun;
}

void Person::start(const std::vector<std::string>& command, const std::optional<Kill>& kill) {
  const Json before = project_.status();
  std::vector<std::size_t> seen;
  std::vector<Standing> standings;
  for (const Payment& payment : payments_) {
    seen.push_back(witness_.signed_for(payment.receiver).size());
    standings.push_back(has_run() ? standing_of(before, payment) : Standing::not_begun);
  }
  const int exit = project_.type(command, kill);
  const std::string newest = project_.newest_run();
  if (newest == run_) {
    return;  // it died before there was a new run
  }
  const bool replaces = has_run() && !is_over_;
  for (std::size_t at = 0; at < payments_.size(); ++at) {
    if (replaces) {
      wishes_.drop(payments_[at].name, standings[at]);
    }
    ask_for(payments_[at], seen[at]);
  }
  promised_.clear();  // they are wanted again
  run_ = newest;
  is_over_ = exit == 0;
  is_cancelling_ = false;
  project_.check_status(payments_, wishes_, exit);
}

void Person::go_on(const std::optional<Kill>& kill) {
  if (!has_run() || is_over_) {
    start({"run", "pay.lua"}, kill);
    return;
  }
  std::vector<std::string> command =
      is_cancelling_ ? std::vector<std::string>{"cancel", run_} : project_.way_on(run_);
  if (command.front() == "mark") {
    project_.type(command);
    command = {"resume", run_};
  }
  const int exit = project_.type(command, kill);
  is_over_ = exit == 0;
  if (is_cancelling_) {
    note_promise();
  }
  project_.check_status(payments_, wishes_, exit);
}

void Person::pay_through_bad_luck(int sessions) {
  for (int session = 0; session < sessions; ++session) {
    if (has_run() && !is_over_ && !is_cancelling_) {
      speak();
    }
    if (is_over_ && random(2) == 0) {
      return;
    }
    go_on(random_kill(random_));
  }
}

void Person::speak() {
  switch (random(14)) {
    case 0:
      return cancel();
    case 1:
      return start_afresh();
    case 2:
    case 3:
      return mark("failed");
    case 4:
      return mark("done");
    case 5:
      return skip();
    case 6:
    case 7:
      return rewind();
    case 8:
    case 9:
      return rename();
    default:
      return;
  }
}

void Person::cancel() {
  const Json before = project_.status();
  is_cancelling_ = true;
  for (const Payment& payment : payments_) {
    wishes_.drop(payment.name, standing_of(before, payment));
  }
  is_over_ = project_.type({"cancel", run_}) == 0;
  note_promise();
}

void Person::note_promise() {
  reorganisations_ = witness_.reorganisations();
  for (const Payment& payment : payments_) {
    if (is_over_) {
      promised_[payment.name] = witness_.count_now(payment.receiver);
    }
  }
}

void Person::check_promise() const {
  for (const Payment& payment : payments_) {
    const auto promised = promised_.find(payment.name);
    if (promised != promised_.end() && witness_.reorganisations() == reorganisations_ &&
        witness_.count_now(payment.receiver) > promised->second) {
      story_.complain("a payment was made after its cancel had ended with 0", payment.name);
    }
  }
}

void Person::start_afresh() {
  start({"run", "pay.lua", "--fresh"}, random_kill(random_));
}

const Payment* Person::one_that_is_open(const Json& status) {
  std::vector<const Payment*> open;
  for (const Payment& payment : payments_) {
    if (is_open(status, payment) && state_of(status, payment) != "ok") {
      open.push_back(&payment);
    }
  }
  return open.empty() ? nullptr : open[random(open.size())];
}

void Person::mark(const std::string& as) {
  const Json before = project_.status();
  const Payment* payment = one_that_is_open(before);
  if (payment == nullptr || project_.type({"mark", run_, open_path_of(before, *payment), as,
                                           "--reason", "the explorer says so"}) != 0) {
    return;
  }
  wishes_.drop(payment->name, Standing::on_its_way);
  if (as == "failed") {
    ask_for(*payment);  // the next session makes it again
  }
}

void Person::skip() {
  const Json before = project_.status();
  const Payment* payment = one_that_is_open(before);
  if (payment != nullptr && project_.type({"skip", run_, open_path_of(before, *payment), "--reason",
                                           "nobody needs it"}) == 0) {
    wishes_.drop(payment->name, Standing::on_its_way);
  }
}

void Person::rewind() {
  const Json before = project_.status();
  const Payment& payment = payments_[random(payments_.size())];
  const Standing standing = standing_of(before, payment);
  if (state_of(before, payment).empty() ||
      project_.type({"rewind", run_, "--to", path_of(before, payment), "--yes"}) != 0) {
    return;
  }
  wishes_.drop(payment.name, standing);
  ask_for(payment);
}

void Person::rename() {
  group_ = group_ == "pay" ? "wages" : "pay";
  story_.tell("the person edits the recipe: its payments are called " + group_);
  project_.write_recipe("pay", payments_, group_);
}

void Person::bring_to_its_end(int patience) {
  for (int session = 0; session < patience; ++session) {
    if (has_run() && is_over_) {
      return;
    }
    go_on({});
  }
  if (!is_over_) {
    story_.complain("a run does not come to its end", run_);
  }
}

}  // namespace runbook::campaign
