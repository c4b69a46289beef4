// For all types and updates, joins are idempotent, commutative and associative,
// and updates only add to what a store has seen.
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/store.h"
#include "protocols/crdt/core/summary.h"
#include "sim/core/hash.h"

namespace seedbed::crdt {
namespace {

constexpr uint64_t kSeeds = 200;
constexpr size_t kReplicas = 3;

Store joined(Store mine, const Store& theirs) {
  mine.join(theirs);
  return mine;
}

// Three replicas that update objects of all types and synchronise occasionally.
class Crowd {
 public:
  explicit Crowd(uint64_t seed) : seed_(seed) {
    for (int i = 0; i < 40; ++i) {
      const size_t at = draw(kReplicas);
      if (draw(4) == 0) {
        stores[at].join(stores[draw(kReplicas)]);
      } else {
        change(at);
      }
    }
  }

  std::array<Store, kReplicas> stores;

 private:
  size_t draw(size_t below) { return mix(seed_, ++draws_) % below; }

  void change(size_t at) {
    static const std::vector<Wish> kWishes{
        {.key = "set:a", .function = "add"},
        {.key = "set:a", .function = "remove"},
        {.key = "strict-set:a", .function = "add"},
        {.key = "strict-set:a", .function = "remove"},
        {.key = "once-set:a", .function = "add"},
        {.key = "once-set:a", .function = "remove"},
        {.key = "register:a", .function = "write"},
        {.key = "siblings:a", .function = "write"},
        {.key = "total:a", .function = "increment", .amount = 3},
        {.key = "map:a/counter:b", .function = "increment", .amount = 2},
        {.key = "map:a/set:b", .function = "add"},
        {.key = "map:a/counter:b", .function = "delete"},
        {.key = "map:a/set:b", .function = "delete"},
        {.key = "text:a", .function = "insert"},
        {.key = "cart:a", .function = "checkout"},
        {.key = "cart:a", .function = "add"}};
    Wish wish = kWishes[draw(kWishes.size())];
    wish.argument = std::string(1, static_cast<char>('p' + draw(3)));
    wish.now = static_cast<int64_t>(draw(100));
    const ReplicaId replica = clocks::replica_of(NodeId{static_cast<uint32_t>(at + 1)}, 1);
    std::optional<Change> change = change_for(wish, stores[at], replica);
    ASSERT_TRUE(change) << wish.key;
    const VersionVector before = stores[at].seen();
    stores[at].make(replica, *std::move(change));
    EXPECT_EQ(compare(before, stores[at].seen()), clocks::Order::kBefore);
  }

  uint64_t seed_;
  uint64_t draws_ = 0;
};

TEST(StoreLaws, JoinIsIdempotentCommutativeAndAssociative) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const auto& [a, b, c] = Crowd(seed).stores;
    ASSERT_EQ(joined(a, a), a) << "seed " << seed;
    ASSERT_EQ(joined(a, b), joined(b, a)) << "seed " << seed;
    ASSERT_EQ(joined(joined(a, b), c), joined(a, joined(b, c))) << "seed " << seed;
    ASSERT_EQ(joined(joined(a, b), b), joined(a, b)) << "seed " << seed;
  }
}

TEST(StoreLaws, AStateIsTheSameIfOnlyTheDifferencesAreTold) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const auto& [a, b, c] = Crowd(seed).stores;
    const std::vector<std::string> wanted = differing(summary_of(a), summary_of(b));
    Store::Paths paths = b.paths();
    std::erase_if(paths, [&](const auto& place) {
      return std::find(wanted.begin(), wanted.end(), outermost(place.first)) == wanted.end();
    });
    Store::Texts texts = b.texts();
    std::erase_if(texts, [&](const auto& place) {
      return std::find(wanted.begin(), wanted.end(), place.first) == wanted.end();
    });
    const Store part = Store::restored(paths, texts, b.seen(), Rules());
    const std::optional<Store> whole = completed(part, wanted, summary_of(b), a);
    ASSERT_TRUE(whole) << "seed " << seed;
    ASSERT_EQ(*whole, b) << "seed " << seed;
  }
}

TEST(StoreLaws, AnObjectByItselfHasTheHashOfTheSummary) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    Store store = Crowd(seed).stores[0];
    // Its path lies between "map:a" and the fields of that map.
    const Wish wish{.key = "map:a-/set:a", .function = "add", .argument = "x"};
    const ReplicaId replica = clocks::replica_of(NodeId{9}, 1);
    store.make(replica, *change_for(wish, store, replica));
    for (const auto& [key, hash] : summary_of(store)) {
      ASSERT_EQ(hash_of(store, key), hash) << "seed " << seed;
    }
    ASSERT_FALSE(hash_of(store, "set:")) << "seed " << seed;
  }
}

}  // namespace
}  // namespace seedbed::crdt
