// Supervised programs as the nodes of a scenario, through the command.
#include <algorithm>

#include "tests/places/places.h"
#include "tests/programs/guest/bench.h"

namespace seedbed::guest {
namespace {

// `reply(m, ...)` answers the request `m`. The test appends the function `handle(m, body)`.
constexpr const char* kNodeHead = R"(import ctypes, json, os, sys, threading, time
lock = threading.RLock()
def send(dest, end="\n", **body):
  with lock: print(json.dumps({"src": me, "dest": dest, "body": body}), end=end, flush=True)
def reply(m, **body):
  send(m["src"], type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"], **body)
)";
constexpr const char* kNodeTail = R"(
for m in map(json.loads, sys.stdin):
  if m["body"]["type"] == "init": me, nodes = m["dest"], m["body"]["node_ids"]
  reply(m) if m["body"]["type"] in ("init", "topology") else handle(m, m["body"])
)";

// Correct only if its timers fire: it repeats each message every second until it is confirmed.
constexpr const char* kRetryingBroadcast = R"(known, pending = set(), set()
def tell(peer, value):
  if (peer, value) in pending:
    send(peer, type="tell", value=value); threading.Timer(1, tell, (peer, value)).start()
def handle(m, body):
  if body["type"] == "broadcast":
    known.add(body["message"]); reply(m)
    for peer in set(nodes) - {me}: pending.add((peer, body["message"])); tell(peer, body["message"])
  if body["type"] == "tell":
    known.add(body["value"]); send(m["src"], type="got", value=body["value"])
  if body["type"] == "got": pending.discard((m["src"], body["value"]))
  if body["type"] == "read": reply(m, messages=sorted(known)))";

constexpr const char* kCounterInAFile = R"(def handle(m, body):
  with open("count", "a") as f: f.write("x")
  reply(m, id=[me, os.path.getsize("count")]))";

constexpr const char* kLossy =
    "network { loss_permille { min: 100 max: 100 } } faults { end_ms: 2000 }";
constexpr const char* kCrashes =
    "faults { begin_ms: 100 end_ms: 1000 dose { fault: 'crash' slots: 3 odds_percent: 100 } }";

class WithNode : public Supervised {
 protected:
  void node(const std::string& workload, const std::string& code,
            const std::string& more = "servers: 1 faults { end_ms: 1000 }") const {
    shell.write("node.py", kNodeHead + code + kNodeTail);
    shell.write("s.textproto",
                "command: 'python3 -S node.py' limits { settle_ms: 0 } workload { kind: '" +
                    workload + "' operations: 24 } " + more);
  }
  Ran seedbed(const std::string& words) const {
    return shell.run(prefix + program("seedbed") + " " + words);
  }
  Ran run(const std::string& options = "") const {
    return seedbed("run s.textproto --seed 1 " + options);
  }
  // The report with single blanks between its words, however it is wrapped.
  static std::string unwrapped(std::string text) {
    std::replace(text.begin(), text.end(), '\n', ' ');
    text.erase(
        std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }),
        text.end());
    return text;
  }

  std::string prefix;
};

using Nodes = WithNode;

TEST_F(Nodes, TimersFireInVirtualTimeAndTheRunRepeats) {
  node("broadcast", kRetryingBroadcast, kLossy);
  const Ran ran = run("--details");
  EXPECT_EQ(ran.code, 0);
  for (const char* part : {"run twice   the same", "Mode: supervised", "message_loss"})
    EXPECT_TRUE(contains(ran.out, part));
}

TEST_F(Nodes, EachReadsItsOwnClock) {
  node("echo", R"(def handle(m, body):
  wrong = abs(time.time() * 1000 % 1e5 - m["wall_ms"] % 1e5) > 3
  wrong |= abs(time.monotonic() * 1000 - 1e9 - m["now_ms"]) > 3
  print("skewed" if abs(m["wall_ms"] - m["now_ms"]) > 10 else "", file=sys.stderr)
  reply(m, echo=None if wrong else body["echo"]))",
       "clocks { max_offset_ms: 5000 max_drift_ppm: 100000 } faults { begin_ms: 100 end_ms: 1000 "
       "dose { fault: 'clock_jump' slots: 3 odds_percent: 100 } dose { fault: 'pause' "
       "odds_percent: 100 } }");
  const Ran ran = run("--set options.show_stderr=true");
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_TRUE(contains(ran.err, "skewed"));
}

TEST_F(Nodes, IdsFromTheProcessIdOrTheTimeOfTheStartAreUnique) {
  for (const std::string origin : {"os.getpid()", "time.time_ns()"}) {
    node("unique-ids",
         "ids = ([origin, i] for origin in [" + origin +
             "] for i in range(999))\n"
             "def handle(m, body): reply(m, id=next(ids))",
         kCrashes);
    EXPECT_EQ(run().code, 0) << origin;
  }
}

TEST_F(Nodes, ARaceShrinksToTheThreadSwitchesThatItNeeds) {
  node("unique-ids", R"(count = 0
def increment():
  global count
  before = count; os.write(2, b"\n"); count = before + 1
def handle(m, body):
  worker = threading.Thread(target=increment)
  worker.start()
  before = count
  increment()
  worker.join()
  reply(m, id=count if count % 2 == 0 else 2))",
       "servers: 1 clients: 1 faults { end_ms: 1000 }");
  shell.run("sed -i 's/operations: 24/operations: 8/' s.textproto");
  EXPECT_EQ(run("--set options.supervision.switch_percent=0").code, 0);
  ASSERT_EQ(run("--json --set options.supervision.switch_percent=40 --record race.repro").code, 1);
  ASSERT_EQ(seedbed("shrink race.repro --out small.repro --time 1h").code, 0);
  const auto switches = [&](const std::string& file) {
    return std::stoi(shell.run("grep -c 'choice.*thread.switch' " + file).out);
  };
  EXPECT_GT(switches("race.repro"), 10);
  EXPECT_GE(switches("small.repro"), 1);
  EXPECT_LE(switches("small.repro"), 6);
  const Ran replayed = seedbed("replay small.repro");
  EXPECT_EQ(replayed.code, 1);
  EXPECT_TRUE(contains(replayed.out, "the same run, event by event"));
}

// Without priorities, `late` gets its turn as soon as one of the other two threads waits.
TEST_F(Nodes, PrioritiesKeepAThreadWaitingWhileTwoOthersTakeTurns) {
  node("unique-ids", R"(ids = iter(range(1, 999))
def bounce(source, target):
  for _ in range(12): os.read(source, 1); os.write(target, b"x")
def handle(m, body):
  (a, to_a), (b, to_b), (c, to_c) = pipes = os.pipe(), os.pipe(), os.pipe()
  order = []
  def late(): os.read(c, 1); order.append("late")
  threads = [threading.Thread(target=late), threading.Thread(target=bounce, args=(a, to_b))]
  for thread in threads: thread.start()
  time.sleep(0.001)
  os.write(to_c, b"x"); os.write(to_a, b"x")
  bounce(b, to_a)
  order.append("main")
  for thread in threads: thread.join()
  for pipe in pipes: os.close(pipe[0]); os.close(pipe[1])
  reply(m, id=next(ids) if order[0] == "late" else 0))",
       "servers: 1 clients: 1 faults { end_ms: 1000 }");
  const std::string hunt = "hunt s.textproto --seeds 6 --workers 1 --record found --explorer ";
  EXPECT_EQ(seedbed(hunt + "uniform").code, 0);
  ASSERT_EQ(seedbed(hunt + "pct --fail-fast").code, 1);
  const Ran replayed = seedbed("replay found/*.repro");
  EXPECT_EQ(replayed.code, 1);
  EXPECT_TRUE(contains(replayed.out, "the same run, event by event"));
}

TEST_F(Nodes, FilesArePrivateSurviveCrashesAndCanBeKept) {
  node("unique-ids", kCounterInAFile, kCrashes);
  shell.write("count", "host ");
  EXPECT_EQ(run("--keep-files kept").code, 0);
  EXPECT_EQ(shell.read("count"), "host ");
  EXPECT_TRUE(shell.read("kept/n1/count").starts_with("host x"));
  EXPECT_LT(shell.read("kept/n1/count").size(), 5U + 24);
  EXPECT_TRUE(is_one_error(run("--keep-files kept").err, "not empty"));
  EXPECT_EQ(run("--json --set options.supervision.crash_discards_files=true").code, 1);
}

TEST_F(Nodes, AFileThatChangesBetweenTwoRunsIsNamed) {
  node("unique-ids", kCounterInAFile);
  shell.write("count", "");
  const Ran ran = run("--set options.supervision.shared_path=count");
  EXPECT_EQ(ran.code, 6) << ran.err;
  EXPECT_TRUE(contains(ran.out, "the first system call that differs is openat("));
  EXPECT_TRUE(contains(ran.out, "likely cause: a changed file: " + shell.path("count")));
  EXPECT_EQ(run("--record r.repro --trace t.seedtrace").code, 0);
  shell.write("node.py", "import os; os.system('sleep 1')\n" + shell.read("node.py"));
  for (const std::string record : {"r.repro", "t.seedtrace"})
    EXPECT_TRUE(contains(seedbed("replay " + record).out, "have changed: node.py"));
}

TEST_F(Nodes, RdrandIsDetectedAndNamed) {
  if (shell.run("grep -q rdrand /proc/cpuinfo").code != 0) GTEST_SKIP() << "there is no rdrand";
  node("unique-ids", "");
  compile("dice", shell.read(repository() + "/tests/programs/guest/programs/ticker.cc"));
  const Ran ran = run("--command './dice rdrand'");
  EXPECT_EQ(ran.code, 6);
  EXPECT_TRUE(contains(ran.out, "the first system call that differs is clock_nanosleep("));
  EXPECT_TRUE(contains(ran.out, "likely cause: the instruction rdrand"));
  EXPECT_TRUE(contains(ran.out.substr(ran.out.find("it appears in")), "dice"));
}

TEST_F(Nodes, UnsupportedCallsAreCountedAndNamedInTheReport) {
  node("echo",
       "for _ in 1, 2, 3: ctypes.CDLL(None).syscall(425, 0, 0)\n"
       "def handle(m, body): reply(m, echo=body['echo'])");
  EXPECT_TRUE(contains(unwrapped(run().out), "returned an error: io_uring_setup (3 times)"));
}

TEST_F(Nodes, AReplyWithoutANewlineIsNamedAtEachLevel) {
  for (const std::string clients : {"1", "3"}) {
    node("echo", "def handle(m, body): reply(m, echo=body['echo'], end='')", "clients: " + clients);
    for (const std::string level : {"auto", "unmodified"}) {
      EXPECT_TRUE(contains(run("--json --level " + level).json()["reason"],
                           "printed a message without a newline"));
    }
  }
}

TEST_F(Nodes, NoProcessOutlivesASeedbedThatIsKilled) {
  node("echo", R"(import mmap
if os.fork() == 0:
  os.setsid()
  held = mmap.mmap(os.open("shared/mark", os.O_RDWR), 0)
  open("shared/spins", "w")
  for _ in range(10**12): pass  # a loop that only waits would be parked, and the run would end
os.wait())");
  shell.run("mkdir shared && echo >shared/mark");
  const std::string lives = "grep -qsF \"$(pwd -P)/shared/mark\" /proc/[0-9]*/maps";
  EXPECT_EQ(seedbed("run s.textproto --set options.supervision.shared_path=shared & "
                    "timeout 240 sh -c 'until [ -e shared/spins ]; do sleep 0.05; done' && " +
                    lives + " && kill -9 $! && timeout 240 sh -c 'while " + lives +
                    "; do sleep 0.05; done'")
                .code,
            0);
}

TEST_F(Nodes, AReproducerReplaysAtTheLevelAtWhichItWasRecorded) {
  node("echo", "def handle(m, body): reply(m, echo=7)");
  run("--json --record supervised.repro");
  run("--json --level unmodified --record watched.repro");
  EXPECT_TRUE(contains(seedbed("replay supervised.repro --details").out, "Mode: supervised"));
  const std::string report = seedbed("replay --details watched.repro").out;
  EXPECT_TRUE(contains(report, "Mode: unmodified"));
  EXPECT_TRUE(contains(report, "the same run, event by event"));
}

TEST_F(Nodes, AHuntContinuesFromItsStoreUntilAFileOfTheProgramChanges) {
  node("echo", "import helper\ndef handle(m, body): reply(m, echo=body['echo'])");
  shell.write("helper.py", "");
  shell.write("rarely_imported.py", "");
  const auto earlier_runs = [&] {
    return seedbed("hunt s.textproto --seeds 2 --workers 1 --store kept --json")
        .json()["runs_before"];
  };
  EXPECT_EQ(earlier_runs(), 0);
  shell.run("touch helper.py notes.txt");
  EXPECT_EQ(earlier_runs(), 2);
  for (const char* file : {"helper.py", "rarely_imported.py"}) {
    shell.write(file, "changed = True");
    EXPECT_EQ(earlier_runs(), 0) << file;
  }
}

TEST_F(Nodes, InGradingTheyCanNeitherShareFilesNorKeepThemAcrossACrash) {
  const auto grade = [&](const std::string& exercise, const std::string& code) {
    seedbed("learn start " + exercise + " --lang python");
    shell.write(exercise + "/node.py",
                "import os\nfrom seedbed import Node\nnode = Node()\n" + code + "\nnode.run()\n");
    std::string failed;
    const nlohmann::json result = seedbed("learn grade --json --seeds 3 " + exercise).json();
    for (const auto& part : result["tests"]) {
      if (part["status"] != "pass")
        failed += part.value("name", "") + " " + part.value("check", "") + ", ";
    }
    return failed;
  };
  EXPECT_TRUE(contains(grade("broadcast", R"(open("all", "a")
node.on("topology")(lambda r: {})
node.on("broadcast")(lambda r: print(r["message"], file=open("all", "a"), flush=True) or {})
node.on("read")(lambda r: {"messages": sorted(set(map(int, open("all"))))}))"),
                       "five-nodes ReachesAll"));
  const std::string failed = grade("unique-ids", R"(node.on("generate")(
  lambda r: print(file=open(node.id, "a"), flush=True)
  or {"id": [node.id, os.path.getsize(node.id)]}))");
  EXPECT_TRUE(failed.starts_with("crashes UniqueIds")) << failed;
}

TEST_F(Nodes, WrongSettingsGetAClearError) {
  node("echo", "");
  EXPECT_TRUE(is_one_error(run("--level best").err, "expected auto, supervised or unmodified"));
  EXPECT_TRUE(is_one_error(run("--level auto --real-time").err, "do not go together"));
  EXPECT_TRUE(is_one_error(run("--set options.supervision.processors=0").err, "outside 1..64"));
}

// These also run where the machine refuses a call by itself.
class Fallback : public WithNode {
 protected:
  void SetUp() override {}
  bool refuse(const std::string& call) {
    prefix = "python3 " + repository() + "/tests/programs/guest/programs/refuse.py " + call + " ";
    return shell.run("test $(uname -m) != x86_64 || " + prefix + "true").code == 0;
  }
};

TEST_F(Fallback, WithoutPtraceAPendingTimerMakesAViolationInconclusive) {
  if (support().obstacle.empty() && !refuse("ptrace")) GTEST_SKIP() << "seccomp is refused";
  node("broadcast", kRetryingBroadcast, kLossy);
  const Ran ran = run();
  EXPECT_TRUE(contains(ran.out, "INCONCLUSIVE"));
  for (const char* part :
       {"Mode: unmodified", "--cap-add SYS_PTRACE", "a pending timer could explain"})
    EXPECT_TRUE(contains(unwrapped(ran.out), part));

  node("echo",
       "def handle(m, body): threading.Timer(99, lambda: reply(m, echo=body['echo'])).start()");
  EXPECT_EQ(run("--json").json()["verdict"], "inconclusive");
}

TEST_F(Fallback, WithoutPtraceANodeWithoutTimersIsStillCaught) {
  if (support().obstacle.empty() && !refuse("ptrace")) GTEST_SKIP() << "seccomp is refused";
  node("broadcast",
       std::string(kRetryingBroadcast) +
           "\ndef tell(peer, value): send(peer, type='tell', value=value)",
       kLossy);
  const nlohmann::json result = run("--json").json();
  if (result["probes"]["maelstrom.pending_timer"] != 0 && !support().obstacle.empty())
    GTEST_SKIP() << "this machine does not show for what a thread waits";
  EXPECT_EQ(result["verdict"], "violation");
}

TEST_F(Fallback, ItsRecordsReplayWithoutTheSupervisorEverywhere) {
  if (!support().obstacle.empty() || !refuse("ptrace")) GTEST_SKIP() << "no supervisor";
  node("echo", "def handle(m, body): reply(m, echo=7)");
  run("--json --record r.repro --trace t.seedtrace");
  prefix.clear();
  for (const std::string file : {"r.repro", "t.seedtrace"}) {
    const std::string report = seedbed("replay --details " + file).out;
    EXPECT_TRUE(contains(report, "Mode: unmodified"));
    EXPECT_TRUE(contains(report, ", event by event"));
  }
}

TEST_F(Fallback, WithoutPersonalityTheSupervisorRunsAndSaysThatAddressesAreRandom) {
  if (!support().obstacle.empty() || !refuse("personality")) GTEST_SKIP() << "no supervisor";
  node("broadcast", kRetryingBroadcast, kLossy);
  const Ran ran = run();
  EXPECT_TRUE(contains(ran.out, "PASS"));
  EXPECT_TRUE(
      contains(unwrapped(ran.out), "Addresses are random, because personality(2) is refused"));
}

}  // namespace
}  // namespace seedbed::guest
