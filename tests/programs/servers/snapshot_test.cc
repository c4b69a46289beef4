// A branch from a snapshot of programs is the run that its script replays from the start.
#include "sim/os/supervisor/snapshot/snapshot.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

#include "protocols/servers/spec.h"
#include "sim/core/asides.h"
#include "sim/core/hash.h"
#include "sim/core/sanitizers.h"
#include "sim/explore/explorers/shared_start.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/native/start.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/run/branch/brancher.h"
#include "sim/run/branch/variant_runner.h"
#include "sim/run/simulation.h"
#include "tests/full_suite.h"
#include "tests/places/places.h"

namespace seedbed::servers {
namespace {

class SeenSteps final : public StepWatcher, public Asides {
 public:
  void on_step(const TraceEvent& event, const NodeStep& step) override {
    const std::string payload = event.payload == nullptr ? "" : event.payload->SerializeAsString();
    steps.emplace_back(
        number(event.index),
        hash_bytes(fmt::format("{} {} {}", event.name, event.bytes, payload), step.id));
  }
  void on_near_miss(NodeId /*node*/, uint64_t /*name_hash*/, uint64_t distance) override {
    distances.push_back(distance);
  }

  std::vector<std::pair<uint64_t, uint64_t>> steps;  // the index of each event, and a hash
  std::vector<uint64_t> distances;
};

class LastRecord final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kProbe) time = event.time;
  }

  Time time = kStart;
};

// Finds a time at which a thread is stalled at the entry of a call that Linux executes.
class StallBeforeUnmap final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    const Duration length(static_cast<int64_t>(event.value));
    if (!middle && event.bytes.find("before munmap") != std::string_view::npos && length > 4ms)
      middle = event.time - kStart - length / 2;
  }

  std::optional<Duration> middle;
};

size_t live_descendants_of(pid_t process) {
  size_t count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const pid_t id = std::atoi(entry.path().filename().c_str());
    if (id != 0 && parent_of(id) == process && state_of_thread(id) != 'Z')
      count += 1 + live_descendants_of(id);
  }
  return count;
}

class Snapshots : public ::testing::Test {
 protected:
  void SetUp() override {
    if (sanitizers::kAddress || !guest::support().obstacle.empty()) GTEST_SKIP();
    folder_ = temporary_ + "/snapshots-XXXXXX";
    ASSERT_NE(mkdtemp(folder_.data()), nullptr);
    ASSERT_TRUE(
        shell("mkdir -m 777 tmp && cc $TESTS/programs/servers/programs/observe.c -o observe"));
    setenv("TMPDIR", (folder_ + "/tmp").c_str(), 1);
  }

  void TearDown() override {
    if (folder_.empty()) return;
    brancher.reset();
    EXPECT_EQ(waitpid(-1, nullptr, WNOHANG), -1) << "a process is left";
    EXPECT_EQ(snapshots_on_disk(), 0);
    setenv("TMPDIR", temporary_.c_str(), 1);
    std::filesystem::remove_all(folder_);
  }

  bool shell(const std::string& line) const {
    return run_natively({"sh", "-c",
                         fmt::format("cd '{}' && TESTS='{}/tests' && {} && chmod -R a+rX .",
                                     folder_, repository(), line)})
        .has_succeeded;
  }

  void build_if_needed(const std::string& command) const {
    if (command.find("stateful") == std::string::npos ||
        std::filesystem::exists(folder_ + "/stateful"))
      return;
    ASSERT_TRUE(
        shell("cc -O1 -pthread -D_GNU_SOURCE $TESTS/programs/servers/programs/stateful.c -o "
              "stateful -lm"));
  }

  int64_t snapshots_on_disk() const {
    return std::distance(std::filesystem::directory_iterator(folder_ + "/tmp"), {});
  }

  void use(const std::string& command, const std::string& more = "", uint64_t seed = 1) {
    build_if_needed(command);
    // Threads stall once the faults have begun, and the crash must follow the snapshots.
    const char* const faults =
        more.find("stall_percent") != std::string::npos ? "begin_ms: 0" : R"(begin_ms: 420 dose {
        fault: "crash" slots: 1 odds_percent: 50 duration_ms { min: 10 max: 20 } })";
    const std::string text = fmt::format(
        R"(protocol: "servers" role {{ name: "node" command: "./observe {}" directory: "{}" }}
           {} faults {{ end_ms: 600 {} }} limits {{ settle_ms: 0 }})",
        command, folder_, more, faults);
    trunk = make_trunk(resolve(parse_scenario(text, "test", "test", protocols_), seed), seed);
  }

  std::vector<run::Branch> branches(Duration from, uint64_t seed) const {
    return {fresh_branch(trunk->scenario, kStart, trunk->seed),
            fresh_branch(trunk->scenario, kStart + from, seed)};
  }

  RunResult branch(Duration from, uint64_t seed = 1,
                   const BranchOptions& options = {.expects_siblings = true}) {
    return brancher->run(trunk, branches(from, seed), options);
  }

  void expect_replays(Duration from, uint64_t count, const std::string& last_obstacle = "") {
    const uint64_t restored = brancher->statistics().restored;
    for (uint64_t seed = 1; seed <= count; ++seed) {
      const RunResult result = branch(from, seed);
      const run::Script script = script_of(*trunk, branches(from, seed));
      LastRecord last_record;
      const RunResult replayed =
          runner.run(trunk->scenario, trunk->seed, {.watchers = {&last_record}, .script = &script});
      EXPECT_TRUE(last_record.time > kStart + from || !last_obstacle.empty()) << "no output";
      EXPECT_EQ(replayed.run_end, RunEnd::kCompleted) << replayed.reason;
      EXPECT_EQ(result.trace_hash, replayed.trace_hash) << "seed " << seed << ": " << result.reason;
      EXPECT_EQ(result.reason, replayed.reason);
      EXPECT_EQ(result.probes, replayed.probes);
    }
    EXPECT_EQ(brancher->statistics().obstacle, last_obstacle);
    if (!last_obstacle.empty()) return;
    EXPECT_EQ(brancher->statistics().restored, restored + count);
  }

  // Runs `command` with and without stalls, and without the privileges of root.
  void expect_unprivileged_replays(const std::string& command) {
    build_if_needed(command);
    const std::optional<std::string> failures = result_in_fork([&] {
      constexpr uid_t kNobody = 65534;
      if (geteuid() == 0) {
        EXPECT_TRUE(syscall(SYS_setgroups, 0, nullptr) == 0 && setgid(kNobody) == 0 &&
                    setuid(kNobody) == 0);
        prctl(PR_SET_DUMPABLE, 1);
        setenv("PATH", "/usr/bin:/bin", 1);
      }
      for (const char* options : {"", stalls}) {
        use(command, options);
        expect_replays(250ms, is_full_suite() ? 30 : 2);
      }
      brancher.reset();
      return HasFailure() ? "failed" : "passed";
    });
    EXPECT_EQ(failures, "passed");
  }

  // For the programs of tests/programs/guest, whose answers depend on threads, timers and entropy.
  void expect_replays_of_ticker(const std::string& command) {
    ASSERT_TRUE(
        shell(R"(echo '{"src":"c","dest":"n","body":{"type":"generate","msg_id":1}}' >in)"));
    expect_unprivileged_replays(
        fmt::format("sh -c 'while cat in; do sleep 0.1; done | {}'", command));
  }

  // A request is a time in milliseconds, and the reply is the hash of the run until then.
  guest::Snapshot hold_at(Duration time, size_t max_bytes = SIZE_MAX) {
    const auto run_prefix = [this, time] { start_run().run_until(kStart + time); };
    const auto run_branch = [this](const std::string& request) { return hash_until(request); };
    return {run_prefix, run_branch, max_bytes};
  }

  std::string replayed_hash(const std::string& request) {
    start_run();
    std::string hash = hash_until(request);
    held_.reset();
    return hash;
  }

  const char* stalls = "options { supervision { stall_percent: 100 max_stall_ms: 2 } }";
  std::shared_ptr<const Trunk> trunk;
  Runner runner;
  std::optional<Brancher> brancher{std::in_place, runner};

 private:
  Simulation& start_run() {
    held_.emplace(trunk->scenario, 1, stacks_, std::vector<EventSink*>(), &trunk->script, false)
        .start();
    return *held_;
  }

  std::string hash_until(const std::string& request) {
    held_->run_until(kStart + std::chrono::milliseconds(std::stoi(request)));
    RunResult result;
    held_->report(result);
    return std::to_string(result.trace_hash);
  }

  StackPool stacks_;
  std::optional<Simulation> held_;
  const std::vector<ProtocolSpec> protocols_{spec()};
  const std::string temporary_ = std::filesystem::temp_directory_path();
  std::string folder_;
};

TEST_F(Snapshots, RestoreThreadsProcessesSharedMemoryAndFiles) {
  for (const char* command : {"./stateful", "./stateful leaderless"}) {
    use(command);
    expect_replays(200ms, 3);
    expect_replays(380ms, 2);  // a mapped file has been removed
  }
  EXPECT_EQ(brancher->statistics().saved, 4U);
}

TEST_F(Snapshots, RestoreStalledThreadsAndBreakpoints) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    use("./stateful", "options { supervision { stall_percent: 100 max_stall_ms: 20 } }", seed);
    expect_replays(40ms * static_cast<int64_t>(seed), 1);
  }
}

TEST_F(Snapshots, RestoreAThreadAtTheEntryOfACall) {
  StallBeforeUnmap stall;
  for (uint64_t seed = 1; !stall.middle || *stall.middle > 300ms; ++seed) {
    ASSERT_LT(seed, 200U);
    stall.middle.reset();
    use("./stateful", R"(options { supervision { stall_percent: 100 stall_at: "calls" } })", seed);
    runner.run(trunk->scenario, seed, {.watchers = {&stall}});
  }
  expect_replays(*stall.middle, 1);
}

TEST_F(Snapshots, RestoreDebugRegisters) {
  use("./stateful spin");
  expect_replays(200ms, 1);
}

TEST_F(Snapshots, RunC) { expect_unprivileged_replays("./stateful"); }

TEST_F(Snapshots, RunPython) {
  ASSERT_TRUE(shell("cp $TESTS/programs/guest/programs/ticker.py ."));
  expect_replays_of_ticker("/usr/bin/python3 ticker.py");
}

TEST_F(Snapshots, RunGo) {
  if (!shell("command -v go")) GTEST_SKIP() << "needs Go";
  ASSERT_TRUE(shell("cp $TESTS/programs/guest/programs/go/* . && go build -o ticker ticker.go"));
  expect_replays_of_ticker("./ticker");
}

TEST_F(Snapshots, RunJava) {
  if (!shell("test -x /usr/bin/javac")) GTEST_SKIP() << "needs a JDK";
  ASSERT_TRUE(shell("/usr/bin/javac -d . $TESTS/programs/guest/programs/Ticker.java"));
  // Finding the sites for breakpoints in the JVM would take several seconds.
  stalls = R"(options { supervision { stall_percent: 100 max_stall_ms: 2 stall_at: "calls" } })";
  expect_replays_of_ticker("/usr/bin/java Ticker");
}

TEST_F(Snapshots, RunRedis) {
  if (!shell("test -x /usr/bin/redis-check-rdb && ln -s /usr/bin/redis-check-rdb redis-server"))
    GTEST_SKIP() << "needs Redis";
  expect_unprivileged_replays(
      "sh -c './redis-server --bind 127.0.0.1 --dir /data --appendonly yes & "
      "while sleep 0.1; do redis-cli -r 99 -i 0.02 incr n; done'");
}

TEST_F(Snapshots, GiveWayToAReplayAndSayWhy) {
  const auto expect_obstacle = [&](const std::string& command, const std::string& obstacle,
                                   const std::string& options = "") {
    brancher.emplace(runner);
    use(command, options);
    expect_replays(200ms, 2, obstacle);
  };
  expect_obstacle("./stateful clone", "two processes have the same memory, as during vfork");
  expect_obstacle("sh -c '(trap : USR1; sleep 9) & sleep 0.1; kill -USR1 $!; kill -STOP $!; wait'",
                  "a signal is being delivered", "options { supervision { switch_percent: 0 } }");
  expect_obstacle("./stateful protect", "a program has protected its shared memory");
  expect_obstacle("./stateful truncate",
                  "a program has truncated a file that it had mapped privately");
  expect_obstacle("sh -c 'cp stateful copy; ./copy'",
                  "a program runs from a file that its node has written");
  expect_obstacle("/usr/bin/python3 -Sc 'import os, time; os.memfd_create(str()); time.sleep(9)'",
                  "a program has a memfd");
  expect_obstacle("./stateful", "the scenario has a shared_path",
                  R"(options { supervision { shared_path: "shared" } })");
  use("./stateful");
  expect_replays(1000s, 1, "the run has ended before its branch");
  brancher.emplace(runner, 1 << 18);
  expect_replays(200ms, 1, "a snapshot needs more than 1 MiB");
}

TEST_F(Snapshots, ABranchThatStartsOverShowsEachStepOnce) {
  use("sh -c 'sleep 0.1; ./stateful spin'");
  SeenSteps seen;
  branch(50ms, 1, {.watcher = &seen, .expects_siblings = true});
  EXPECT_EQ(brancher->statistics().obstacle, "a new spin loop made the run start over");
  EXPECT_FALSE(seen.steps.empty());
  EXPECT_EQ(std::set(seen.steps.begin(), seen.steps.end()).size(), seen.steps.size());
  EXPECT_TRUE(std::is_sorted(seen.steps.begin(), seen.steps.end()));
}

TEST_F(Snapshots, ComeWithTheSecondRunWhoseWatchersSeeTheSame) {
  ASSERT_TRUE(shell(R"(echo '{"type":"near_miss","name":"full","distance":3}' >miss)"));
  use("sh -c 'while sleep 0.1; do cat miss >>$SEEDBED_RECORDS; echo >>/data/f; sync; done'");
  SeenSteps seen[2];
  for (const uint64_t run : {0, 1}) {
    const Asides::Listening listening(seen[run]);
    branch(250ms, 1, {.until = kStart + 550ms, .watcher = &seen[run]});
    EXPECT_EQ(brancher->statistics().restored, run);
  }
  EXPECT_FALSE(seen[0].steps.empty() || seen[0].distances.empty());
  EXPECT_EQ(seen[0].steps, seen[1].steps);
  EXPECT_EQ(seen[0].distances, seen[1].distances);
  branch(350ms, 1, {});
  EXPECT_EQ(brancher->statistics().restored, 2U) << "the earlier snapshot serves";
  EXPECT_EQ(brancher->statistics().saved, 1U);
}

TEST_F(Snapshots, BranchesVaryEntropyOnlyIfTheScenarioSaysSo) {
  for (const bool varies : {false, true}) {
    use("sh -c 'sleep 0.2; od -N8 /dev/urandom >&2; exit 1'",
        fmt::format("options {{ supervision {{ branches_vary_entropy: {} }} }}", varies));
    const auto printed = [&](uint64_t seed) {
      const std::string reason = branch(100ms, seed).reason;
      return reason.substr(reason.find("0000000 "), 35);
    };
    EXPECT_EQ(printed(1) != printed(2), varies);
  }
}

TEST_F(Snapshots, AFaultThatIsAddedAtABranchActsAsIfPlannedFromTheStart) {
  use("sh -c 'while sleep 0.1; do echo >>/data/f; sync; done'");
  run::Branch unchanged;
  unchanged.set_from("150ms");
  std::set<uint64_t> hashes;
  for (const uint64_t nth : {5, 6, 7}) {
    const Trigger trigger{.node = NodeId{1}, .deed = Deed::kDiskOperation, .nth = nth};
    const FaultPlan more{{{.id = 99,
                           .kind = FaultKind::kCrash,
                           .begin = trigger,
                           .duration = 10ms,
                           .targets = {NodeId{1}}}}};
    const RunResult result =
        brancher->run(trunk, {branches(0s, 1).front(), unchanged}, {.more_faults = more});
    EXPECT_EQ(result.trace_hash, runner.run(trunk->scenario, 1, {.more_faults = more}).trace_hash);
    hashes.insert(result.trace_hash);
  }
  EXPECT_EQ(hashes.size(), 3U);
  EXPECT_EQ(brancher->statistics().restored, 2U);
}

TEST_F(Snapshots, LeaveNeitherAStopNorASignalOnTheHost) {
  use("env --block-signal=CONT sleep 9");
  StackPool stacks;
  std::optional<Simulation> held;
  const auto run_prefix = [&] {
    held.emplace(trunk->scenario, 1, stacks, std::vector<EventSink*>(), &trunk->script, false)
        .start();
    held->run_until(kStart + 100ms);
  };
  const auto look = [](const std::string& /*request*/) {
    const pid_t copy = guest::own_kernels().front()->processes.front()->host_id;
    siginfo_t info{};
    waitid(P_PID, copy, &info, WCONTINUED | WNOHANG | __WALL);
    std::ifstream status(fmt::format("/proc/{}/status", copy));
    std::string line;
    while (std::getline(status, line) && !line.starts_with("ShdPnd")) {
    }
    return (info.si_code == CLD_CONTINUED ? "continued " : "stopped ") + line;
  };
  EXPECT_EQ(guest::Snapshot(run_prefix, look, SIZE_MAX).branch(""),
            "continued ShdPnd:\t0000000000000000");
}

// At 300 ms the program removes a mapped file and creates another, so the levels differ in files.
TEST_F(Snapshots, AreNestedAndLeaveEachLevelAsItWas) {
  for (const char* command : {"./stateful", "./stateful leaderless"}) {
    use(command, command == std::string_view("./stateful") ? stalls : "");
    const std::string whole = replayed_hash("550");
    guest::Snapshot snapshot = hold_at(50ms);
    for (int round = 0; round < 2; ++round) {
      const std::vector<std::string> times = {"100", "200", "290", "330", "380", "500"};
      for (const std::string& time : times) {
        EXPECT_EQ(snapshot.descend(time), replayed_hash(time));
        EXPECT_EQ(snapshot.branch("550"), whole) << "below " << time;
      }
      for (size_t level = times.size(); level-- > 0;) {
        snapshot.ascend();
        EXPECT_EQ(snapshot.branch("550"), whole) << "level " << level;
      }
    }
  }
}

TEST_F(Snapshots, RemoveTheProcessesOfALevelWhenItEnds) {
  use("./stateful");
  guest::Snapshot snapshot = hold_at(50ms);
  const size_t before = live_descendants_of(getpid());
  snapshot.descend("100");
  snapshot.descend("200");
  EXPECT_GT(live_descendants_of(getpid()), before);
  snapshot.ascend();
  snapshot.ascend();
  EXPECT_EQ(live_descendants_of(getpid()), before);
  snapshot.descend("100");  // TearDown() checks that this level ends with the snapshot
}

TEST_F(Snapshots, CountAllLevelsInTheirBudget) {
  use("./stateful");
  guest::Snapshot snapshot = hold_at(50ms);
  const size_t first = snapshot.bytes();
  snapshot.descend("100");
  EXPECT_GT(snapshot.bytes(), first);
  snapshot.ascend();
  EXPECT_EQ(snapshot.bytes(), first);

  guest::Snapshot small = hold_at(50ms, 2 * first);
  const auto descend_often = [&] {
    for (int time = 51; time < 100; ++time) small.descend(std::to_string(time));
  };
  EXPECT_THROW(descend_often(), std::runtime_error);
}

TEST_F(Snapshots, ReportAnObstacleToADeeperLevel) {
  use("sh -c 'sleep 0.1; ./stateful protect'");
  guest::Snapshot snapshot = hold_at(20ms);
  snapshot.descend("50");
  try {
    snapshot.descend("200");
    ADD_FAILURE() << "no obstacle";
  } catch (const std::runtime_error& obstacle) {
    EXPECT_STREQ(obstacle.what(), "a program has protected its shared memory");
  }
}

TEST_F(Snapshots, SkipALongPreparation) {
  use("sleep 99", R"(setup: "sh -c 'for i in $(seq 5000); do echo $i >>/data/f; done; sleep 30'")");
  Scenario scenario = trunk->scenario;
  scenario.data.mutable_faults()->set_after_setup(true);
  SharedStart start(scenario, runner, *brancher);
  for (uint64_t seed = 1; seed <= 23; ++seed) start.run(start.plan(seed));
  EXPECT_EQ(brancher->statistics().saved, 1U);
  EXPECT_GT(brancher->statistics().events_skipped, 20 * 5000U);
}

TEST_F(Snapshots, IncludeTheTemplatesOfRestarts) {
  use("./stateful");
  Scenario scenario = trunk->scenario;
  scenario.data.mutable_role(0)->set_restart_from_template(true);
  scenario.data.mutable_faults()->mutable_dose(0)->set_odds_percent(100);
  trunk = make_trunk(scenario, 1);
  expect_replays(200ms, 3);
  EXPECT_TRUE(std::ranges::any_of(branch(200ms).probes, [](const auto& probe) {
    return probe.first.starts_with("servers.restart_from_template: node");
  }));
}

TEST_F(Snapshots, ServeVariantsWithoutAnyLineOrWithAShorterFault) {
  ASSERT_TRUE(shell(
      R"(echo 'while : | echo {\"type\": \"turn\"} >>$SEEDBED_RECORDS
               read t; do : | :; done' >c.sh)"));
  use("sleep 9", R"(role { name: "user" client: true command: "sh c.sh" }
                    workload { operations: 6 final_operations: 1 }
                    options { supervision { switch_percent: 20 } })");
  Scenario scenario = trunk->scenario;
  scenario.data.mutable_role(1)->set_directory(scenario.data.role(0).directory());
  scenario.data.mutable_faults()->mutable_dose(0)->set_odds_percent(100);
  runner.run(scenario, 1, {.log_choices = true});
  run::Script whole = runner.script();
  whole.add_kept()->set_client("c2");
  for (uint64_t turn = 1; turn <= 7; ++turn) whole.mutable_kept(0)->add_number(turn);
  ASSERT_TRUE(whole.fault_size() == 1 && whole.choice_size() > 5);

  std::vector<run::Script> scripts(4, whole);
  scripts[0].clear_fault();
  scripts[1].clear_choice();
  scripts[2].mutable_fault(0)->set_lasts("1ms");
  scripts[3].mutable_fault(0)->set_from("1ms");  // no snapshot can serve this one
  for (int i = 0; i < whole.choice_size(); ++i)
    scripts.emplace_back(whole).mutable_choice()->DeleteSubrange(i, 1);
  for (int i = 0; i < 7; ++i)
    scripts.emplace_back(whole).mutable_kept(0)->mutable_number()->ExtractSubrange(i, 1, nullptr);
  const DatedScript dated = VariantRunner().run(scenario, 1, {.script = &whole}).lines;
  const DatedScript misdated{.script = whole, .first_fault_or_turn = kStart + 590ms};
  VariantRunner variants;
  VariantRunner misled;  // falls back to whole runs, which are slow
  const size_t stride = is_full_suite() ? 1 : 5;
  for (size_t i = 0; i < scripts.size(); ++i) {
    const RunResult replayed =
        runner.run(scenario, 1, {.script = &scripts[i], .log_choices = true});
    const auto expect_same = [&](const VariantRun& run) {
      EXPECT_EQ(run.result.trace_hash, replayed.trace_hash);
      EXPECT_EQ(run.result.stale, replayed.stale);
      EXPECT_EQ(run.script.DebugString(), runner.script().DebugString());
    };
    expect_same(variants.run(scenario, 1, {.script = &scripts[i]}, dated));
    if (i % stride == 0) expect_same(misled.run(scenario, 1, {.script = &scripts[i]}, misdated));
  }
  EXPECT_GT(variants.runs_from_snapshots(), scripts.size() * 3 / 4);
  EXPECT_LE(misled.runs_from_snapshots(), scripts.size() / stride * 3 / 4);
}

TEST_F(Snapshots, AreLimitedInNumber) {
  use("sleep 9");
  for (int i = 1; i <= 6; ++i) branch(i * 10ms);
  EXPECT_EQ(snapshots_on_disk(), 4);
}

TEST_F(Snapshots, CountTheProcessorTimeOfTheirPrograms) {
  use("sh -c 'sleep 0.2; i=0; while [ $i -lt 150000 ]; do i=$((i+1)); done'");
  const auto cost = [&] {
    const auto before = own_tree_processor_time();
    branch(100ms, 1, {.until = kStart + 300ms});
    return own_tree_processor_time() - before;
  };
  const auto of_replay = cost();
  EXPECT_GT(cost(), of_replay / 4);
  EXPECT_EQ(brancher->statistics().restored, 1U);
}

TEST_F(Snapshots, OfAForkAreItsOwnAndEndWhenItIsKilled) {
  use("./stateful");
  branch(200ms);
  {
    const std::optional<std::string> message = result_in_fork([&] {
      branch(200ms);
      if (snapshots_on_disk() == 2) raise(SIGKILL);
      return "it has no snapshot of its own";
    });
    // The processes of the snapshot have inherited the socket, so this has waited for them too.
    EXPECT_EQ(message, "");
  }
  EXPECT_EQ(snapshots_on_disk(), 1);
  expect_replays(200ms, 1);
}

}  // namespace
}  // namespace seedbed::servers
