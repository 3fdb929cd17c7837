#include "tests/modules/eth/campaign/wishes.h"

namespace runbook::campaign {

void Wishes::ask(const std::string& payment) {
  ++wishes_[payment].must;
}

void Wishes::drop(const std::string& payment, Standing standing) {
  Wish& wish = wishes_[payment];
  if (standing != Standing::made) {
    --wish.must;
  }
  if (standing == Standing::on_its_way) {
    ++wish.may;
  }
}

int Wishes::least(const std::string& payment) const {
  const auto found = wishes_.find(payment);
  return found == wishes_.end() ? 0 : found->second.must;
}

int Wishes::most(const std::string& payment) const {
  const auto found = wishes_.find(payment);
  return found == wishes_.end() ? 0 : found->second.must + found->second.may;
}

}  // namespace runbook::campaign
