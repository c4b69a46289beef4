// One of the places that a ThreadHold numbers lies between a server's check and its act.
#include "sim/programs/node/thread_hold.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <optional>
#include <string>

#include "protocols/servers/spec.h"
#include "sim/core/sanitizers.h"
#include "sim/core/stall_event.h"
#include "sim/os/process/native/start.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/snapshot/snapshot.h"
#include "sim/run/branch/brancher.h"
#include "sim/run/simulation.h"
#include "tests/places/places.h"

namespace seedbed::servers {
namespace {

constexpr const char* kSoldOnce = "sold 1 refused 1";
constexpr const char* kSoldTwice = "sold 2 refused 0";

bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// The sentences of the stalls, and what the buyer has printed.
class Story final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    if (event.name == kStallEvent) text += fmt::format("{}\n", event.bytes);
    if (event.kind != EventKind::kProbe || event.payload == nullptr) return;
    for (const char* outcome : {kSoldOnce, kSoldTwice}) {
      if (contains(event.payload->SerializeAsString(), outcome)) text += outcome;
    }
  }

  std::string text;
};

class ThreadHolds : public ::testing::Test {
 protected:
  void SetUp() override {
    if (sanitizers::kAddress || !guest::support().obstacle.empty()) GTEST_SKIP();
    folder_ = std::filesystem::temp_directory_path() / "holds-XXXXXX";
    ASSERT_NE(mkdtemp(folder_.data()), nullptr);
    ASSERT_TRUE(shell("cp $PROGRAMS/stock/* . && cc $PROGRAMS/observe.c -o observe"));
  }

  void TearDown() override {
    if (!folder_.empty()) std::filesystem::remove_all(folder_);
  }

  bool shell(const std::string& line) const {
    return run_natively(
               {"sh", "-c",
                fmt::format("cd '{}' && PROGRAMS='{}/tests/programs/servers/programs' && {}",
                            folder_, repository(), line)})
        .has_succeeded;
  }

  // Tries each place. Returns the stories of the trials in which the item was sold twice.
  std::string oversales_of(const std::string& command) {
    const std::string text = fmt::format(
        R"(protocol: "servers" role {{ name: "shop" count: 1 command: "{0}" directory: "{1}" }}
           role {{ name: "buyer" count: 1 directory: "{1}"
                   command: "./observe /usr/bin/python3 -S buy_twice.py {2}" }}
           options {{ examples {{ trial {{ way: STALL }} }} }}
           faults {{ begin_ms: 9000 end_ms: 9001 }} limits {{ settle_ms: 0 }})",
        command, folder_, gap / 1ms);
    trunk_ = make_trunk(resolve(parse_scenario(text, "test", "test", protocols_), 1), 1);
    const guest::Snapshot snapshot(
        [this] { run_to_requests(); },
        [this](const std::string& place) { return hold_at(std::stoull(place)); }, SIZE_MAX);
    const std::string counted = snapshot.branch("0");
    EXPECT_TRUE(contains(counted, kSoldOnce) && !contains(counted, "stalls")) << counted;
    const uint64_t places = std::stoull(counted);
    EXPECT_LT(places, 150U);
    std::string oversales;
    for (uint64_t place = 1; place <= places; ++place) {
      const std::string story = snapshot.branch(std::to_string(place));
      EXPECT_EQ(std::stoull(story), place);
      EXPECT_TRUE(contains(story, " stalls for ") && contains(story, "sold")) << story;
      if (!contains(story, kSoldTwice)) continue;
      if (oversales.empty()) {
        run_to_requests();
        EXPECT_EQ(hold_at(place), story) << "a run from the start differs from the branch";
        held_.reset();
      }
      oversales += story;
    }
    return oversales;
  }

  Duration gap = 30ms;  // between the two requests

 private:
  void run_to_requests() {
    story_.text.clear();
    held_.emplace(trunk_->scenario, 1, stacks_, std::vector<EventSink*>{&story_}, &trunk_->script,
                  false);
    held_->start();
    held_->run_until(kStart + 4990ms);
  }

  // Returns the number of places, the run's hash and its story.
  std::string hold_at(uint64_t place) {
    const auto hold = held_->setup().views->get<programs::ThreadHold>();
    hold->begin({.server = NodeId{1}, .place = place, .length = 500ms});
    held_->run_until(kStart + 5s + (place == 0 ? gap : 1s));
    const uint64_t places = hold->end();
    held_->run_until(kStart + 7s);
    RunResult result;
    held_->report(result);
    return fmt::format("{} {} {}", places, result.trace_hash, story_.text);
  }

  const std::vector<ProtocolSpec> protocols_{spec()};
  std::string folder_;
  std::shared_ptr<const Trunk> trunk_;
  StackPool stacks_;
  Story story_;
  std::optional<Simulation> held_;
};

TEST_F(ThreadHolds, SeparateACheckFromItsActInPython) {
  for (const std::string mode : {"unlocked", "with_call", "relocked"}) {
    const std::string stories = oversales_of("/usr/bin/python3 stock.py " + mode);
    EXPECT_TRUE(contains(stories, fmt::format("buy_{} at stock.py:", mode))) << stories;
  }
}

TEST_F(ThreadHolds, LeaveCorrectPythonAlone) {
  EXPECT_EQ(oversales_of("/usr/bin/python3 stock.py locked"), "");
  EXPECT_EQ(oversales_of("/usr/bin/python3 stock.py atomic"), "");
}

TEST_F(ThreadHolds, SeparateTheStatementsOfSqliteOutsideOfATransaction) {
  EXPECT_TRUE(contains(oversales_of("/usr/bin/python3 stock.py autocommit"), "buy_autocommit at"));
  EXPECT_EQ(oversales_of("/usr/bin/python3 stock.py transaction"), "");
}

TEST_F(ThreadHolds, SeparateACheckFromItsActInGo) {
  if (!shell("command -v go")) GTEST_SKIP() << "needs Go";
  for (const std::string flags : {"", "-trimpath -ldflags=-s"}) {
    ASSERT_TRUE(shell("go build " + flags + " -o stock stock.go"));
    EXPECT_TRUE(contains(oversales_of("./stock unlocked"), "main.buyUnlocked at stock.go:"));
  }
  EXPECT_TRUE(contains(oversales_of("./stock relocked"), "main.buyRelocked at stock.go:"));
  EXPECT_EQ(oversales_of("./stock locked"), "");
}

TEST_F(ThreadHolds, SeparateACheckFromItsActInJava) {
  if (!shell("test -x /usr/bin/javac")) GTEST_SKIP() << "needs a JDK";
  ASSERT_TRUE(shell("/usr/bin/javac -d . Stock.java"));
  gap = 300ms;  // the first request loads many classes
  EXPECT_TRUE(contains(oversales_of("/usr/bin/java Stock unlocked"), "Stock.buy at Stock.java:"));
  EXPECT_EQ(oversales_of("/usr/bin/java Stock locked"), "");
}

}  // namespace
}  // namespace seedbed::servers
