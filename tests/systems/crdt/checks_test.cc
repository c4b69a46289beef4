// The checks and their excuses, on events that a test makes up.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/crdt/checks/carts.h"
#include "protocols/crdt/checks/causal_broadcast.h"
#include "protocols/crdt/checks/exchanges.h"
#include "protocols/crdt/checks/invariants.h"
#include "protocols/crdt/checks/last_writer.h"
#include "protocols/crdt/checks/names.h"
#include "protocols/crdt/wire.h"
#include "protocols/parts/storage/files.h"
#include "protocols/parts/storage/format.h"
#include "sim/check/replicas/convergence.h"
#include "sim/core/limits.h"
#include "sim/history/history.pb.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::crdt {
namespace {

constexpr CheckStatus kExcused = CheckStatus::kExpectedWeakness;
constexpr CheckStatus kViolated = CheckStatus::kViolation;

// How many updates of n1, n2, ... somebody has seen.
using Counts = std::vector<uint64_t>;

void store_counts(const Counts& counts, wire::Version* version) {
  VersionVector::Entries entries;
  for (uint32_t i = 0; i < counts.size(); ++i) {
    entries.emplace_back(clocks::replica_of(NodeId{i + 1}, 1), counts[i]);
  }
  store(VersionVector(std::move(entries)), version);
}

void store_request(const Operation& operation, wire::Change::Request* request) {
  request->set_key(operation.key);
  request->set_function(operation.function);
  request->set_argument(operation.argument);
  request->set_amount(operation.amount);
}

// The next update of `node`, which has seen `seen`.
wire::Made update_of(uint32_t node, const Counts& seen, const Operation& operation) {
  wire::Made made;
  store_counts(seen, made.mutable_seen());
  store(version_from(made.seen()).next(clocks::replica_of(NodeId{node}, 1)), made.mutable_name());
  store_request(operation, made.mutable_request());
  return made;
}

// A device has read the version `seen`, and writes a whole cart.
wire::Made cart_write(uint32_t node, const Counts& seen, const Operation& meant,
                      const std::string& key, const std::string& cart) {
  wire::Made made = update_of(node, seen, {.function = "write", .key = key, .argument = cart});
  store_request(meant, made.mutable_request()->mutable_meant());
  store_counts(seen, made.mutable_request()->mutable_read());
  return made;
}

Operation more(const std::string& article) { return Operation::increment("cart:a/" + article, 1); }
Operation none(const std::string& article) { return Operation::erase("cart:a/" + article); }

// Shows events to one checker.
class Play {
 public:
  template <class Make>
  explicit Play(Make make) : checker_(make(*this)) {}

  Play& event(TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = kStart + static_cast<int64_t>(events_) * 2s;
    if (checker_->interests().contains(event.kind)) checker_->on_event(event);
    return *this;
  }
  Play& makes(const wire::Made& made) {
    const NodeId node = clocks::node_of(dot_from(made.name()).replica);
    return event(message_event(EventKind::kProbe, node, made));
  }
  Play& makes(uint32_t node, const Counts& seen, const Operation& operation) {
    return makes(update_of(node, seen, operation));
  }
  Play& shows(uint32_t node, const Counts& seen,
              const std::vector<std::pair<std::string, std::string>>& objects) {
    wire::Shown report;
    store_counts(seen, report.mutable_seen());
    for (const auto& [key, value] : objects) {
      wire::Object& object = *report.add_objects();
      object.set_key(key);
      object.set_value(value);
    }
    return event(message_event(EventKind::kProbe, NodeId{node}, report));
  }
  Play& sends(uint32_t node, const google::protobuf::Message& message) {
    return event(message_event(EventKind::kSend, NodeId{node}, message));
  }
  Play& fault(uint32_t node, const char* name) {
    return event({.kind = EventKind::kFaultBegin, .node = NodeId{node}, .name = name});
  }
  // The checkpoint file of `node` becomes durable.
  Play& checkpoints(uint32_t node, const wire::Saved& saved) {
    const std::string bytes = storage::encode_checkpoint(1, saved.SerializeAsString());
    const storage::FileNames names("crdt");
    const auto change = [&](DurableChange what) {
      return TraceEvent{.kind = EventKind::kDurable,
                        .node = NodeId{node},
                        .peer = NodeId{static_cast<uint32_t>(what)},
                        .id = 1,
                        .name = names.checkpoint(),
                        .bytes = bytes};
    };
    return event(change(DurableChange::kWrite)).event(change(DurableChange::kLink));
  }
  Play& heals() { return event({.kind = EventKind::kHeal}); }
  CheckStatus status() {
    event({.kind = EventKind::kEnd, .value = static_cast<uint64_t>(RunEnd::kCompleted)});
    checker_->finish();
    return checker_->result().status;
  }
  Contrast contrast() const { return checker_->result().contrast; }

  Shown shown = std::make_shared<ShownStates>();
  std::shared_ptr<TrueHistory> history = std::make_shared<TrueHistory>();

 private:
  std::unique_ptr<Checker> checker_;
  uint64_t events_ = 0;
};

Play carts(CartsAsLeft::Word word) {
  return Play(
      [word](Play& on) { return std::make_unique<CartsAsLeft>(word, on.shown, on.history); });
}

TEST(NothingComesBack, IsExcusedOnlyByAConcurrentAdditionOfThatArticle) {
  const auto beside = [](const std::string& article, const std::string& left) {
    return carts(CartsAsLeft::Word::kTakenOut)
        .makes(1, {}, more("apple"))
        .makes(2, {}, more(article))
        .makes(1, {1}, none("apple"))
        .shows(1, {2, 1}, {{"cart:a", left}})
        .status();
  };
  EXPECT_EQ(beside("apple", "{apple: 1}"), kExcused);
  EXPECT_EQ(beside("pineapple", "{apple: 1, pineapple: 1}"), kViolated);
  EXPECT_EQ(beside("pineapple", "{pineapple: 1}"), CheckStatus::kPass);
}

TEST(NothingComesBack, ReportsAViolationBehindAnExcusedFinding) {
  Play play = carts(CartsAsLeft::Word::kTakenOut);
  play.makes(2, {}, more("apple")).makes(1, {}, none("apple"));
  play.makes(1, {1}, more("plum")).makes(1, {2}, none("plum"));
  EXPECT_EQ(play.shows(1, {3, 1}, {{"cart:a", "{apple: 1, plum: 1}"}}).status(), kViolated);
}

TEST(NothingLost, IsExcusedOnlyWhereTheLastWriterWins) {
  const auto kept_in = [](const std::string& key, const std::string& left) {
    return carts(CartsAsLeft::Word::kPutIn)
        .makes(cart_write(1, {}, more("apple"), key, "apple=1"))
        .makes(cart_write(2, {}, more("plum"), key, "plum=1"))
        .shows(1, {1, 1}, {{key, left}})
        .status();
  };
  EXPECT_EQ(kept_in("register:a", R"("plum=1")"), kExcused);
  EXPECT_EQ(kept_in("siblings:a", R"({"plum=1"})"), kViolated);
}

TEST(LatestWriteWins, IsExcusedOnlyByAnEarlierFaultOfAClockThatWasRead) {
  const auto with_jump = [](uint32_t node, bool comes_first) {
    Play play([](Play& on) { return std::make_unique<LatestWriteWins>(on.history, false); });
    if (comes_first) play.fault(node, "clock_jump");
    for (const uint32_t writer : {1, 2}) {
      wire::Made made = update_of(writer, {}, {.function = "write", .key = "register:a"});
      made.set_now(writer == 1 ? 9000 : 1000);
      play.makes(made);
    }
    if (!comes_first) play.fault(node, "clock_jump");
    return play.shows(3, {1, 1}, {{"register:a", R"("")"}}).status();
  };
  EXPECT_EQ(with_jump(1, true), kExcused);
  EXPECT_EQ(with_jump(1, false), kViolated);
  EXPECT_EQ(with_jump(3, true), kViolated);
}

TEST(LatestWriteWins, IsNotExcusedByAJumpThatHasEnded) {
  Play play([](Play& on) { return std::make_unique<LatestWriteWins>(on.history, false); });
  play.fault(1, "clock_jump").event({.kind = EventKind::kFaultEnd, .node = NodeId{1}});
  for (const uint32_t writer : {1, 2}) {
    wire::Made made = update_of(writer, {}, {.function = "write", .key = "register:a"});
    made.set_now(writer == 1 ? 9000 : 1000);
    play.makes(made);
  }
  EXPECT_EQ(play.shows(3, {1, 1}, {{"register:a", R"("")"}}).status(), kViolated);
}

Play broadcast_play(size_t most_waiting) {
  return Play([most_waiting](Play& on) {
    return std::make_unique<CausalBroadcast>(
        on.shown, on.history, CausalBroadcast::Sizes{.peers = 2, .most_waiting = most_waiting});
  });
}

wire::Gossip gossip_with(const wire::Made& made) {
  wire::Gossip gossip;
  *gossip.add_updates()->mutable_name() = made.name();
  return gossip;
}

TEST(CausalBroadcast, RequiresAMessageForEachPeerBeforeTheAcknowledgement) {
  const wire::Made made = update_of(1, {}, more("apple"));
  for (const int messages : {1, 2}) {
    Play play = broadcast_play(1);
    play.makes(made);
    for (int i = 0; i < messages; ++i) play.sends(1, gossip_with(made));
    EXPECT_EQ(play.sends(1, wire::Change::Response()).status(),
              messages == 2 ? CheckStatus::kPass : kViolated);
  }
}

TEST(CausalBroadcast, RequiresThatAnEarlyUpdateIsAppliedUnlessTheBufferWasFull) {
  const wire::Made second = update_of(1, {1}, more("pear"));
  const wire::Gossip gossip = gossip_with(second);
  TraceEvent arrival = message_event(EventKind::kReceive, NodeId{2}, gossip);
  arrival.name = wire::Gossip::descriptor()->full_name();
  const auto status_with = [&](size_t most_waiting, const Counts& applied) {
    Play play = broadcast_play(most_waiting);
    play.makes(1, {}, more("apple")).makes(second).sends(1, gossip).shows(2, {}, {});
    return play.event(arrival).shows(2, applied, {}).event(arrival).status();
  };
  EXPECT_EQ(status_with(1, {2}), CheckStatus::kPass);
  EXPECT_EQ(status_with(1, {1}), kViolated);
  EXPECT_EQ(status_with(0, {1}), CheckStatus::kPass);
}

TEST(LatestWriteWins, ShowsWhereTwoLongValuesDiffer) {
  Play play([](Play& on) { return std::make_unique<LatestWriteWins>(on.history, true); });
  const std::string padding(200, 'x');
  for (const uint32_t writer : {1, 2}) {
    const std::string value = padding + (writer == 1 ? "early" : "later") + padding;
    wire::Made made =
        update_of(writer, {}, {.function = "write", .key = "register:a", .argument = value});
    made.set_now(writer == 1 ? 9000 : 1000);
    play.makes(made);
  }
  ASSERT_EQ(play.shows(3, {1, 1}, {{"register:a", R"("")"}}).status(), kExcused);
  EXPECT_NE(play.contrast().actual.find("early"), std::string::npos);
  EXPECT_NE(play.contrast().expected.find("later"), std::string::npos);
}

// n1 gives its first dot to an update of set:a, and later to another one. n2 and n3 end up with
// different values of `differing`.
CheckStatus after_reused_dot(const char* fault, const std::string& differing) {
  Play play([](Play& on) {
    const auto digest = [shown = on.shown](const TraceEvent& event) {
      return digest_of(shown.get(), event);
    };
    return std::make_unique<NamesGivenTwice>(
        std::make_unique<ConvergenceChecker>("Converged", digest), on.shown);
  });
  const Operation add{.function = "add", .key = "set:a"};
  play.makes(1, {}, add).fault(1, fault).makes(1, {}, add).heals().shows(1, {1}, {});
  return play.shows(2, {1}, {{differing, R"({"x"})"}}).shows(3, {1}, {}).status();
}

TEST(NamesGivenTwice, ExcuseOnlyTheObjectsOfReusedDotsAfterAWipe) {
  EXPECT_EQ(after_reused_dot("wiped_disk", "set:a"), kExcused);
  EXPECT_EQ(after_reused_dot("wiped_disk", "set:b"), kViolated);
  EXPECT_EQ(after_reused_dot("crash", "set:a"), kViolated);
}

TEST(AsHistorySays, JudgesAnObjectThatTheReplicaDoesNotMention) {
  Play play([](Play& on) { return std::make_unique<AsHistorySays>(on.shown, on.history); });
  EXPECT_EQ(play.makes(1, {}, more("apple")).shows(1, {1}, {}).status(), kViolated);
}

TEST(AcksDurable, FindsAnAcknowledgementOfWhatIsOnNoDisk) {
  const auto after = [](const google::protobuf::Message& message) {
    return Play([](Play& on) {
             return std::make_unique<AcksDurable>(on.history, std::make_shared<Disks>());
           })
        .makes(1, {}, more("apple"))
        .sends(1, message)
        .status();
  };
  wire::Change::Response answer;
  EXPECT_EQ(after(answer), kViolated);
  answer.set_refused(true);
  EXPECT_EQ(after(answer), CheckStatus::kPass);
  wire::Gossip gossip;
  store_counts({1}, gossip.mutable_durable());
  EXPECT_EQ(after(gossip), kViolated);
}

TEST(AcksDurable, FindsASessionInACheckpointThatLacksItsUpdate) {
  const auto with_checkpoint = [](const Counts& seen, uint64_t last_operation) {
    wire::Made made = update_of(1, {}, more("apple"));
    made.set_client(5);
    made.mutable_request()->set_operation(7);
    wire::Saved saved;
    store_counts(seen, saved.mutable_state()->mutable_seen());
    wire::Session& session = *saved.add_sessions();
    session.set_client(5);
    session.set_last_operation(last_operation);
    Play play([](Play& on) {
      return std::make_unique<AcksDurable>(on.history, std::make_shared<Disks>());
    });
    return play.makes(made).checkpoints(1, saved).sends(1, wire::Gossip()).status();
  };
  EXPECT_EQ(with_checkpoint({1}, 7), CheckStatus::kPass);
  EXPECT_EQ(with_checkpoint({}, 0), CheckStatus::kPass);
  EXPECT_EQ(with_checkpoint({}, 7), kViolated);
  EXPECT_EQ(with_checkpoint({1}, 8), kViolated);
}

TEST(NoUpdateLost, FindsALostUpdateWhoseDotWasReused) {
  const auto with_reuse = [](bool is_reused) {
    Play play([](Play& on) {
      return std::make_unique<NoUpdateLost>(on.history, std::make_shared<Disks>());
    });
    wire::Made made = update_of(1, {}, more("apple"));
    made.set_client(5);
    play.makes(made);
    if (is_reused) play.makes(1, {}, more("plum"));
    play.event({.kind = EventKind::kReturn,
                .node = NodeId{5},
                .value = static_cast<uint64_t>(Outcome::kOk),
                .name = kIncrement});
    wire::Saved saved;
    store_counts({1}, saved.mutable_state()->mutable_seen());
    return play.checkpoints(1, saved).status();
  };
  EXPECT_EQ(with_reuse(false), CheckStatus::kPass);
  EXPECT_EQ(with_reuse(true), kViolated);
}

TEST(Wire, ComparesAVersionWithAMessageThatListsOtherReplicas) {
  const std::vector<Counts> all{{}, {1}, {0, 1}, {1, 2}, {2, 1}, {1, 0, 3}, {0, 2, 3}, {2, 2, 3}};
  for (const Counts& first : all) {
    for (const Counts& second : all) {
      wire::Version mine;
      wire::Version theirs;
      store_counts(first, &mine);
      store_counts(second, &theirs);
      EXPECT_EQ(contains(version_from(mine), theirs),
                version_from(mine).contains(version_from(theirs)));
    }
  }
}

TEST(ToldAllNews, FindsAGapInADelta) {
  const auto sending = [](const std::vector<uint64_t>& numbers) {
    wire::Gossip gossip;
    gossip.set_self(1);
    for (const uint64_t number : numbers) {
      store(Dot{clocks::replica_of(NodeId{1}, 1), number}, gossip.add_updates()->mutable_name());
    }
    return Play([](Play& on) { return std::make_unique<ToldAllNews>(on.shown); })
        .shows(1, {3}, {})
        .sends(1, gossip)
        .status();
  };
  EXPECT_EQ(sending({1, 2, 3}), CheckStatus::kPass);
  EXPECT_EQ(sending({1, 3}), kViolated);
}

TEST(ToldAllNews, FindsAnExchangeThatEndsWithoutItsFinalDelta) {
  const auto after_reply = [](const Counts& acknowledged, bool sends_delta) {
    wire::Gossip request;
    request.set_self(1);
    request.set_asks(true);
    wire::Gossip reply;
    store_counts(acknowledged, reply.mutable_durable());
    wire::Gossip delta;
    delta.set_self(1);
    store(Dot{clocks::replica_of(NodeId{1}, 1), 2}, delta.add_updates()->mutable_name());
    Play play([](Play& on) { return std::make_unique<ToldAllNews>(on.shown); });
    play.shows(1, {2}, {}).sends(1, request);
    play.event(message_event(EventKind::kReceive, NodeId{1}, reply));
    if (sends_delta) play.sends(1, delta);
    return play.event(message_event(EventKind::kReceive, NodeId{1}, request)).status();
  };
  EXPECT_EQ(after_reply({1}, true), CheckStatus::kPass);
  EXPECT_EQ(after_reply({2}, false), CheckStatus::kPass);
  EXPECT_EQ(after_reply({1}, false), kViolated);
}

TEST(UpdatesAsAsked, FindsTheRefusalOfAFunctionThatTheTypeHas) {
  const auto refusing = [](const std::string& key, std::string_view function) {
    history::Operation invoked;
    invoked.set_key(key);
    wire::Change::Response refusal;
    refusal.set_operation(1);
    refusal.set_refused(true);
    return Play([](Play& on) { return std::make_unique<UpdatesAsAsked>(on.history); })
        .event({.kind = EventKind::kInvoke, .id = 1, .name = function, .payload = &invoked})
        .sends(1, refusal)
        .status();
  };
  EXPECT_EQ(refusing("log:a", "remove"), CheckStatus::kPass);
  EXPECT_EQ(refusing("set:a", "delete"), CheckStatus::kPass);
  EXPECT_EQ(refusing("set:a", "remove"), kViolated);
  EXPECT_EQ(refusing("map:a/flag:b", "disable"), kViolated);
}

TEST(UpdatesAsAsked, FindsADeviceThatDropsASiblingOrItsContext) {
  const auto merging_to = [](const std::string& cart, bool names_version) {
    wire::Made last = cart_write(1, {1, 1}, more("apple"), "siblings:a", cart);
    if (!names_version) last.mutable_request()->clear_read();
    return Play([](Play& on) { return std::make_unique<UpdatesAsAsked>(on.history); })
        .makes(cart_write(1, {}, more("apple"), "siblings:a", "apple=1"))
        .makes(cart_write(2, {}, more("plum"), "siblings:a", "plum=1"))
        .makes(last)
        .status();
  };
  EXPECT_EQ(merging_to("apple=2 plum=1", true), CheckStatus::kPass);
  EXPECT_EQ(merging_to("apple=2", true), kViolated);
  EXPECT_EQ(merging_to("apple=2 plum=1", false), kViolated);
}

TEST(ReplicaNames, ARenamedReplicaDiffersFromEveryIncarnation) {
  const ReplicaId first = clocks::renamed(clocks::replica_of(NodeId{2}, 1), Incarnation{1});
  EXPECT_EQ(to_string(first), "n2'1.1");
  EXPECT_EQ(to_string(clocks::renamed(first, Incarnation{1})), "n2'1.2");
  EXPECT_EQ(to_string(clocks::renamed(first, Incarnation{3})), "n2'3.1");
}

}  // namespace
}  // namespace seedbed::crdt
