// What every store promises about named leases. A local store compares the times that its caller
// passes; a shared store uses the clock of the database.

#include <chrono>
#include <cstdint>
#include <optional>
#include <thread>

#include "engine/base/clock.h"
#include "engine/store/store.h"
#include "tests/engine/store/contract_fixture.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

constexpr std::int64_t kLeaseHour = 3'600'000;

TEST_CASE("A lease has one live holder, and its token grows with every change of hands",
          "[store]") {
  const ContractFixture f;
  const Lease first = f.store->acquire_lease("eth", "a", 1'000, kLeaseHour).value();
  CHECK(first.expires == 1'000 + kLeaseHour);
  CHECK_FALSE(f.store->acquire_lease("eth", "b", 1'001, kLeaseHour));
  CHECK(f.store->find_lease("eth").value().holder == "a");
  CHECK(f.store->acquire_lease("another name", "b", 1'001, kLeaseHour));

  const Lease renewed = f.store->acquire_lease("eth", "a", 1'400, 1).value();
  CHECK(renewed.token == first.token);
  CHECK(renewed.expires == 1'401);

  std::this_thread::sleep_for(std::chrono::milliseconds(2));  // it expires by both clocks
  CHECK(f.store->find_lease("eth").value().holder == "a");
  const Lease taken_over = f.store->acquire_lease("eth", "b", 1'402, kLeaseHour).value();
  CHECK(taken_over.token > renewed.token);

  f.store->release_lease(renewed);  // it has another holder, so nothing happens
  CHECK(f.store->find_lease("eth").value().holder == "b");
  f.store->release_lease(taken_over);
  CHECK_FALSE(f.store->find_lease("eth"));

  CHECK(f.store->acquire_lease("eth", "a", 1'403, kLeaseHour).value().token > taken_over.token);
}

TEST_CASE("The caller's clock ends a lease only in a local store", "[store]") {
  const ContractFixture f;
  const Timestamp end = f.store->acquire_lease("eth", "a", 1'000, kLeaseHour).value().expires;
  CHECK_FALSE(f.store->acquire_lease("eth", "b", end - 1, kLeaseHour));
  const bool is_taken = f.store->acquire_lease("eth", "b", end, kLeaseHour).has_value();
  CHECK(is_taken == (f.store->shared() == nullptr));
}

}  // namespace
}  // namespace runbook
