// A node in each language, with threads, timers and random numbers, gives one hash in every run.
#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <set>

#include "tests/full_suite.h"
#include "tests/places/places.h"
#include "tests/programs/guest/bench.h"

namespace seedbed::guest {
namespace {

struct Runtime {
  std::string name;
  std::string needs;  // a command that succeeds where the program can be built
  std::string build;
  std::string command;
};

void PrintTo(const Runtime& runtime, std::ostream* out) { *out << runtime.name; }

std::vector<int> usable_processors() {
  cpu_set_t set;
  sched_getaffinity(0, sizeof(set), &set);
  std::vector<int> processors;
  for (int i = 0; i < CPU_SETSIZE; ++i) {
    if (CPU_ISSET(i, &set)) processors.push_back(i);
  }
  return processors;
}

class Runtimes : public Supervised, public ::testing::WithParamInterface<Runtime> {
 protected:
  // What comes before the command in the nth round: it names the processor, and in every other
  // round gives up the privileges of root.
  static std::string circumstances(int nth) {
    const std::vector<int> processors = usable_processors();
    const std::string pin = fmt::format("taskset -c {} ", processors[nth / 2 % processors.size()]);
    const bool drops_root = nth % 2 == 1 && geteuid() == 0;
    return pin + (drops_root ? "setpriv --reuid 65534 --regid 65534 --clear-groups " : "");
  }

  // Each command makes two runs. Returns their hash.
  std::string hash_of(int nth, int seed, bool under_load) const {
    const std::string run =
        fmt::format("env -i PATH=/usr/bin:/bin {}./seedbed run s.textproto --json --seed {}",
                    circumstances(nth), seed);
    const Ran ran = shell.run(
        under_load ? fmt::format("{}sh -c 'while :; do :; done' & {}; s=$?; kill $!; exit $s",
                                 circumstances(nth / 2 * 2), run)
                   : run);
    EXPECT_EQ(ran.code, 0) << run << ran.out << ran.err;
    if (ran.code != 0) return "";
    EXPECT_EQ(ran.json()["nondeterminism"], "");
    EXPECT_EQ(ran.json()["probes"]["maelstrom.supervised"], 1) << ran.out;
    return ran.json()["trace_hash"];
  }
};

TEST_P(Runtimes, GiveOneHashOnEachCoreUnderLoadAndWithoutPrivileges) {
  const Runtime& runtime = GetParam();
  if (shell.run(runtime.needs).code != 0) GTEST_SKIP() << "this fails: " << runtime.needs;
  // The unprivileged user may not reach the repository, nor a runtime below root's home.
  const Ran built = shell.run(
      fmt::format("cp -r {}/tests/programs/guest/programs/* . && cp {} . && {} && chmod -R a+rX .",
                  repository(), program("seedbed"), runtime.build));
  ASSERT_EQ(built.code, 0) << built.err;
  shell.write("s.textproto", fmt::format(R"(command: "{}" servers: 1
      workload {{ kind: "unique-ids" operations: 30 }} faults {{ end_ms: 1500 }}
      clocks {{ max_offset_ms: 500 max_drift_ppm: 100 }} limits {{ settle_ms: 0 }})",
                                         runtime.command));
  std::set<std::string> hashes;
  const int runs = is_full_suite() ? 20 : 8;
  for (int nth = 0; nth < runs / 2; ++nth) hashes.insert(hash_of(nth, 1, nth % 3 == 2));
  EXPECT_EQ(hashes.size(), 1U);
  EXPECT_FALSE(hashes.contains(hash_of(0, 2, false)));
}

INSTANTIATE_TEST_SUITE_P(
    All, Runtimes,
    ::testing::Values(
        Runtime{"go", "go version", "(cd go && CGO_ENABLED=0 go build -o ../node .)", "./node"},
        Runtime{"rust", "rustc --version", "rustc --edition 2021 -o node rust/ticker.rs", "./node"},
        Runtime{"cpp", "true", "c++ -std=c++20 -pthread -o node ticker.cc", "./node"},
        Runtime{"python", "test -x /usr/bin/python3", "true", "python3 ticker.py"},
        Runtime{"node", "node --version",
                "(test -x /usr/bin/node && ln -s /usr/bin/node . || cp \"$(node -p "
                "process.execPath)\" node)",
                "./node ticker.js"},
        Runtime{"java", "javac --version && test -x /usr/bin/java",
                "javac --release 11 Ticker.java", "java -cp . Ticker"}),
    [](const auto& info) { return info.param.name; });

}  // namespace
}  // namespace seedbed::guest
