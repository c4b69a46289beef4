#include "sim/world/sabotage.h"

#include <algorithm>

#include "tests/engine/world/fixture.h"
#include "tests/engine/world/wire.pb.h"

namespace seedbed {
namespace {

using wire::Ask;

constexpr NodeId n1{1}, n2{2};

void must(Future<Nothing> future) { EXPECT_TRUE(future.await().ok()); }

// One machine that writes, dies, and reads what is left.
struct SabotagedDisk : SmallWorld {
  explicit SabotagedDisk(Sabotage sabotage, DiskOptions options = {}) {
    options.sabotage = sabotage;
    options.lose_unsynced = options.lose_unsynced_name = Ratio(1, 1);
    add(
        "n1", [this](Env& env) { number(env.incarnation()) == 1 ? first(env) : second(env); },
        options);
  }
  void crash_at(Duration when) {
    at(when, [this] {
      world.node(n1).crash();
      world.start(n1);
    });
    world.start(n1);
    scheduler.run();
  }
  std::function<void(Env&)> first, second;
};

bool struck(const EventKeeper& kept, Sabotage sabotage) {
  for (const SabotageInfo& info : sabotages()) {
    if (info.sabotage != sabotage) continue;
    return std::any_of(kept.events.begin(), kept.events.end(), [&](const KeptEvent& event) {
      return event.kind == EventKind::kReached && event.name == info.name;
    });
  }
  return false;
}

void write_durably(Disk& disk, const std::string& path, const std::string& bytes) {
  must(disk.write(path, 0, bytes));
  must(disk.sync(path));
  must(disk.sync_directory(""));
}

std::string read(Env& env, const std::string& path) {
  const Result<std::string> bytes = env.disk().read(path, 0, 100).await();
  return bytes ? *bytes : std::string(to_string(bytes.error()));
}

TEST(SabotageTest, EachIsFoundByItsName) {
  for (const SabotageInfo& info : sabotages()) {
    EXPECT_EQ(find_sabotage(info.name), &info);
    EXPECT_TRUE(info.name.starts_with("sabotage."));
    EXPECT_FALSE(info.wrong.empty() || info.idle.empty()) << info.name;
  }
  EXPECT_EQ(find_sabotage(""), nullptr);
  EXPECT_EQ(find_sabotage("raft.b01-commit-old-term"), nullptr);
}

TEST(SabotageTest, ASkippedSyncKeepsNothing) {
  SabotagedDisk one(Sabotage::kSkippedSync);
  one.first = [](Env& env) { write_durably(env.disk(), "log", "promised"); };
  one.second = [&](Env& env) { one.said.push_back(read(env, "log")); };
  one.crash_at(1s);
  EXPECT_EQ(one.said, std::vector<std::string>{""}) << "the name is there, and nothing in it";
  EXPECT_TRUE(struck(one.kept, Sabotage::kSkippedSync));
}

TEST(SabotageTest, ASkippedSyncOfNamesLosesTheFile) {
  SabotagedDisk one(Sabotage::kSkippedNameSync);
  one.first = [](Env& env) { write_durably(env.disk(), "log", "promised"); };
  one.second = [&](Env& env) { one.said.push_back(read(env, "log")); };
  one.crash_at(1s);
  EXPECT_EQ(one.said, std::vector<std::string>{"not found"});
  EXPECT_TRUE(struck(one.kept, Sabotage::kSkippedNameSync));
}

TEST(SabotageTest, AnEarlyAnswerComesBeforeTheWrite) {
  SabotagedDisk one(Sabotage::kEarlyAnswer, {.sync = {.min = 10ms, .mean = 10ms, .max = 10ms}});
  one.first = [&](Env& env) {
    write_durably(env.disk(), "log", "promised");
    EXPECT_LT(env.now(), NodeTime(1ms));
    EXPECT_EQ(one.kept.count(EventKind::kDurable), 0u) << "nothing has been done yet";
    EXPECT_EQ(read(env, "log"), "promised") << "but it is, in its order";
    EXPECT_GT(one.kept.count(EventKind::kDurable), 0u);
  };
  one.second = [&](Env& env) { one.said.push_back(read(env, "log")); };
  one.crash_at(1s);
  EXPECT_EQ(one.said, std::vector<std::string>{"promised"});
}

TEST(SabotageTest, AnOverlookedErrorLooksLikeSuccess) {
  SabotagedDisk one(Sabotage::kOverlookedError, {.write_error = Ratio(1, 1)});
  one.first = [&](Env& env) {
    must(env.disk().write("log", 0, "promised"));
    EXPECT_EQ(read(env, "log"), "not found") << "what is no failure of the disk is told";
  };
  one.second = [](Env&) {};
  one.crash_at(1s);
  EXPECT_TRUE(struck(one.kept, Sabotage::kOverlookedError));
}

TEST(SabotageTest, AFileIsForgottenAtARestart) {
  SabotagedDisk one(Sabotage::kForgottenFile);
  one.first = [](Env& env) { write_durably(env.disk(), "log", "promised"); };
  one.second = [&](Env& env) { one.said.push_back(read(env, "log")); };
  one.crash_at(1s);
  EXPECT_EQ(one.said, std::vector<std::string>{"not found"});
}

TEST(SabotageTest, ARestartFindsTheFilesOfAnEarlierTime) {
  SabotagedDisk one(Sabotage::kOldFiles);
  one.first = [](Env& env) {
    for (const char* bytes : {"one", "two", "six"}) {
      env.sleep(400ms);
      write_durably(env.disk(), "log", bytes);
    }
  };
  one.second = [&](Env& env) { one.said.push_back(read(env, "log")); };
  one.crash_at(1300ms);
  EXPECT_EQ(one.said, std::vector<std::string>{"two"});
  EXPECT_TRUE(struck(one.kept, Sabotage::kOldFiles));
}

class SabotagedProcess : public WorldTest {
 protected:
  void add_sabotaged(const std::string& name, Sabotage sabotage, std::function<void(Env&)> body) {
    world.add_node(
        {.name = name,
         .process = [body](Env& env) { return std::make_unique<FunctionProcess>(env, body); },
         .sabotage = sabotage});
  }
};

// The first request is answered after its caller timed out; the second, later still.
TEST_F(SabotagedProcess, TakesALateAnswerForThatToTheNextQuestion) {
  std::vector<uint64_t> heard;
  add_sabotaged("n1", Sabotage::kLateAnswer, [&](Env& env) {
    for (uint64_t number = 1; number <= 2; ++number) {
      Ask::Request request;
      request.set_number(number);
      const auto answer = env.call<Ask>(n2, std::move(request), number * 100ms);
      heard.push_back(answer ? answer->number() : 0);
    }
  });
  add("n2", [&](Env& env) {
    env.serve<Ask>([&](NodeId, const Ask::Request& request) -> Result<Ask::Response> {
      env.sleep(150ms);
      Ask::Response response;
      response.set_number(request.number());
      return response;
    });
  });
  start_all();
  scheduler.run();
  EXPECT_EQ(heard, (std::vector<uint64_t>{0, 1}));
}

TEST_F(SabotagedProcess, MeasuresTimeByTheTimeOfDay) {
  add_sabotaged("n1", Sabotage::kWallClock, [&](Env& env) {
    env.sleep(1s);
    EXPECT_EQ(env.now(), NodeTime(1s)) << "as long as nobody sets it";
    env.sleep(1s);
    EXPECT_EQ(env.now(), NodeTime(62s));
  });
  at(1500ms, [&] { world.node(n1).jump_wall_clock(60s); });
  start_all();
  scheduler.run();
  EXPECT_TRUE(struck(kept, Sabotage::kWallClock));
}

}  // namespace
}  // namespace seedbed
