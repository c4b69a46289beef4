// Enumerates every causal history of a few updates on three replicas. At each point a
// replica must match the type's definition (protocols/crdt/checks/true_history.h), and
// so must an observer that has received every update.
//
// SEEDBED_UPDATES=6 tries histories of up to six updates, which takes minutes; four take a second.
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <string>
#include <vector>

#include "protocols/crdt/checks/true_history.h"
#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {
namespace {

constexpr size_t kReplicas = 3;

ReplicaId replica(size_t index) {
  return clocks::replica_of(NodeId{static_cast<uint32_t>(index + 1)}, 1);
}

struct Type {
  std::string name;
  std::string object;  // the object to read
  std::vector<Wish> wishes;
};

class Explorer {
 public:
  Explorer(const Type& type, size_t most) : type_(type), most_(most) {}

  uint64_t run() {
    World world;
    go_on(world, kReplicas, 0);
    return histories_;
  }

 private:
  struct World {
    std::array<Store, kReplicas> stores;
    std::vector<Update> updates;
  };

  // `last` is the replica that made the previous update, which the next need
  // not have seen. Two concurrent updates are tried in one order only.
  void go_on(const World& world, size_t last, size_t made) {
    if (made == most_) return;
    for (size_t at = 0; at < kReplicas; ++at) see_more(world, at, 0, last, made);
  }

  // Replica `at` applies some of the updates from `next` on, and then makes one.
  void see_more(const World& world, size_t at, size_t next, size_t last, size_t made) {
    if (next < world.updates.size()) {
      see_more(world, at, next + 1, last, made);
      const Update& update = world.updates[next];
      const Store& store = world.stores[at];
      if (store.seen().contains(update.dot) || !store.is_ready_for(update)) return;
      World more = world;
      more.stores[at].apply(update);
      see_more(more, at, next + 1, last, made);
      return;
    }
    const bool saw_last =
        world.updates.empty() || world.stores[at].seen().contains(world.updates.back().dot);
    if (!saw_last && at < last) return;
    for (const Wish& wish : type_.wishes) make(world, at, wish, made);
  }

  void make(const World& world, size_t at, Wish wish, size_t made) {
    World next = world;
    Store& store = next.stores[at];
    wish.now = static_cast<int64_t>(100 * (kReplicas - at) + made);  // clocks differ
    std::optional<Change> change = change_for(wish, store, replica(at));
    ASSERT_TRUE(change);
    Deed deed;
    deed.dot = store.seen().next(replica(at));
    deed.seen = store.seen();
    deed.key = wish.key;
    deed.function = wish.function;
    deed.argument = wish.argument;
    deed.amount = wish.amount;
    deed.stamp = wish.now;
    history_.add({deed});
    next.updates.push_back(store.make(replica(at), *std::move(change)));
    ++histories_;
    judge(store);
    Store all;
    for (const Store& one : next.stores) all.join(one);
    judge(all);
    if (!::testing::Test::HasFailure()) go_on(next, at, made + 1);
  }

  void judge(const Store& store) {
    EXPECT_EQ(value_of(store, type_.object), history_.value(type_.object, store.seen()))
        << "history " << histories_ << ", having seen " << to_string(store.seen());
  }

  const Type& type_;
  size_t most_;
  TrueHistory history_;
  uint64_t histories_ = 0;
};

const std::vector<Type>& types_to_try() {
  static const std::vector<Type> kTypes = [] {
    std::vector<Type> types;
    for (const std::string set : {"set:x", "strict-set:x", "once-set:x"}) {
      types.push_back({set,
                       set,
                       {{.key = set, .function = "add", .argument = "1"},
                        {.key = set, .function = "remove", .argument = "1"}}});
    }
    for (const std::string flag : {"flag:x", "strict-flag:x"}) {
      types.push_back(
          {flag,
           flag,
           {{.key = flag, .function = "enable"}, {.key = flag, .function = "disable"}}});
    }
    types.push_back({"total:x",
                     "total:x",
                     {{.key = "total:x", .function = "increment", .amount = 2},
                      {.key = "total:x", .function = "decrement", .amount = 1}}});
    for (const std::string key : {"register:x", "siblings:x", "log:x"}) {
      const std::string function = key == "log:x" ? "add" : "write";
      types.push_back({key,
                       key,
                       {{.key = key, .function = function, .argument = "1"},
                        {.key = key, .function = function, .argument = "2"}}});
    }
    types.push_back({"cart:x",
                     "cart:x",
                     {{.key = "cart:x/pear", .function = "increment", .amount = 2},
                      {.key = "cart:x/pear", .function = "delete"}}});
    types.push_back({"map:x",
                     "map:x",
                     {{.key = "map:x/set:y", .function = "add", .argument = "1"},
                      {.key = "map:x/set:y", .function = "remove", .argument = "1"},
                      {.key = "map:x/set:y", .function = "delete"}}});
    return types;
  }();
  return kTypes;
}

class AllHistories : public ::testing::TestWithParam<Type> {};

TEST_P(AllHistories, HoldWhatTheDefinitionSays) {
  const char* most = std::getenv("SEEDBED_UPDATES");
  const uint64_t histories = Explorer(GetParam(), most == nullptr ? 4 : std::stoul(most)).run();
  RecordProperty("histories", std::to_string(histories));
  EXPECT_GT(histories, 100U);
  std::printf("%s: %lu histories\n", GetParam().name.c_str(), histories);
}

std::string name_of(const ::testing::TestParamInfo<Type>& info) {
  std::string name = info.param.name.substr(0, info.param.name.find(':'));
  for (char& c : name) c = c == '-' ? '_' : c;
  return name;
}

INSTANTIATE_TEST_SUITE_P(EveryType, AllHistories, ::testing::ValuesIn(types_to_try()), name_of);

}  // namespace
}  // namespace seedbed::crdt
