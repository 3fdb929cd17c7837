// What the engine does for primitives beyond one call: which calls are the same call, leases in
// turn, what a module keeps, and targets that say what is different.

#include <fmt/format.h>

#include <cstdlib>
#include <map>

#include "engine/base/secrets/secret.h"
#include "engine/base/unusable.h"
#include "engine/lua/calls/outcome.h"
#include "modules/modules.h"
#include "tests/engine/recipe/asked_run.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

using namespace std::chrono_literals;

struct Till {
  int paid = 0;
  int inside = 0;
  int most_inside = 0;
  std::vector<std::string> order;
};
Till* till = nullptr;

struct Counted {
  int calls = 0;
};

Json who_is_paid(Call& call) {
  return call.options().at("to");
}

Task<Json> pay(Call& call) {
  ++till->paid;
  co_return Json{{"to", call.text("to")}, {"calls", ++call.host().of_session<Counted>().calls}};
}

Task<Intent> take_turn(Call& call) {
  co_await call.lease("till", 5s);
  till->most_inside = std::max(till->most_inside, ++till->inside);
  till->order.push_back(call.text("to"));
  co_await call.host().loop.sleep(1ms, call.cancel());
  const std::vector<OpenIntent> open = co_await call.open_intents("till");
  --till->inside;
  co_return Intent{.data = Json{{"number", open.size()}}, .resource = "till"};
}

Task<Json> number_of(Call& call) {
  // So that the intent stays open while the others take their turns.
  co_await call.host().loop.sleep(200ms, call.cancel());
  co_return call.intent().at("number");
}

Task<Json> do_nothing(Call& /*call*/) {
  co_return nullptr;
}

/// Its intent says which attempt it is, and what the earlier ones said.
Task<Intent> look_back(Call& call) {
  Json before = Json::array();
  for (const Json& intent : call.failed_intents()) {
    before.push_back(intent.at("attempt"));
  }
  const char* attempt = before.empty() ? "first" : before.size() == 1 ? "second" : "third";
  co_return Intent{.data = {{"attempt", attempt}, {"before", before}}, .resource = ""};
}

Task<Json> succeed_at_last(Call& call) {
  const Json intent = call.intent();
  if (intent.at("attempt") != "third") {
    throw Error(Code::process_failed, "not yet").with_effect(EffectDone::none);
  }
  co_return intent.at("before");
}

Task<Json> pay_late(Call& /*call*/) {
  if (++till->paid == 1) {
    throw Error(Code::http_timed_out, "lost");
  }
  co_return "paid";
}

Task<Outcome> tell_nothing(Call& /*call*/) {
  co_return Outcome::cannot_tell("nothing is seen");
}

Function function_of(std::string_view name) {
  Function function;
  function.name = name;
  function.effect = Effect::once;
  function.summary = "Pays.";
  function.options = {{.name = "to", .help = "whom"}, {.name = "via", .help = "by which way"}};
  return function;
}

class Shop {
 public:
  explicit Shop(const std::string& recipe) : run(recipe) {
    till = &till_;
    Function paying = function_of("pay");
    paying.identity = who_is_paid;
    paying.run = pay;
    Function queueing = function_of("queue");
    queueing.prepare = take_turn;
    queueing.run = number_of;
    Module module;
    module.name = "shop";
    Function hurrying = function_of("hurry");
    hurrying.prepare = take_turn;
    hurrying.run = do_nothing;
    Function insisting = function_of("insist");
    insisting.prepare = look_back;
    insisting.run = succeed_at_last;
    Function late = function_of("late");
    late.options.push_back({.name = "env", .type = Type::table, .help = "its variables"});
    late.run = pay_late;
    late.probe = tell_nothing;
    module.functions = {paying, queueing, hurrying, insisting, late};
    run.modules = {module};
  }
  ~Shop() { till = nullptr; }

  AskedRun run;

 private:
  Till till_;
};

/// Looks like the reference to a secret.
Json claim() {
  return {{"at", {{"$secret", "key"}}}};
}

Task<Json> refuse_badly(Call& /*call*/) {
  throw Error(Code::jsonrpc_error, "no", {}, claim()).with_effect(EffectDone::none);
  co_return nullptr;
}

Task<Json> answer_unusably(Call& /*call*/) {
  throw Unusable(Error(Code::json_invalid, "no JSON", {}, claim()), Json::object());
  co_return nullptr;
}

Task<Json> answer_in_another_form(Call& /*call*/) {
  co_return claim().at("at").get<std::string>();
}

Task<Json> spell_placeholder(Call& call) {
  co_return call.host().secrets->placeholder("key");
}

Task<Json> lose_answer(Call& /*call*/) {
  throw Error(Code::http_timed_out, "lost");
  co_return nullptr;
}

Task<Outcome> find_answer(Call& /*call*/) {
  co_return Outcome::done(claim());
}

constexpr const char* kPaying = R"(
local shop = require 'shop'
step('pay', function()
  local paid = shop.pay {{ to = 'ann', via = '{}' }}
  {}
  return paid
end)
)";

}  // namespace

TEST_CASE("a call is the same call by its identity, however else its options differ") {
  Shop shop(fmt::format(kPaying, "cash", "fail 'not yet'"));
  CHECK(shop.run.session().exit == 1);
  shop.run.write(fmt::format(kPaying, "card", ""));
  CHECK(shop.run.session().exit == 0);
  CHECK(till->paid == 1);
  CHECK(shop.run.result_of("pay") == Json{{"to", "ann"}, {"calls", 1}});
}

TEST_CASE("Nothing that comes from outside becomes a secret, however it is spelled") {
  setenv("KEY", "hunter2secret", 1);
  AskedRun run(R"(
recipe { params = { key = param.secret { env = 'KEY' } } }
local node = require 'node'
step('ask', function()
  local said = { node.lose().at['$secret'] }
  for _, name in ipairs { 'refuse', 'garble', 'misshape' } do
    local _, problem = pcall(node[name])
    said[#said + 1] = problem.detail.at and problem.detail.at['$secret'] or problem.code
  end
  said[#said + 1] = node.spell()
  return said
end)
)");
  Module node;
  node.name = "node";
  const std::map<std::string_view, Task<Json> (*)(Call&)> functions = {
      {"refuse", refuse_badly},
      {"garble", answer_unusably},
      {"misshape", answer_in_another_form},
      {"lose", lose_answer},
      {"spell", spell_placeholder}};
  for (const auto& [name, work] : functions) {
    Function function = function_of(name);
    function.effect = work == answer_in_another_form ? Effect::read : Effect::once;
    function.run = work;
    function.probe = work == lose_answer ? find_answer : nullptr;
    node.functions.push_back(function);
  }
  run.modules = {node};
  CHECK(run.session().exit == 0);
  CHECK(run.result_of("ask") == Json{"key", "key", "key", "RB1403", "[secret key]"});
  unsetenv("KEY");
}

TEST_CASE("A call that was interrupted with a secret that is now unset is decided by a person") {
  setenv("KEY", "hunter2secret", 1);
  Shop shop(R"(
local shop = require 'shop'
step('pay', function()
  return shop.late { to = 'ann', env = { TOKEN = secret('token', { env = 'KEY' }) } }
end)
)");
  CHECK(shop.run.session().exit == 11);
  unsetenv("KEY");
  const RunReport resumed = shop.run.session();
  CHECK(resumed.exit == 11);
  CHECK(error_of(resumed).code == Code::outcome_unknown);
  CHECK_THAT(error_of(resumed).message, ContainsSubstring("set KEY to the value"));
  setenv("KEY", "hunter2secret", 1);
  shop.run.steer_now(Instruction::Kind::not_done, "pay");
  CHECK(shop.run.session().exit == 0);
  CHECK(shop.run.result_of("pay") == "paid");
  unsetenv("KEY");
}

TEST_CASE("What is no outcome, and options of another type, are refused by their names") {
  expect_error(Code::option_invalid, [] { lua::read_outcome({{"kind", 5}}); });
  AskedRun run(R"(
step('try', function()
  local codes = {}
  for i, call in ipairs {
    function() secret('token', { env = 5 }) end,
    function() attach('recipe.lua', { caption = 5 }) end,
    function() fail { 'no', exit = 'two' } end,
  } do
    local _, problem = pcall(call)
    codes[i] = problem.code
  end
  return codes
end)
)");
  CHECK(run.session().exit == 0);
  CHECK(run.result_of("try") == Json{"RB0306", "RB0306", "RB0306"});
}

TEST_CASE("calls of one session hold a lease in turn, and each sees the intents of those before") {
  Shop shop(R"(
local shop = require 'shop'
each('item', { 'a', 'b', 'c', 'd' }, { jobs = 4 }, function(item) return shop.queue { to = item } end)
)");
  CHECK(shop.run.session().exit == 0);
  CHECK(till->most_inside == 1);
  CHECK(till->order == std::vector<std::string>{"a", "b", "c", "d"});
  for (int i = 0; i < 4; ++i) {
    CHECK(shop.run.result_of(std::string("item/") + "abcd"[i]) == i);
  }
  CHECK_FALSE(shop.run.store->find_lease("till"));
}

TEST_CASE("a lease that another run holds is waited for, and then names that run") {
  Shop shop(R"(
local shop = require 'shop'
step('queue', function() return shop.queue { to = 'a' } end)
)");
  const Timestamp now = shop.run.clock.now();
  REQUIRE(shop.run.store->acquire_lease("till", "other-run", now, 60'000));
  const RunReport report = shop.run.session();
  REQUIRE(report.error);
  CHECK(report.error->code == Code::lock_held);
  CHECK(report.error->message == "till is held by run other-run");
  // By this the other run knows that it has to make a pause between two of its calls.
  const std::optional<Lease> waiting = shop.run.store->find_lease("till/waiting");
  REQUIRE(waiting);
  CHECK(waiting->holder == shop.run.run);
}

TEST_CASE("steps in a row take a lease at once, unless another run waits for it") {
  const auto time_taken = [](bool another_waits) {
    Shop shop(R"(
local shop = require 'shop'
for i = 1, 6 do step('item ' .. i, function() return shop.hurry { to = 'a' } end) end
)");
    if (another_waits) {
      REQUIRE(
          shop.run.store->acquire_lease("till/waiting", "other-run", shop.run.clock.now(), 60'000));
    }
    const auto begun = shop.run.clock.steady();
    CHECK(shop.run.session().exit == 0);
    return shop.run.clock.steady() - begun;
  };
  CHECK(time_taken(true) - time_taken(false) > 600ms);  // of a pause of 300 ms between two
}

TEST_CASE("a call is told what the step has tried before") {
  Shop shop(R"(
local shop = require 'shop'
step('try', { retry = { attempts = 3, initial = '1ms' } }, function() return shop.insist { to = 'a' } end)
)");
  CHECK(shop.run.session().exit == 0);
  CHECK(shop.run.result_of("try") == Json::array({"first", "second"}));
}

TEST_CASE("what a module keeps for a session begins anew with the next") {
  Shop shop(R"(
local shop = require 'shop'
step('one', function() return shop.pay { to = 'ann' }.calls end)
step('two', function() return shop.pay { to = 'ben' }.calls end)
gate 'on'
step('three', function() return shop.pay { to = 'cy' }.calls end)
)");
  shop.run.session();
  shop.run.typed = std::deque<std::optional<std::string>>{"a"};
  CHECK(shop.run.session().exit == 0);
  CHECK(shop.run.result_of("two") == 2);
  CHECK(shop.run.result_of("three") == 1);
}

TEST_CASE("a target's verify says what is different, and which step is to be done again") {
  AskedRun run(R"(
target('chain', function() return 1 end, function(recorded, calls)
  if recorded == 1 and #calls == 0 then
    return { message = 'the contract is gone', step = 'deploy it' }
  end
end)
step('deploy it', function() return 1 end)
step('fail', function() fail 'here' end)
)");
  CHECK(run.session().exit == 1);
  const RunReport report = run.session();
  CHECK(report.exit == 12);
  REQUIRE(report.error);
  CHECK(report.error->code == Code::target_changed);
  CHECK(report.error->message == "chain: the contract is gone");
  CHECK_THAT(report.error->hint,
             ContainsSubstring("runbook rewind " + run.run + " --to 'deploy it'"));
}

TEST_CASE("a resumed run with nothing left to do looks at its targets before it is done") {
  AskedRun run(R"(
target('chain', function() return 1 end, function() return 'another chain' end)
step('deploy it', function() return 1 end)
gate 'on'
)");
  CHECK(run.session().exit == 10);
  run.steer_now(Instruction::Kind::approve, "on");
  const RunReport report = run.session();
  CHECK(report.exit == 12);
  REQUIRE(report.error);
  CHECK(report.error->message == "chain: another chain");
}

TEST_CASE("a value of the project is found however its key is spelled") {
  AskedRun run(R"(
local state = require 'state'
step('put', function()
  state.put('token/0x00000000000000000000000000000000deadbeef', 1)
  state.put('Zo\u{eb}', 2)
end)
step('get', function()
  return { state.get 'token/0x00000000000000000000000000000000DeaDBeef', state.get 'Zoe\u{308}',
    state.get('token/0x00000000000000000000000000000000deadbeee', 3) }
end)
)");
  run.modules.push_back(state_module());
  CHECK(run.session().exit == 0);
  CHECK(run.result_of("get") == Json::array({1, 2, 3}));
}

}  // namespace runbook
