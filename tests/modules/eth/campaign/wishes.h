#pragma once
// What people want to have paid, from their words alone: how often each payment must be made, and
// how often more it may be, because it was on its way when somebody thought better of it.

#include <map>
#include <string>
#include <vector>

#include "engine/base/numbers/bigint.h"

namespace runbook::campaign {

struct Payment {
  std::string name;      ///< the last part of its step's path
  std::string receiver;  ///< its own; in lower case
  int sender = 0;        ///< 0 or 1
  Bigint value;
};

/// How a payment stands when a person speaks about it.
enum class Standing { not_begun, on_its_way, made };

class Wishes {
 public:
  /// A run is to make it.
  void ask(const std::string& payment);
  /// It is not wanted any more, or not by this run: what was made stays made.
  void drop(const std::string& payment, Standing standing);

  int least(const std::string& payment) const;
  int most(const std::string& payment) const;

 private:
  struct Wish {
    int must = 0;
    int may = 0;  ///< beyond `must`
  };
  std::map<std::string, Wish> wishes_;
};

}  // namespace runbook::campaign
