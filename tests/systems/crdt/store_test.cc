// How each type resolves concurrent updates, tested on bare stores.
#include "protocols/crdt/core/store.h"

#include <gtest/gtest.h>

#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/sets.h"

namespace seedbed::crdt {
namespace {

constexpr ReplicaId kA = clocks::replica_of(NodeId{1}, 1);
constexpr ReplicaId kB = clocks::replica_of(NodeId{2}, 1);

// Two replicas that start in sync.
class TwoReplicas : public ::testing::Test {
 protected:
  static Update change(Store* store, ReplicaId replica, Wish wish) {
    std::optional<Change> change = change_for(wish, *store, replica);
    EXPECT_TRUE(change) << wish.function;
    return store->make(replica, change.value_or(Change()));
  }
  void meet() {
    a.join(b);
    b.join(a);
    EXPECT_EQ(a, b);
  }
  std::string value(std::string_view key) {
    meet();
    return value_of(a, key);
  }

  Store a;
  Store b;
};

TEST_F(TwoReplicas, FieldsAreSortedByNameAlsoIfOneIsAPrefixOfAnother) {
  change(&a, kA, {.key = "map:x/map:f/flag:on", .function = "enable"});
  change(&a, kA, {.key = "map:x/map:f-/flag:on", .function = "enable"});
  EXPECT_EQ(value("map:x"), "{map:f: {flag:on: on}, map:f-: {flag:on: on}}");
}

TEST_F(TwoReplicas, AnArticleThatIsListedTwiceIsAddedTwice) {
  change(&a, kA, {.key = "cart:x", .function = "add", .argument = "plum apple plum"});
  EXPECT_EQ(value("cart:x"), "{apple: 1, plum: 2}");
}

TEST_F(TwoReplicas, AdditionsWinOverConcurrentRemovalsInASet) {
  change(&a, kA, {.key = "set:x", .function = "add", .argument = "red"});
  meet();
  change(&a, kA, {.key = "set:x", .function = "remove", .argument = "red"});
  change(&b, kB, {.key = "set:x", .function = "add", .argument = "red"});
  EXPECT_EQ(value("set:x"), R"({"red"})");
  change(&b, kB, {.key = "set:x", .function = "remove", .argument = "red"});
  EXPECT_EQ(value("set:x"), "{}");
  EXPECT_TRUE(a.paths().empty());  // nothing is kept of what was removed
}

TEST_F(TwoReplicas, RemovalsWinOverConcurrentAdditionsInAStrictSet) {
  change(&a, kA, {.key = "strict-set:x", .function = "add", .argument = "red"});
  meet();
  change(&a, kA, {.key = "strict-set:x", .function = "remove", .argument = "red"});
  change(&b, kB, {.key = "strict-set:x", .function = "add", .argument = "red"});
  EXPECT_EQ(value("strict-set:x"), "{}");
  change(&b, kB, {.key = "strict-set:x", .function = "add", .argument = "red"});
  EXPECT_EQ(value("strict-set:x"), R"({"red"})");
}

TEST_F(TwoReplicas, ConcurrentWritesStaySideBySideUntilSomebodyWhoHasSeenBothWrites) {
  change(&a, kA, {.key = "siblings:x", .function = "write", .argument = "1"});
  change(&b, kB, {.key = "siblings:x", .function = "write", .argument = "2"});
  EXPECT_EQ(value("siblings:x"), R"({"1", "2"})");
  change(&b, kB, {.key = "siblings:x", .function = "write", .argument = "3"});
  EXPECT_EQ(value("siblings:x"), R"({"3"})");
}

TEST_F(TwoReplicas, TheFasterClockWinsOnlyWhereNobodyHadSeenTheOther) {
  change(&a, kA, {.key = "register:x", .function = "write", .argument = "1", .now = 900});
  change(&b, kB, {.key = "register:x", .function = "write", .argument = "2", .now = 100});
  EXPECT_EQ(value("register:x"), R"("1")");
  change(&b, kB, {.key = "register:x", .function = "write", .argument = "3", .now = 200});
  EXPECT_EQ(value("register:x"), R"("3")");
}

TEST_F(TwoReplicas, AnArticleThatIsRemovedComesBackWithWhatWasOrderedMeanwhile) {
  change(&a, kA, {.key = "cart:ann/apple", .function = "increment", .amount = 5});
  meet();
  change(&a, kA, {.key = "cart:ann/apple", .function = "delete"});
  change(&b, kB, {.key = "cart:ann/apple", .function = "increment", .amount = 2});
  EXPECT_EQ(value("cart:ann"), "{apple: 2}");
}

TEST_F(TwoReplicas, ARemovedFieldTakesAllThatWasSeenOfItHoweverDeep) {
  change(&a, kA, {.key = "map:x/map:y/set:z", .function = "add", .argument = "old"});
  change(&a, kA, {.key = "map:x/register:n", .function = "write", .argument = "name"});
  meet();
  change(&a, kA, {.key = "map:x/map:y", .function = "delete"});
  change(&b, kB, {.key = "map:x/map:y/set:z", .function = "add", .argument = "new"});
  EXPECT_EQ(value("map:x"), R"({map:y: {set:z: {"new"}}, register:n: "name"})");
}

TEST_F(TwoReplicas, AnUpdateWaitsForWhatItsMakerHadSeen) {
  const Update first = change(&a, kA, {.key = "set:x", .function = "add", .argument = "1"});
  const Update second = change(&a, kA, {.key = "set:x", .function = "add", .argument = "2"});
  EXPECT_FALSE(b.is_ready_for(second));
  EXPECT_TRUE(b.apply(first));
  EXPECT_TRUE(b.apply(second));
  EXPECT_FALSE(b.apply(second));  // a duplicate has no effect
  EXPECT_EQ(a, b);
}

TEST_F(TwoReplicas, RefusesWhatATypeCannotDo) {
  EXPECT_FALSE(change_for({.key = "log:x", .function = "remove", .argument = "1"}, a, kA));
  EXPECT_FALSE(change_for({.key = "set:x", .function = "write", .argument = "1"}, a, kA));
  EXPECT_FALSE(change_for({.key = "set:x", .function = "delete"}, a, kA));
  EXPECT_FALSE(change_for({.key = "nonsense:x", .function = "add"}, a, kA));
}

}  // namespace
}  // namespace seedbed::crdt
