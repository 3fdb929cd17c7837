#pragma once
// Somebody who runs a recipe, resumes it, and thinks better of it between two sessions.

#include <random>
#include <string>
#include <vector>

#include "tests/modules/eth/campaign/paying_project.h"

namespace runbook::campaign {

class Person {
 public:
  Person(PayingProject& project, const Witness& witness, Story& story, Wishes& wishes,
         const std::vector<Payment>& payments, std::uint64_t seed);

  /// As many sessions, most of which are killed; between them a cancel, mark, rewind, --fresh or
  /// edit.
  void pay_through_bad_luck(int sessions);
  /// Types resume until the run is over; complains if that takes more than `patience` sessions.
  void bring_to_its_end(int patience);
  /// A cancel that ended with 0 says that nothing will be paid any more.
  void check_promise() const;

 private:
  /// From now on, or since the gateway had seen so many of its transactions.
  void ask_for(const Payment& payment, std::size_t signed_before);
  void ask_for(const Payment& payment);
  /// By status, and by what the gateway saw since it was asked for.
  Standing standing_of(const Json& status, const Payment& payment) const;
  bool has_run() const { return !run_.empty(); }
  void start(const std::vector<std::string>& command, const std::optional<Kill>& kill);
  void go_on(const std::optional<Kill>& kill);
  void speak();
  void cancel();
  void note_promise();
  void start_afresh();
  void mark(const std::string& as);
  void skip();
  void rewind();
  void rename();
  const Payment* one_that_is_open(const Json& status);
  std::uint64_t random(std::uint64_t below) { return random_() % below; }

  PayingProject& project_;
  const Witness& witness_;
  Story& story_;
  Wishes& wishes_;
  const std::vector<Payment>& payments_;
  std::mt19937_64 random_;
  std::map<std::string, std::size_t> signed_before_;  ///< by payment, when it was asked for
  std::string group_ = "pay";                         ///< of the payments' steps
  std::string run_;                                   ///< the newest; empty before the first
  std::map<std::string, int> promised_;  ///< by payment: how often it was made at that time
  int reorganisations_ = 0;              ///< until then
  bool is_over_ = false;                 ///< it ended for good
  bool is_cancelling_ = false;
};

}  // namespace runbook::campaign
