// What Env and Disk promise. Each test runs against the simulator and against the real machine.
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/world/connection.h"
#include "tests/commands/real/calls.h"
#include "tests/commands/real/machines.h"

namespace seedbed {
namespace {

using notes::Double;
using notes::Note;

constexpr Site kContractSite("test.contract", ChoiceClass::kAmbient);

template <class T>
std::optional<Error> error_of(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error());
}

Note note_with(uint64_t number, const std::string& text = "") {
  Note note;
  note.set_number(number);
  note.set_text(text);
  return note;
}

std::string content_of(Env& env, std::string_view path) {
  const Result<std::string> bytes = env.disk().read(path, 0, UINT64_MAX).await();
  return bytes ? *bytes : std::string(to_string(bytes.error()));
}

class EnvContract : public ::testing::TestWithParam<std::string> {
 protected:
  EnvContract() {
    if (GetParam() == "Real") {
      machines = std::make_unique<RealMachines>();
    } else {
      machines = std::make_unique<SimulatedMachines>();
    }
  }

  // Runs all nodes until `body` has returned on `node`.
  void run_on(NodeId node, const ProcessBody& body) {
    machines->install(node, [this, body](Env& env) {
      body(env);
      machines->finish();
    });
    EXPECT_EQ(machines->run(), "");
  }

  std::unique_ptr<Machines> machines;
};

INSTANTIATE_TEST_SUITE_P(Both, EnvContract, ::testing::Values("Simulated", "Real"),
                         [](const auto& info) { return info.param; });

TEST_P(EnvContract, SleepsAndTimeoutsLastAtLeastTheirDuration) {
  run_on(kFirstServer, [](Env& env) {
    for (const Duration duration : {Duration(0), Duration(50us), Duration(20ms)}) {
      const NodeTime begin = env.now();
      env.sleep(duration);
      const NodeTime slept = env.now();
      EXPECT_GE(slept - begin, duration);
      EXPECT_FALSE(Signal(env.scheduler()).wait_for(duration));
      EXPECT_GE(env.now() - slept, duration);
    }
  });
}

TEST_P(EnvContract, FibersWakeInTheOrderOfTheirDeadlines) {
  run_on(kFirstServer, [](Env& env) {
    std::vector<int> woken;
    // The order is defined only if all fibers fall asleep before the first deadline.
    bool were_in_time = false;
    for (Duration unit = 50ms; !were_in_time; unit *= 2) {
      woken.clear();
      int sleepers = 0;
      const NodeTime begin = env.now();
      for (const int units : {3, 1, 2}) {
        env.spawn("sleeper", [&, units] {
          ++sleepers;
          env.sleep(begin + units * unit - env.now());
          woken.push_back(units);
        });
      }
      while (sleepers < 3) env.sleep(1ms);
      were_in_time = env.now() < begin + unit;
      while (woken.size() < 3) env.sleep(10ms);
    }
    EXPECT_EQ(woken, (std::vector{1, 2, 3}));
  });
}

TEST_P(EnvContract, TheIntervalClockBracketsTheTimeOfDay) {
  run_on(kFirstServer, [](Env& env) {
    const WallTime earliest = env.interval_now().earliest;
    const WallTime time = env.wall_now();
    EXPECT_LE(earliest, time);
    EXPECT_LE(time, env.interval_now().latest);
  });
}

TEST_P(EnvContract, RandomNumbersCoverTheirRangeAndNoMore) {
  run_on(kFirstServer, [](Env& env) {
    std::set<uint64_t> seen;
    for (int i = 0; i < 1000; ++i) seen.insert(env.random(kContractSite, 4));
    EXPECT_EQ(seen, (std::set<uint64_t>{0, 1, 2, 3}));
  });
}

TEST_P(EnvContract, AServerAClientAndTheNodeItselfGetAnswers) {
  uint64_t by_client = 0;
  machines->install(kSecondServer, serve_doubles);
  machines->install(kClientNode, [&](Env& env) { by_client = double_by(env, kSecondServer, 3); });
  run_on(kFirstServer, [&](Env& env) {
    serve_doubles(env);
    EXPECT_EQ(double_by(env, kSecondServer, 1), 2u);
    EXPECT_EQ(double_by(env, env.self(), 2), 4u);
    while (by_client == 0) env.sleep(1ms);
  });
  EXPECT_EQ(by_client, 6u);
}

TEST_P(EnvContract, AServerReachesAClientThatHasSentNothing) {
  const std::string text = std::string(300'000, '\xff') + '\0';
  machines->install(kFirstServer, [&](Env& env) {
    for (;; env.sleep(10ms)) env.send(kClientNode, note_with(7, text));
  });
  run_on(kClientNode, [&](Env& env) {
    Signal arrived(env.scheduler());
    env.on<Note>([&](NodeId from, const Note& note) {
      EXPECT_EQ(from, kFirstServer);
      EXPECT_TRUE(note.text() == text);
      arrived.notify_all();
    });
    arrived.wait();
  });
}

TEST_P(EnvContract, CallsToANodeThatIsDownOrHasNoHandlerTimeOut) {
  run_on(kFirstServer, [](Env& env) {
    for (const NodeId node : {kSecondServer, kClientNode, env.self()}) {
      const NodeTime begin = env.now();
      EXPECT_EQ(error_of(call_double(env, node, 1, 20ms)), Error::kTimeout);
      EXPECT_GE(env.now() - begin, 20ms);
    }
  });
}

TEST_P(EnvContract, AnAdaptiveTimeoutGrowsUntilASlowServerAnswersInTime) {
  machines->install(kSecondServer, [](Env& env) {
    env.serve<Double>([&env](NodeId, const Double::Request& request) {
      env.sleep(40ms);
      return doubled(request);
    });
  });
  run_on(kFirstServer, [](Env& env) {
    int attempts_left = 2000;
    while (attempts_left > 0 && !env.call_adaptive<Double>(kSecondServer, {}, {.least = 5ms}))
      --attempts_left;
    EXPECT_GT(attempts_left, 0);
  });
}

TEST_P(EnvContract, AnErrorOfTheHandlerIsARefusalUnlessItIsATimeout) {
  machines->install(kSecondServer, [](Env& env) {
    env.serve<Double>([](NodeId, const Double::Request& request) -> Result<Double::Response> {
      if (request.number() == 0) return doubled(request);
      return request.number() == 1 ? Error::kIo : Error::kTimeout;
    });
  });
  run_on(kClientNode, [](Env& env) {
    double_by(env, kSecondServer, 0);
    EXPECT_EQ(error_of(call_double(env, kSecondServer, 1, 4min)), Error::kUnavailable);
    EXPECT_EQ(error_of(call_double(env, kSecondServer, 2, 50ms)), Error::kTimeout);
  });
}

TEST_P(EnvContract, ARequestBeyondTheConcurrencyIsRefusedAndALateAnswerIsIgnored) {
  bool is_blocked = false;
  machines->install(kSecondServer, [&](Env& env) {
    const auto handler = [&](NodeId, const Double::Request& request) {
      is_blocked = request.number() == 1;
      while (is_blocked) env.sleep(1ms);
      return doubled(request);
    };
    env.serve<Double>(handler, 1);
  });
  run_on(kClientNode, [&](Env& env) {
    while (!is_blocked) EXPECT_FALSE(call_double(env, kSecondServer, 1, 20ms));
    EXPECT_EQ(error_of(call_double(env, kSecondServer, 2, 4min)), Error::kUnavailable);
    is_blocked = false;
    EXPECT_EQ(double_by(env, kSecondServer, 3), 6u);
  });
}

TEST_P(EnvContract, AHandlerThatBlocksEndsTheRun) {
  machines->install(kFirstServer, [](Env& env) {
    env.on<Note>([&env](NodeId, const Note&) { env.sleep(1ms); });
    env.send(env.self(), Note());
  });
  EXPECT_NE(machines->run().find("a message handler waits"), std::string::npos);
}

TEST_P(EnvContract, ASecondHandlerForOneTypeEndsTheRun) {
  machines->install(kFirstServer, [](Env& env) {
    serve_doubles(env);
    serve_doubles(env);
  });
  EXPECT_NE(machines->run().find("is served twice"), std::string::npos);
}

TEST_P(EnvContract, ConnectionsDeliverInOrder) {
  std::vector<uint64_t> received;
  machines->install(kSecondServer, [&](Env& env) {
    Connections connections(env);
    connections.listen([&](Connection connection) {
      while (const auto note = connection.receive<Note>()) received.push_back(note->number());
    });
    Signal(env.scheduler()).wait();
  });
  run_on(kFirstServer, [&](Env& env) {
    Connections connections(env);
    Result<Connection> connection = connections.open(kSecondServer, 4min);
    ASSERT_TRUE(connection);
    for (uint64_t i = 0; i < 100; ++i) EXPECT_TRUE(connection->send(note_with(i)));
    while (received.size() < 100) env.sleep(1ms);
  });
  for (uint64_t i = 0; i < received.size(); ++i) EXPECT_EQ(received[i], i);
}

TEST_P(EnvContract, WritesOverwriteAndExtendAndReadsStopAtTheEnd) {
  run_on(kFirstServer, [](Env& env) {
    Disk& disk = env.disk();
    EXPECT_TRUE(disk.write("wal/1", 2, "abc").await());
    EXPECT_TRUE(disk.write("wal/1", 4, "XY").await());
    EXPECT_EQ(content_of(env, "wal/1"), std::string("\0\0abXY", 6));
    EXPECT_EQ(*disk.read("wal/1", 5, 10).await(), "Y");
    EXPECT_EQ(*disk.read("wal/1", 9, 10).await(), "");
    EXPECT_TRUE(disk.truncate("wal/1", 3).await());
    EXPECT_TRUE(disk.truncate("wal/1", 4).await());
    EXPECT_EQ(content_of(env, "wal/1"), std::string("\0\0a\0", 4));
    EXPECT_TRUE(disk.write("empty", 0, "").await());
    EXPECT_EQ(content_of(env, "empty"), "");
  });
}

TEST_P(EnvContract, OperationsOnAMissingFileFail) {
  run_on(kFirstServer, [](Env& env) {
    Disk& disk = env.disk();
    EXPECT_EQ(error_of(disk.read("a/none", 0, 1).await()), Error::kNotFound);
    EXPECT_EQ(error_of(disk.sync("none").await()), Error::kNotFound);
    EXPECT_EQ(error_of(disk.truncate("none", 0).await()), Error::kNotFound);
    EXPECT_EQ(error_of(disk.rename("none", "b/other").await()), Error::kNotFound);
    EXPECT_EQ(error_of(disk.remove("none").await()), Error::kNotFound);
    EXPECT_TRUE(disk.sync_directory("none").await());
    EXPECT_EQ(*disk.list().await(), std::vector<std::string>());
  });
}

TEST_P(EnvContract, ARenameReplacesItsTargetAndARemovedFileBeginsEmpty) {
  run_on(kFirstServer, [](Env& env) {
    Disk& disk = env.disk();
    for (const char* path : {"b", "a/x", "a.new", "c"})
      EXPECT_TRUE(disk.write(path, 0, path).await());
    EXPECT_TRUE(disk.rename("a.new", "b").await());
    EXPECT_TRUE(disk.rename("c", "d/c").await());
    EXPECT_TRUE(disk.write("b", 5, "!").await());
    EXPECT_EQ(content_of(env, "b"), "a.new!");
    EXPECT_EQ(content_of(env, "a.new"), "not found");
    EXPECT_TRUE(disk.remove("a/x").await());
    EXPECT_TRUE(disk.write("a/x", 0, "y").await());
    EXPECT_EQ(content_of(env, "a/x"), "y");
    EXPECT_EQ(*disk.list().await(), (std::vector<std::string>{"a/x", "b", "d/c"}));
  });
}

TEST_P(EnvContract, DiskOperationsCompleteInOrderOnManyFiles) {
  run_on(kFirstServer, [](Env& env) {
    std::vector<int> completed;
    for (int i = 0; i < 600; ++i) {
      env.disk()
          .write(std::to_string(i % 300), i / 300, std::to_string(i / 300))
          .then([&completed, i](const Result<Nothing>& result) {
            EXPECT_TRUE(result);
            completed.push_back(i);
          });
    }
    EXPECT_EQ(content_of(env, "0"), "01");
    ASSERT_EQ(completed.size(), 600u);
    for (int i = 0; i < 600; ++i) EXPECT_EQ(completed[i], i);
  });
}

TEST_P(EnvContract, ARestartKeepsSyncedFilesAndRaisesIncarnationAndClock) {
  std::vector<std::string> found;
  std::vector<NodeTime> clocks;
  machines->install(kSecondServer, [&](Env& env) {
    const std::string incarnation = std::to_string(number(env.incarnation()));
    found.push_back(incarnation + " " + content_of(env, "state/last"));
    EXPECT_TRUE(env.disk().write("state/last", 0, incarnation).await());
    EXPECT_TRUE(env.disk().sync("state/last").await());
    EXPECT_TRUE(env.disk().sync_directory("state").await());
    clocks.push_back(env.now());
    serve_doubles(env);
  });
  run_on(kClientNode, [&](Env& env) {
    for (int restarts = 0; double_by(env, kSecondServer, 1) == 2 && restarts < 2; ++restarts) {
      env.sleep(100ms);
      machines->restart(kSecondServer);
    }
  });
  EXPECT_EQ(found, (std::vector<std::string>{"1 not found", "2 1", "3 2"}));
  ASSERT_EQ(clocks.size(), 3u);
  EXPECT_GE(clocks[2] - clocks[0], 150ms);
}

TEST_P(EnvContract, FailStopEndsAllFibersAndANewIncarnationBegins) {
  bool went_on = false;
  run_on(kFirstServer, [&](Env& env) {
    if (number(env.incarnation()) > 1) return;
    env.spawn("other", [&] {
      env.sleep(0ms);
      went_on = true;
    });
    env.fail_stop("a test");
  });
  EXPECT_FALSE(went_on);
}

TEST_P(EnvContract, ComponentsHaveTheirOwnMessagesAndFiles) {
  machines->install(kSecondServer, [](Env& env) {
    env.start_component("outer", process_running([](Env& outer) {
                          outer.start_component("inner", process_running(serve_doubles));
                        }));
  });
  run_on(kFirstServer, [](Env& env) {
    Env& inner = env.component("outer").component("inner");
    EXPECT_EQ(&inner, &inner.component(":outer:inner"));
    EXPECT_EQ(double_by(inner, kSecondServer, 4), 8u);
    EXPECT_FALSE(call_double(env, kSecondServer, 4, 20ms));
    EXPECT_FALSE(call_double(env.component("outer"), kSecondServer, 4, 20ms));
    EXPECT_TRUE(inner.disk().write("file", 0, "x").await());
    EXPECT_EQ(*env.disk().list().await(), std::vector<std::string>{"outer/inner/file"});
    EXPECT_EQ(*inner.disk().list().await(), std::vector<std::string>{"file"});
  });
}

TEST_P(EnvContract, AStoppedComponentDoesNothingUntilItIsStartedAgain) {
  int ticks = 0;
  const ProcessFactory ticker = process_running([&](Env& env) {
    serve_doubles(env);
    for (;; env.sleep(1ms)) ++ticks;
  });
  run_on(kFirstServer, [&](Env& env) {
    Env& component = env.component("ticker");
    env.start_component("ticker", ticker);
    EXPECT_EQ(double_by(component, env.self(), 1), 2u);
    env.stop_component("ticker");
    const int ticks_at_stop = ticks;
    EXPECT_FALSE(call_double(component, env.self(), 1, 20ms));
    EXPECT_EQ(ticks, ticks_at_stop);
    env.start_component("ticker", ticker);
    EXPECT_EQ(double_by(component, env.self(), 2), 4u);
    EXPECT_GT(ticks, ticks_at_stop);
  });
}

}  // namespace
}  // namespace seedbed
