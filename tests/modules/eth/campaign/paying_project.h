#pragma once
// A folder with a recipe that pays, its store, and what is typed there: sessions that are killed,
// and a person's commands. Looks after each session whether `runbook status` is right.

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "tests/modules/eth/campaign/gateway.h"
#include "tests/modules/eth/campaign/wishes.h"
#include "tests/modules/eth/campaign/witness.h"
#include "tests/support/program.h"

namespace runbook::campaign {

/// When a session is ended from outside: with the n-th request that the gateway gets, or by time.
struct Kill {
  int signal = 0;
  int requests = 0;
  std::chrono::milliseconds time{0};
};
Kill random_kill(std::mt19937_64& random);

class PayingProject {
 public:
  /// `keys` of both senders. All must outlive it.
  PayingProject(std::string name, Gateway& gateway, const Witness& witness, Story& story,
                std::vector<std::string> keys, std::uint64_t confirmations);

  /// Recipes that are written from now on use this external signer instead of the keys.
  void use_signer(const std::string& url) { signer_url_ = url; }
  /// A recipe NAME.lua that makes these payments, 8 at a time, in the steps GROUP/….
  void write_recipe(const std::string& name, const std::vector<Payment>& payments,
                    const std::string& group = "pay") const;
  /// Types the command; its exit code. All that it prints is a part of the story.
  int type(const std::vector<std::string>& arguments, const std::optional<Kill>& kill = {});
  /// Runs the recipe, and calls `meanwhile` after its last payment and before its end.
  int run_with_pause(const std::string& name, const std::function<void()>& meanwhile);
  /// Null where the store has no run yet.
  Json status(const std::string& run = "") const;
  /// What a person can read of all runs: their pages, and all that one step did.
  std::string pages() const;
  std::string record_of(const Payment& payment) const;
  /// The newest run; empty if there is none.
  std::string newest_run() const;
  /// Complains if what status says of these payments does not fit what was seen.
  void check_status(const std::vector<Payment>& payments, const Wishes& wishes, int exit) const;

  /// Returns the command that status suggests first: a resume, possibly with --rerun or --same, or
  /// the mark that clears a failure.
  std::vector<std::string> way_on(const std::string& run) const;
  const std::string& said() const { return said_; }  ///< all that was printed
  /// How many sessions this signal has ended.
  int ended_by(int signal) const;

 private:
  std::vector<std::string> runs() const;
  /// Whether the page of its step names a transaction that was mined.
  bool has_record(const Payment& payment) const;
  int wait(int pid, const std::optional<Kill>& kill, const std::string& command);

  const std::string name_;
  Gateway& gateway_;
  const Witness& witness_;
  Story& story_;
  const std::uint64_t confirmations_;
  const test::Folder folder_;
  test::Environment environment_;
  std::string signer_url_;
  std::string said_;
  std::map<int, int> exits_;  ///< how often, by exit code
};

/// The payment's step, whatever its group is called, and its state; empty if it has not begun.
std::string path_of(const Json& status, const Payment& payment);
std::string state_of(const Json& status, const Payment& payment);
/// The step of a call of it whose end is not known, and whether there is one.
std::string open_path_of(const Json& status, const Payment& payment);
bool is_open(const Json& status, const Payment& payment);

}  // namespace runbook::campaign
