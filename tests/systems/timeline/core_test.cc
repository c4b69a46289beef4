// The pure parts of the timeline.
#include <gtest/gtest.h>

#include <algorithm>
#include <limits>
#include <numeric>
#include <string>
#include <vector>

#include "protocols/parts/machine/field_text.h"
#include "protocols/timeline/client.h"
#include "protocols/timeline/core/store.h"
#include "sim/core/codec.h"

namespace seedbed::timeline {
namespace {

using Ids = std::vector<PostId>;

class StoreTest : public ::testing::Test {
 protected:
  // Applies the operation, and keeps the updates that a worker would compute right away.
  uint64_t act(const Operation& operation) {
    wire::Action action;
    action.mutable_origin()->set_operation(store.sequence() + 1);
    action.set_function(operation.function);
    action.set_key(operation.key);
    action.set_argument(operation.argument);
    const uint64_t sequence = store.apply(action);
    for (const Notice& notice : store.outbox()) {
      for (const FeedUpdate& update : store.updates_for(notice)) {
        if (update.feed == feed_of_user("ann")) updates.push_back(update);
      }
    }
    store.forget_published(sequence);
    return sequence;
  }

  static void deliver(const FeedUpdate& update, Feeds& feeds) {
    ASSERT_TRUE(feeds.take(Feeds::kUpdate, Codec::encode(feeds.admit(update, Rules()))));
  }
  static Ids ids_in(const Feeds& feeds) {
    Ids ids;
    for (const Feed::Entry& entry : feeds.of(feed_of_user("ann")).entries)
      ids.push_back(entry.post);
    return ids;
  }
  // Ann's first page after all updates.
  Ids first_page() const {
    Feeds feeds;
    for (const FeedUpdate& update : updates) deliver(update, feeds);
    wire::Hydrate::Request request;
    request.mutable_query()->set_viewer("ann");
    request.mutable_query()->set_before(std::numeric_limits<uint64_t>::max());
    request.set_floor(feeds.of(feed_of_user("ann")).floor);
    for (const PostId id : ids_in(feeds)) request.add_pushed(id);
    const wire::Page page = store.hydrate(request);
    Ids ids;
    for (const wire::Page::Item& item : page.items()) ids.push_back(item.id());
    return ids;
  }

  Config config{.celebrity_followers = 2, .feed_length = 10, .page_size = 10, .rules = Rules()};
  Store store{config};
  std::vector<FeedUpdate> updates;  // for Ann's feed
};

TEST_F(StoreTest, EveryOrderOfDeliveryGivesTheSameFeed) {
  act(follow("ann", "bob"));
  const PostId kept = act(post("bob", "kept", "x"));
  act(unfollow("ann", "bob"));
  act(post("bob", "gone", "x"));
  act(follow("ann", "bob"));
  act(delete_post("bob", "gone"));
  const PostId last = act(post("bob", "last", "x"));
  ASSERT_EQ(updates.size(), 6U);
  std::vector<size_t> order(updates.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    Feeds feeds;
    for (const size_t index : order) deliver(updates[index], feeds);
    deliver(updates[order.front()], feeds);
    ASSERT_EQ(ids_in(feeds), (Ids{kept, last}));
  } while (std::next_permutation(order.begin(), order.end()));
}

TEST_F(StoreTest, ACelebritysPostIsPulledEvenAfterTheFollowersHaveLeft) {
  act(follow("ann", "bob"));
  const PostId pushed = act(post("bob", "early", "x"));
  act(follow("cy", "bob"));
  const size_t before = updates.size();
  const PostId pulled = act(post("bob", "famous", "x"));
  EXPECT_EQ(updates.size(), before);
  act(unfollow("cy", "bob"));
  EXPECT_EQ(first_page(), (Ids{pulled, pushed}));
}

TEST_F(StoreTest, ADeleteInAFullFeedLeavesNoHole) {
  config.feed_length = 1;
  act(follow("ann", "bob"));
  const PostId dropped = act(post("bob", "old", "x"));
  act(post("bob", "new", "x"));
  act(delete_post("bob", "new"));
  EXPECT_EQ(first_page(), Ids{dropped});
}

TEST_F(StoreTest, ABlockHidesPostsBeforeItsFanOutAndPreventsFollowsAndComments) {
  act(follow("ann", "bob"));
  act(post("bob", "p", "x"));
  act(block("bob", "ann"));
  updates.pop_back();
  EXPECT_EQ(first_page(), Ids{});
  const size_t before = updates.size();
  act(follow("ann", "bob"));
  EXPECT_EQ(updates.size(), before);
  act(comment("ann", "p", "hello"));
  act(delete_post("ann", "p"));
  EXPECT_EQ(services::one_line_text(store.thread("p").value_or(wire::Thread())), "text: \"x\"");
}

TEST(Notice, OtherRecordsInTheLogAreNotNotices) {
  const Notice notice{.sequence = 17, .kind = Notice::Kind::kOfEdge, .subject = "a b"};
  EXPECT_EQ(Notice::parse("", notice.text()).value_or(Notice()).text(), "e17 a b");
  for (const char* text : {"", "p", "c4.1", "put 3", "p99999999999999999999999 x"}) {
    EXPECT_FALSE(Notice::parse("key", text).has_value()) << text;
  }
}

TEST(Listing, AnyNameSurvivesItsText) {
  const Listing listing{.items = {{9, "|", 0}, {7, "a:b", 0}, {2, "end", 1}}, .is_whole = false};
  EXPECT_EQ(listing_of(response_of(listing)), listing);
}

}  // namespace
}  // namespace seedbed::timeline
