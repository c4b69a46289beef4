#include "sim/explore/campaign/extremes.h"

#include <gtest/gtest.h>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/campaign/extremes_watch.h"
#include "sim/run/run.h"
#include "tests/commands/cli/program/kv.h"

namespace seedbed {
namespace {

constexpr NodeId n1{1}, n2{2}, c3{3};

// A scripted run. Times are in milliseconds.
class Told {
 public:
  void happens(int ms, TraceEvent event) {
    event.time = kStart + std::chrono::milliseconds(ms);
    watch_.on_event(event);
  }
  void sends(int ms, uint64_t id, NodeId from, NodeId to) {
    happens(ms, {.kind = EventKind::kSend,
                 .node = from,
                 .peer = to,
                 .id = id,
                 .value = 7,
                 .name = "seedbed.toy.Hello"});
  }
  void receives(int ms, uint64_t id, NodeId on, uint64_t copy = 0) {
    happens(ms, {.kind = EventKind::kReceive, .node = on, .id = id, .value = copy});
  }
  void submits(int ms, uint64_t id, std::string_view kind, std::string_view path) {
    watch_.on_disk_operation(kind);
    happens(ms, {.kind = EventKind::kDiskSubmit, .node = n1, .id = id, .name = path});
  }
  void completes(int ms, uint64_t id) {
    happens(ms, {.kind = EventKind::kDiskComplete, .node = n1, .id = id});
  }
  void crashes(int ms, NodeId who) { happens(ms, {.kind = EventKind::kCrash, .node = who}); }

  ExtremesWatch& watch() { return watch_; }
  Extreme of(std::string_view name) const {
    for (const Extreme& extreme : watch_.extremes()) {
      if (extreme.name == name) return extreme;
    }
    ADD_FAILURE() << "nothing is known of " << name;
    return {};
  }

 private:
  ExtremesWatch watch_{2};
};

TEST(Extremes, TellHowLateMessagesAndTheirCopiesCame) {
  Told run;
  run.sends(10, 1, n1, n2);
  run.receives(12, 1, n2);
  EXPECT_EQ(run.of("toy.Hello").oldest_copy, std::nullopt) << "it came once";
  run.receives(512, 1, n2, 1);
  run.sends(520, 2, n1, n2);
  const Extreme hello = run.of("toy.Hello");
  EXPECT_EQ(hello.times, 2u);
  EXPECT_EQ(hello.longest, 502ms);
  EXPECT_EQ(hello.oldest_copy, 500ms);
}

TEST(Extremes, TellHowNearToAMessageMachinesDied) {
  Told run;
  run.sends(10, 1, n1, n2);
  run.crashes(11, n1);
  run.crashes(40, n2);
  run.receives(43, 1, n2);
  run.crashes(50, n2);
  const auto deaths = run.of("toy.Hello").deaths;
  EXPECT_EQ(deaths[Extreme::kSenderAfter].times, 1u);
  EXPECT_EQ(deaths[Extreme::kSenderAfter].nearest, 1ms);
  EXPECT_EQ(deaths[Extreme::kReceiverBefore].times, 0u) << "not close";
  EXPECT_EQ(deaths[Extreme::kReceiverBefore].nearest, 3ms);
  EXPECT_EQ(deaths[Extreme::kReceiverAfter].nearest, 7ms);
}

TEST(Extremes, TellOfDeathsBetweenAWriteAndItsSync) {
  Told run;
  run.submits(1, 1, "write", "wal/17");
  run.completes(2, 1);
  run.submits(2, 2, "sync", "wal/17");
  run.crashes(5, n1);
  const auto write = run.of("write wal/*").deaths;
  EXPECT_EQ(write[Extreme::kUnsynced].times, 1u);
  EXPECT_EQ(write[Extreme::kDuring].times, 0u);
  EXPECT_EQ(run.of("sync wal/*").deaths[Extreme::kDuring].times, 1u);

  Told synced;
  synced.submits(1, 1, "write", "wal/17");
  synced.completes(2, 1);
  synced.submits(2, 2, "sync", "wal/17");
  synced.completes(4, 2);
  synced.crashes(5, n1);
  EXPECT_EQ(synced.of("write wal/*").deaths[Extreme::kUnsynced].nearest, std::nullopt);
  EXPECT_EQ(synced.of("sync wal/*").deaths[Extreme::kAfter].times, 1u);
  EXPECT_EQ(synced.of("sync wal/*").longest, 2ms);
}

TEST(Extremes, TellHowLateTimersFiredAndWhoDiedMeanwhile) {
  Told run;
  Choices choices(1);
  StackPool stacks;
  Scheduler scheduler(choices, stacks, {});
  const TaskGroup server(scheduler, "n1"), client(scheduler, "c3");
  run.happens(0, {.kind = EventKind::kStart, .node = n1});
  run.watch().on_tasks(n1, server);
  run.watch().on_tasks(c3, client);
  TimedWait wait{.group = &server,
                 .task = "heartbeat",
                 .reason = TimedWait::For::kTime,
                 .end = TimedWait::End::kFired,
                 .timeout = 50ms,
                 .begun = kStart,
                 .over = kStart + 350ms};
  run.watch().on_timer(wait);
  EXPECT_EQ(run.of("sleep in heartbeat").longest, 300ms);
  wait.end = TimedWait::End::kKilled;
  wait.over = kStart + 30ms;
  run.watch().on_timer(wait);
  const Deaths deaths = run.of("sleep in heartbeat").deaths[Extreme::kDuring];
  EXPECT_EQ(deaths.times, 1u);
  EXPECT_EQ(deaths.nearest, 20ms);
  wait.group = &client;
  wait.task = "client";
  run.watch().on_timer(wait);
  EXPECT_EQ(run.watch().extremes().size(), 1u) << "clients are none of the protocol's servers";
}

TEST(Extremes, AddUpAndTravel) {
  Extremes all{{.name = "b", .times = 1, .longest = 2ms}};
  Extremes more{{.name = "a", .times = 5}, {.name = "b", .times = 2, .longest = 1ms}};
  more[1].oldest_copy = 3ms;
  more[1].deaths[1].add(4, 5ms);
  google::protobuf::RepeatedPtrField<explore::Extreme> stored;
  store(more, &stored);
  merge(all, extremes_from(stored));
  ASSERT_EQ(all.size(), 2u);
  EXPECT_EQ(all[0].name, "a");
  EXPECT_EQ(all[0].oldest_copy, std::nullopt);
  EXPECT_EQ(all[1].times, 3u);
  EXPECT_EQ(all[1].longest, 2ms);
  EXPECT_EQ(all[1].oldest_copy, 3ms);
  EXPECT_EQ(all[1].deaths[1].times, 4u);
  EXPECT_EQ(all[1].deaths[0].nearest, std::nullopt);
}

TEST(Extremes, OfACampaignDoNotChangeItsRuns) {
  const std::vector<ProtocolSpec> protocols{kv::spec()};
  const Scenario scenario = parse_scenario(
      "protocol: 'kv' servers: 1 workload { kind: 'register' operations: 60 keys: 2 }"
      "faults { end_ms: 2000 } limits { progress_ms: 3000 settle_ms: 100 }",
      "calm", "calm", protocols);
  Runner runner;
  ExtremesWatch watch(1);
  const uint64_t hash = runner.run(scenario, 3).trace_hash;
  {
    const Asides::Listening listening(watch);
    EXPECT_EQ(runner.run(scenario, 3, {.watchers = {&watch}}).trace_hash, hash);
  }
  const CampaignResult one =
      run_campaign({.scenarios = {scenario}, .first_seed = 3, .seeds = 1, .extremes = true});
  const CampaignResult both = run_campaign(
      {.scenarios = {scenario}, .first_seed = 3, .seeds = 2, .workers = 2, .extremes = true});
  ASSERT_EQ(one.extremes.size(), 1u);
  ASSERT_FALSE(one.extremes[0].empty());
  EXPECT_EQ(one.extremes[0][0].times, watch.extremes()[0].times);
  EXPECT_GT(both.extremes[0][0].times, one.extremes[0][0].times);
  EXPECT_TRUE(run_campaign({.scenarios = {scenario}, .seeds = 1}).extremes.empty());
}

}  // namespace
}  // namespace seedbed
