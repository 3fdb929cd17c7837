#include "tests/modules/eth/campaign/round.h"

#include <fmt/format.h>
#include <signal.h>

#include <random>
#include <thread>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/keys/key.h"
#include "modules/eth/values/address.h"
#include "tests/modules/eth/campaign/faulty_signer.h"
#include "tests/modules/eth/campaign/judge.h"
#include "tests/modules/eth/campaign/paying_project.h"
#include "tests/modules/eth/campaign/person.h"
#include "tests/modules/eth/campaign/weather.h"

namespace runbook::campaign {

namespace {

constexpr int kSessions = 12;  ///< that may be killed
constexpr int kPatience = 6;   ///< sessions after that, in which all must end well
/// anvil makes a block 0 with each start, and must make the same.
constexpr const char* kGenesisTime = "1700000000";
constexpr int kNeighbours = 6;  ///< payments of the second store
constexpr int kNeighboursKills = 3;
constexpr std::uint64_t kDeepest = 3;  ///< blocks that a reorganisation takes

eth::PrivateKey key_of(std::uint64_t seed, const std::string& owner) {
  const Digest word = keccak256(fmt::format("{}/{}", seed, owner));
  return eth::PrivateKey(std::string_view(reinterpret_cast<const char*>(word.data()), word.size()));
}

std::vector<Payment> make_payments(std::uint64_t seed, const std::string& letter, int count) {
  std::vector<Payment> payments;
  for (int number = 1; number <= count; ++number) {
    const std::string name = fmt::format("{}{:02}", letter, number);
    payments.push_back({name,
                        boost::to_lower_copy(eth::checksum_address(key_of(seed, name).address())),
                        number % 2, Bigint::parse(fmt::format("0.{:03} ether", number))});
  }
  return payments;
}

class Round {
 public:
  explicit Round(const RoundPlan& plan)
      : plan_(plan),
        random_(plan.seed),
        node_(test::anvil({"--no-mining", "--state", "{folder}/state.json",
                           "--preserve-historical-states", "--timestamp", kGenesisTime})),
        gateway_(node_.url(), plan.seed, story_,
                 [this](const SignedBytes& bytes) { saw_bytes(bytes); }) {
    for (const char* name : {"first sender", "second sender", "neighbour's first sender",
                             "neighbour's second sender"}) {
      const eth::PrivateKey key = key_of(plan.seed, name);
      keys_.push_back(key.hex());
      signer_.add_key(key.hex());
      senders_.push_back(boost::to_lower_copy(eth::checksum_address(key.address())));
      node_.call("anvil_setBalance", {senders_.back(), Bigint::parse("1000 ether").hex()});
    }
    if (!plan.has_bad_luck) {
      gateway_.calm();
      signer_.calm();
    }
  }

  RoundResult play() {
    // Who shares a key with another store relies on `confirmations`: the nonce of a payment that is
    // lost later may be the other's by then. Who does not is safe from every reorganisation.
    const bool shares_keys = !plan_.has_bad_luck || plan_.seed % 2 == 0;
    const std::uint64_t confirmations = 1 + random_() % 3 + (shares_keys ? 1 : 0);
    Weather weather(node_, gateway_, witness_, story_, plan_.seed + 1,
                    shares_keys ? confirmations - 1 : kDeepest);
    if (!plan_.has_bad_luck) {
      weather.calm();
    }
    const std::vector<std::string> own_keys(keys_.begin(), keys_.begin() + 2);
    const std::vector<std::string> other_keys(keys_.begin() + 2, keys_.end());
    PayingProject own("the person", gateway_, witness_, story_, own_keys, confirmations);
    PayingProject other("the neighbour", gateway_, witness_, story_,
                        shares_keys ? own_keys : other_keys, confirmations);
    if (plan_.seed % 4 >= 2) {
      own.use_signer(signer_.url());
      other.use_signer(signer_.url());
    }
    std::thread neighbour([&] { pay_beside(other); });
    Person person(own, witness_, story_, wishes_, payments_, plan_.seed + 2);
    own.write_recipe("pay", payments_);
    if (plan_.has_bad_luck) {
      person.pay_through_bad_luck(kSessions);
    }
    story_.tell("from here on all is well: the node mines, the gateway answers, nobody is killed");
    gateway_.calm();
    signer_.calm();
    weather.calm();
    is_calm_ = true;
    person.bring_to_its_end(kPatience);
    neighbour.join();
    if (!shares_keys) {
      weather.lose_newest_transaction();
    }
    close(own, "c", [] {});
    if (!shares_keys) {
      // Only the final check can notice this loss, and a run checks only its own payments. So the
      // run before this one has restored those of earlier runs.
      close(own, "e", [&] { weather.lose_newest_transaction(); });
    }
    close(other, "d", [] {});
    weather.stop();
    person.check_promise();
    RoundResult result{.seed = plan_.seed};
    result.payments = judge(own, other);
    for (const PayingProject* project : {&own, &other}) {
      result.kills += project->ended_by(SIGKILL);
      result.stops += project->ended_by(SIGINT) + project->ended_by(SIGTERM);
    }
    result.causes = story_.causes();
    result.story = story_.text();
    result.answers = gateway_.given();
    result.answers.merge(signer_.responses());
    return result;
  }

 private:
  void saw_bytes(const SignedBytes& bytes) {
    witness_.saw_bytes(bytes);
    if (signer_.has_altered(bytes.hash)) {
      story_.complain("a transaction that the signer altered was sent", bytes.hash);
    }
    story_.tell(fmt::format("somebody sends {}, nonce {} ({}…)", name_of(bytes.to), bytes.nonce,
                            bytes.hash.substr(0, 10)));
  }

  std::string name_of(const std::string& receiver) const {
    for (const auto* payments : {&payments_, &neighbours_}) {
      for (const Payment& payment : *payments) {
        if (payment.receiver == receiver) {
          return fmt::format("{} of the {} sender", payment.name,
                             payment.sender == 0 ? "first" : "second");
        }
      }
    }
    const bool is_void = std::ranges::count(senders_, receiver) > 0;
    return is_void ? "an empty transfer of " + receiver.substr(0, 8)
                   : "a last payment to " + receiver;
  }

  /// The second store: killed a few times, resumed until it is done.
  void pay_beside(PayingProject& project) {
    std::mt19937_64 random(plan_.seed + 3);
    project.write_recipe("pay", neighbours_);
    std::vector<std::string> command = {"run", "pay.lua"};
    for (int session = 0, calm = 0; calm <= kPatience; ++session) {
      std::optional<Kill> kill;
      if (session < kNeighboursKills && plan_.has_bad_luck) {
        kill = {.signal = SIGKILL, .time = std::chrono::milliseconds(500 + random() % 3000)};
      }
      calm += is_calm_ ? 1 : 0;
      if (project.type(command, kill) == 0) {
        return;
      }
      if (const std::string run = project.newest_run(); !run.empty()) {
        command = project.way_on(run);
      }
    }
    story_.complain("a run does not come to its end", "the neighbour's");
  }

  /// One more payment of each sender, which sends what a reorganisation took away.
  void close(PayingProject& project, const std::string& letter,
             const std::function<void()>& before_end) {
    const std::vector<Payment> last = make_payments(plan_.seed, letter, 2);
    project.write_recipe("last", last);
    if (const int exit = project.run_with_pause("last", before_end); exit != 0) {
      story_.complain("a payment fails where nothing is wrong", fmt::format("exit {}", exit));
    }
    for (const Payment& payment : last) {
      wishes_.ask(payment.name);
      last_.push_back(payment);
    }
  }

  int judge(const PayingProject& own, const PayingProject& other) {
    Judge judge(node_, story_, senders_);
    for (const Payment& payment : neighbours_) {
      wishes_.ask(payment.name);
    }
    judge.check(payments_, wishes_, own.said() + own.pages(),
                [&](const Payment& payment) { return own.record_of(payment); });
    judge.check(neighbours_, wishes_, other.said() + other.pages(),
                [&](const Payment& payment) { return other.record_of(payment); });
    judge.check(last_, wishes_, "", [](const Payment&) { return std::string(); });
    judge.check_rest();
    return judge.payments();
  }

  const RoundPlan plan_;
  std::mt19937_64 random_;
  const std::vector<Payment> payments_ = make_payments(plan_.seed, "p", plan_.payments);
  const std::vector<Payment> neighbours_ = make_payments(plan_.seed, "n", kNeighbours);
  std::vector<Payment> last_;
  std::vector<std::string> keys_, senders_;
  Story story_;
  Witness witness_;
  Wishes wishes_;
  std::atomic<bool> is_calm_{false};
  FaultySigner signer_{plan_.seed + 4, story_};
  test::Node node_;
  Gateway gateway_;  ///< last: its thread uses the rest
};

}  // namespace

RoundResult play(const RoundPlan& plan) {
  return Round(plan).play();
}

}  // namespace runbook::campaign
