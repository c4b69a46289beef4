// Which nodes must still make progress when servers and links are lost permanently.
#include "sim/fault/core.h"

#include <gtest/gtest.h>

#include <set>
#include <utility>

namespace seedbed {
namespace {

constexpr NodeId n1{1}, n2{2}, n3{3}, n4{4}, n5{5}, c6{6}, c7{7};
using Nodes = std::vector<NodeId>;

// Five servers and two clients, of which three servers can work.
class CoreTest : public ::testing::Test {
 protected:
  void cut(NodeId one, NodeId other) {
    cuts_.insert({one, other});
    cuts_.insert({other, one});
  }
  void split(const Nodes& some, const Nodes& others) {
    for (const NodeId one : some) {
      for (const NodeId other : others) cut(one, other);
    }
  }
  Nodes off() const { return cut_off(remains); }

  Remains remains{.servers = {n1, n2, n3, n4, n5},
                  .clients = {c6, c7},
                  .least = 3,
                  .linked = [this](NodeId one, NodeId other) {
                    return !cuts_.contains({one, other});
                  }};

 private:
  std::set<std::pair<NodeId, NodeId>> cuts_;
};

TEST_F(CoreTest, HasEverybodyWhileNothingIsCut) { EXPECT_EQ(off(), Nodes{}); }

TEST_F(CoreTest, LeavesOutWhoIsOnTheSmallerSide) {
  split({n1, n2, c6}, {n3, n4, n5, c7});
  EXPECT_EQ(off(), (Nodes{n1, n2, c6}));
}

TEST_F(CoreTest, LeavesOutClientsThatReachItOnlyInPart) {
  split({n1, n2, c6}, {n3, n4, c7});  // n5 is between them
  EXPECT_EQ(off(), (Nodes{n1, n2, c6}));
  remains.judged_by_protocol = true;
  EXPECT_EQ(off(), (Nodes{c6}));
}

TEST_F(CoreTest, AsksNothingOfAnybodyWhereTooFewReachEachOther) {
  remains.servers = {n1, n2, n3, n4};  // one is gone
  split({n1, n2}, {n3, n4});
  EXPECT_EQ(off(), (Nodes{n1, n2, n3, n4, c6, c7}));
  remains.judged_by_protocol = true;
  EXPECT_EQ(off(), Nodes{}) << "its own checks know better";
}

TEST_F(CoreTest, AsksNothingWhereSomebodyIsGoneWhoCannotBeReplaced) {
  remains.vital = {n5};
  EXPECT_EQ(off(), Nodes{});
  remains.servers = {n1, n2, n3, n4};
  EXPECT_EQ(off(), (Nodes{n1, n2, n3, n4, c6, c7}));
}

}  // namespace
}  // namespace seedbed
