#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/core/component_event.h"
#include "tests/engine/world/fixture.h"
#include "tests/engine/world/wire.pb.h"

namespace seedbed {
namespace {

constexpr NodeId kFirstNode{1};
constexpr NodeId kSecondNode{2};
constexpr Site kComponentDraw("test.component_draw", ChoiceClass::kAmbient);

ProcessFactory running(std::function<void(Env&)> body) {
  return [body](Env& env) { return std::make_unique<FunctionProcess>(env, body); };
}

wire::Note note_with(const std::string& text) {
  wire::Note note;
  note.set_text(text);
  return note;
}

class Components : public WorldTest {
 protected:
  // A process that records `name` every 100 ms.
  ProcessFactory ticker(const std::string& name) {
    return running([this, name](Env& env) {
      for (;;) {
        env.sleep(100ms);
        said.push_back(name);
      }
    });
  }

  std::vector<std::string> names_of(EventKind kind) const {
    std::vector<std::string> names;
    for (const KeptEvent& event : kept.events) {
      if (event.kind == kind) names.push_back(event.name);
    }
    return names;
  }

  void run_for(Duration duration) {
    at(duration, [this] { scheduler.stop(RunEnd::kCompleted); });
    start_all();
    ASSERT_EQ(scheduler.run(), RunEnd::kCompleted) << scheduler.end_message();
  }
};

using Texts = std::vector<std::string>;

TEST_F(Components, ReceiveOnlyTheMessagesOfTheirOwnName) {
  add("n1", [](Env& env) {
    env.component("right").send(kSecondNode, note_with("for right"));
    env.component("absent").send(kSecondNode, note_with("for nobody"));
  });
  add("n2", [this](Env& env) {
    for (const std::string name : {"left", "right"}) {
      env.component(name).on<wire::Note>([this, name](NodeId, const wire::Note& note) {
        said.push_back(name + ": " + note.text());
      });
    }
    env.on<wire::Note>([this](NodeId, const wire::Note&) { said.push_back("the node itself"); });
  });
  run_for(1s);
  EXPECT_EQ(said, Texts{"right: for right"});
  EXPECT_EQ(names_of(EventKind::kDrop), Texts{"absent:seedbed.wire.Note"});
}

TEST_F(Components, AnswerCallsFromAnyComponentThatNamesThem) {
  add("n1", [this](Env& env) {
    env.start_component("user", running([this](Env& user) {
                          const auto answer =
                              user.component(":store").call<wire::Ask>(kSecondNode, {}, 1s);
                          said.push_back(answer ? std::to_string(answer->number()) : "no answer");
                        }));
  });
  add("n2", [](Env& env) {
    env.component("store").serve<wire::Ask>([](NodeId, const wire::Ask::Request&) {
      wire::Ask::Response response;
      response.set_number(7);
      return response;
    });
  });
  run_for(2s);
  EXPECT_EQ(said, Texts{"7"});
}

TEST_F(Components, HaveDirectoriesOfTheirOwn) {
  add("n1", [this](Env& env) {
    Disk& left = env.component("left").disk();
    Disk& nested = env.component("db").component("shard").disk();
    ASSERT_TRUE(left.write("log", 0, "of left").await());
    ASSERT_TRUE(nested.write("log", 0, "of the shard").await());
    said = *left.list().await();
    said.push_back(*left.read("log", 0, 100).await());
    const Texts all = *env.disk().list().await();
    said.insert(said.end(), all.begin(), all.end());
  });
  run_for(1s);
  EXPECT_EQ(said, (Texts{"log", "of left", "db/shard/log", "left/log"}));
}

TEST_F(Components, DrawIndependentlyOfEachOther) {
  const auto draw_of_left = [](int draws_of_right) {
    SmallWorld small;
    uint64_t drawn = 0;
    small.add("n1", [&](Env& env) {
      for (int i = 0; i < draws_of_right; ++i) env.component("right").random(kComponentDraw, 1000);
      drawn = env.component("left").random(kComponentDraw, uint64_t{1} << 60);
    });
    small.start_all();
    small.scheduler.run();
    return drawn;
  };
  EXPECT_NE(draw_of_left(0), 0u);
  EXPECT_EQ(draw_of_left(0), draw_of_left(3));
}

TEST_F(Components, PauseAndCrashWithTheirNode) {
  add("n1", [this](Env& env) { env.start_component("left", ticker("left")); });
  at(150ms, [this] { world.node(kFirstNode).pause(); });
  at(500ms, [this] {
    said.push_back("resume");
    world.node(kFirstNode).resume();
  });
  at(550ms, [this] { world.node(kFirstNode).crash(); });
  run_for(1s);
  EXPECT_EQ(said, (Texts{"left", "resume", "left"}));
}

TEST_F(Components, AllStopWhenOneOfThemFails) {
  add("n1", [this](Env& env) {
    env.start_component("left", ticker("left"));
    env.start_component("right", running([](Env& right) {
                          right.sleep(150ms);
                          right.fail_stop("the disk failed");
                        }));
  });
  run_for(240ms);
  EXPECT_EQ(said, Texts{"left"});
  EXPECT_EQ(kept.count(EventKind::kCrash), 1u);
}

TEST_F(Components, CanBeStoppedAndStartedAgainWhileOthersGoOn) {
  add("n1", [this](Env& env) {
    env.start_component("db", running([this](Env& db) {
                          db.start_component("shard", ticker("shard"));
                          db.disk().write("log", 0, "x").then([this](const Result<Nothing>&) {
                            said.push_back("written");
                          });
                        }));
    env.sleep(10ms);
    env.start_component("other", ticker("other"));
    env.sleep(140ms);
    env.component("db").disk().sync("log").then(
        [this](const Result<Nothing>&) { said.push_back("a callback of the stopped process"); });
    env.stop_component("db");
    env.sleep(100ms);
    env.start_component("db", ticker("db again"));
  });
  run_for(360ms);
  EXPECT_EQ(said, (Texts{"written", "shard", "other", "other", "other", "db again"}));
}

TEST_F(Components, AreNamedByAnAssertionThatFailsInThem) {
  add("n1", [](Env& env) {
    env.start_component("left", running([](Env& left) { left.stop_component(":left"); }));
  });
  start_all();
  EXPECT_EQ(scheduler.run(), RunEnd::kInvariant);
  EXPECT_TRUE(scheduler.end_message().starts_with("in left: ")) << scheduler.end_message();
  EXPECT_NE(scheduler.end_message().find("cannot stop itself"), std::string::npos);
}

TEST_F(Components, SeeTheirEventsAsIfTheyWereAlone) {
  add("n1", [](Env& env) { env.component("db").component("shard").probe(note_with("a fact")); });
  run_for(1s);
  const KeptEvent& probe = kept.events.at(1);
  const TraceEvent event{.kind = probe.kind, .value = probe.value, .name = probe.name};
  EXPECT_FALSE(within_component("d", event));
  EXPECT_FALSE(within_component("shard", event));
  const auto own = within_component("shard", within_component("db", event).value());
  ASSERT_TRUE(own);
  EXPECT_EQ(own->name, message_type<wire::Note>().name);
  EXPECT_EQ(own->value, message_type<wire::Note>().hash);
}

}  // namespace
}  // namespace seedbed
