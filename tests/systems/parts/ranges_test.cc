// Key ranges, their leases, and the checks of timestamps. The systems' own tests run them on
// groups.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/ranges/checks/invariants.h"

namespace seedbed::ranges {
namespace {

using mvcc::Timestamp;

constexpr NodeId kFirst{1};
constexpr NodeId kSecond{2};

Timestamp ms(int64_t count) { return Timestamp::at(WallTime(count * 1ms)); }
ClockBounds between(int64_t earliest, int64_t latest) { return {ms(earliest), ms(latest)}; }

Layout three_ranges() {
  return {.servers = {kFirst, kSecond, NodeId{3}}, .replicas = 2, .first_ranges = 3, .splits = 1};
}

TEST(RangeLayout, EveryKeyIsInTheOneRangeThatTheDirectoryNames) {
  const Directory directory(three_ranges());
  std::set<RangeId> used;
  for (int i = 0; i < 100; ++i) {
    const std::string key = stored_key(std::to_string(i));
    EXPECT_EQ(client_key(key), std::to_string(i));
    used.insert(directory.range_of(key));
    for (const Descriptor& range : three_ranges().first_descriptors()) {
      EXPECT_EQ(range.contains(key), range.id == directory.range_of(key)) << key;
    }
  }
  EXPECT_EQ(used.size(), 3u);
}

TEST(RangeLayout, AChildHasTheMembersOfItsParent) {
  const Layout layout = three_ranges();
  EXPECT_EQ(layout.child_of(3), 6u);
  EXPECT_EQ(layout.child_of(6), std::nullopt);
  EXPECT_EQ(layout.members_of(6), (std::vector{kFirst, NodeId{3}}));
  EXPECT_EQ(layout.members_of(6), layout.members_of(3));
}

TEST(RangeLayout, AnOldDescriptorDoesNotUndoASplit) {
  Directory directory(three_ranges());
  directory.learn({.id = 4, .start = "20/", .end = "55/"});
  directory.learn(three_ranges().first_descriptors().front());
  EXPECT_EQ(directory.range_of("1f/k"), 1u);
  EXPECT_EQ(directory.range_of("20/k"), 4u);
}

// It is n1's, until 510 ms.
Lease first_lease() {
  return LeaseRules(500ms).acquire(Lease(), kFirst, 1, between(0, 10)).value();
}

TEST(RangeLease, TheHolderStopsBeforeAnotherReplicaMayBegin) {
  const LeaseRules rules(500ms);
  EXPECT_TRUE(rules.is_valid(first_lease(), between(499, 509)));
  EXPECT_FALSE(rules.is_valid(first_lease(), between(500, 510)));
  EXPECT_EQ(rules.acquire(first_lease(), kSecond, 2, between(509, 519)), std::nullopt);
  EXPECT_EQ(rules.acquire(first_lease(), kSecond, 2, between(510, 520)).value().start, ms(510));
}

TEST(RangeLease, AfterAReleaseTheNextLeaseStartsAtOnceAboveAllThatWasServed) {
  Lease lease = first_lease();
  ASSERT_TRUE(lease.apply(LeaseRules::release(lease, ms(200))));
  EXPECT_FALSE(lease.apply(LeaseRules().extend(first_lease(), between(100, 110))));
  EXPECT_EQ(LeaseRules().acquire(lease, kSecond, 2, between(100, 110)).value().start,
            ms(200).next());
}

TEST(RangeLease, AnExtensionOvertakesAnAcquisitionAndNeverShortens) {
  const LeaseRules rules(500ms);
  Lease lease = first_lease();
  const Lease next = rules.acquire(lease, kSecond, 2, between(510, 520)).value();
  ASSERT_TRUE(lease.apply(rules.extend(lease, between(200, 210))));
  EXPECT_FALSE(lease.apply(next));
  EXPECT_FALSE(lease.apply(first_lease()));
  EXPECT_EQ(lease.expiration, ms(710));
}

TEST(RangeLease, ALogEntryIsAChangeOfTheLeaseOrACommand) {
  EXPECT_EQ(lease_in(entry_of(first_lease())), first_lease());
  const std::string command = entry_of(first_lease());
  EXPECT_EQ(lease_in(entry_of(command)), std::nullopt);
  EXPECT_EQ(command_in(entry_of(command)), command);
}

class TimestampChecks : public ::testing::Test {
 protected:
  // The next event, a millisecond after the last one.
  TraceEvent event(NodeId node = kFirst) {
    ++events_;
    return {.index = EventIndex{events_},
            .time = kStart + static_cast<int64_t>(events_) * 1ms,
            .node = node};
  }
  // A transaction that begins now and writes one key.
  Acknowledgement begin(std::string name, int64_t timestamp, std::string key) {
    return {.transaction = std::move(name),
            .began = fact(event(), ""),
            .timestamp = ms(timestamp),
            .read = {},
            .written = {std::move(key)}};
  }
  void run(const Acknowledgement& transaction) { ledger->acknowledge(event(), transaction); }

  const LedgerPtr ledger = std::make_shared<Ledger>(
      [] { return Watched{.layout = three_ranges(), .interpreter = nullptr}; });

 private:
  uint64_t events_ = 0;
};

TEST_F(TimestampChecks, AReadMustReturnTheNewestVersionAtItsTimestamp) {
  const auto check = make_snapshot_reads(ledger);
  ledger->write(event(), {"T1", "k", ms(10), "a"});
  ledger->write(event(), {"T1", "k", ms(10), "a"});
  ledger->read(event(), {"T2", "k", ms(9), std::nullopt});
  ledger->read(event(), {"T2", "k", ms(10), "a"});
  EXPECT_EQ(check->result().status, CheckStatus::kPass);
  ledger->read(event(), {"T3", "k", ms(11), std::nullopt});
  EXPECT_EQ(check->result().message,
            "T3 reads k at 11.000 ms and gets no value, but before that T1 commits k = \"a\" at "
            "10.000 ms");
}

TEST_F(TimestampChecks, AWriteMustNotAppearBelowARead) {
  const auto check = make_snapshot_reads(ledger);
  ledger->read(event(), {"T1", "k", ms(20), std::nullopt});
  ledger->write(event(), {"T2", "k", ms(20).next(), "a"});
  EXPECT_FALSE(check->violated());
  ledger->write(event(), {"T3", "k", ms(20), "b"});
  EXPECT_TRUE(check->violated());
}

TEST_F(TimestampChecks, TwoTransactionsMustNotWriteAKeyAtOneTimestamp) {
  const auto check = make_snapshot_reads(ledger);
  ledger->write(event(), {"T1", "k", ms(10), "a"});
  ledger->write(event(), {"T2", "k", ms(10), "a"});
  EXPECT_TRUE(check->violated());
}

TEST_F(TimestampChecks, OnlyTheLatestHolderServesAndOnlyBelowItsExpiration) {
  ledger->split(event(), 4, first_lease());
  const auto is_violation = [&](NodeId node, Timestamp timestamp) {
    const auto check = make_disjoint_leases(ledger);
    ledger->serve(event(node), 4, timestamp);
    return check->violated();
  };
  EXPECT_FALSE(is_violation(kFirst, ms(509)));
  EXPECT_TRUE(is_violation(kFirst, ms(510)));
  EXPECT_TRUE(is_violation(kSecond, ms(100)));
}

TEST_F(TimestampChecks, AReleaseMustCoverAllThatWasServed) {
  ledger->split(event(), 4, first_lease());
  const auto check = make_disjoint_leases(ledger);
  auto& leases = static_cast<LedgerCheck&>(*check);
  ledger->serve(event(), 4, ms(200));
  leases.on_lease(event(), 4, LeaseRules::release(first_lease(), ms(200)));
  EXPECT_FALSE(check->violated());
  leases.on_lease(event(), 4, LeaseRules::release(first_lease(), ms(199)));
  EXPECT_TRUE(check->violated());
}

TEST_F(TimestampChecks, OnlyConcurrentTransactionsMayHaveTimestampsInAnyOrder) {
  const auto check = make_external_consistency(ledger);
  const Acknowledgement concurrent = begin("T0", 5, "a");
  run(begin("T1", 20, "a"));
  run(concurrent);
  EXPECT_EQ(check->result().status, CheckStatus::kPass);
  run(begin("T2", 10, "b"));
  EXPECT_EQ(check->result().message,
            "T1 was acknowledged at true time 3.000 ms and T2 began at 5.000 ms, but T1 has "
            "timestamp 20.000 ms and T2 has 10.000 ms");
}

TEST_F(TimestampChecks, OrderByKeyExcusesAReversalOnlyWithoutASharedKey) {
  const auto silent = make_external_consistency(ledger);
  const auto telling = make_external_consistency(ledger, "W1");
  const auto run_by_key = [&](Acknowledgement transaction) {
    transaction.is_ordered_by_key = true;
    run(transaction);
  };
  run_by_key(begin("T1", 20, "a"));
  run_by_key(begin("T2", 10, "b"));
  EXPECT_EQ(silent->result().status, CheckStatus::kPass);
  EXPECT_EQ(telling->result().weakness, "W1");
  run_by_key(begin("T3", 15, "a"));
  EXPECT_TRUE(silent->violated());
  EXPECT_TRUE(telling->violated());
}

}  // namespace
}  // namespace seedbed::ranges
