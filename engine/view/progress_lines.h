#pragma once
// Progress for views that cannot redraw: once a minute, one line per long loop or download.

#include <string>
#include <vector>

#include "engine/view/progress_meter.h"
#include "engine/view/style.h"
#include "engine/view/transitions.h"

namespace runbook {

class ProgressLines {
 public:
  explicit ProgressLines(Style style) : style_(style) {}

  void event(const Event& event) { meter_.event(event); }
  /// Notes whether a question is open at the terminal. No lines are due while one is.
  void set_asking(bool is_asking);
  /// Takes the arguments of RunObserver::progress(), and returns the lines that are due.
  std::vector<std::string> update(const std::vector<ActiveWork>& active, Timestamp now,
                                  const Transitions& transitions);

 private:
  Style style_;
  ProgressMeter meter_;
  Timestamp printed_ = 0;
  bool is_asking_ = false;
};

}  // namespace runbook
