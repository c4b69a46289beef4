#include "sim/check/replicas/coherence.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/hash.h"
#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

// Probes and messages are texts here: "n1=3 n2=1 value=7", and "k1=4" for a changed key.
void parse(const TraceEvent& event, ReplicaViews* to) {
  if (event.name != "view" && event.name != "merge") return;
  ReplicaView view;
  std::string_view text = event.bytes;
  while (!text.empty()) {
    const size_t end = std::min(text.find(' '), text.size());
    const std::string_view word = text.substr(0, end);
    const auto count = static_cast<uint64_t>(word.back() - '0');
    if (word.starts_with('n')) {
      view.version.push_back({static_cast<uint64_t>(word[1] - '0'), count});
    } else if (word.starts_with('k')) {
      view.changed.push_back({std::string(word.substr(0, 2)), std::string(word.substr(3))});
    } else {
      view.value = count;
    }
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  to->push_back(std::move(view));
}

size_t parse_changed(const TraceEvent& event, uint64_t* mark, ReplicaViews* to) {
  const uint64_t hash = hash_bytes(event.bytes);
  if (std::exchange(*mark, hash) == hash) return 1;
  parse(event, to);
  return 0;
}

class Replicas {
 public:
  explicit Replicas(bool causal = false) : causal_(causal) {}

  // Omits a view that equals its replica's previous one, where the checker permits.
  Replicas& briefly() {
    briefly_ = true;
    return *this;
  }

  Replicas& holds(uint32_t node, std::string view) {
    return say(EventKind::kProbe, "view", node, view);
  }
  Replicas& told(uint32_t node, std::string view) {
    return say(EventKind::kReceive, "merge", node, view);
  }
  // The last message is dropped because it has no handler.
  Replicas& unserved() { return say(EventKind::kDrop, "", 0, ""); }
  Replicas& starts(uint32_t node) { return say(EventKind::kStart, "", node, ""); }

  CheckResult judged() {
    Coherence coherence{
        .views = parse, .merged = parse, .sources_are_replicas = true, .causal = causal_};
    if (briefly_) coherence.changed_views = parse_changed;
    CoherenceChecker checker("Coherent", std::move(coherence));
    return script_.play(checker);
  }

 private:
  Replicas& say(EventKind kind, std::string name, uint32_t node, std::string text) {
    script_.at(++now_, kind, node);
    script_.name(std::move(name));
    script_.bytes(std::move(text));
    return *this;
  }

  bool causal_;
  bool briefly_ = false;
  Script script_;
  int64_t now_ = 0;
};

TEST(Coherence, AcceptsViewsThatAreEqualOrderedOrConcurrent) {
  Replicas good(true);
  good.holds(1, "n1=1 value=5")
      .holds(2, "n2=1 value=6")
      .told(2, "n1=1")
      .holds(2, "n1=1 n2=1 value=7")
      .told(1, "n1=1 n2=1")
      .holds(1, "n1=1 n2=1 value=7")
      .holds(1, "n1=2 n2=1 value=8");
  const CheckResult result = good.judged();
  EXPECT_EQ(result.status, CheckStatus::kPass) << result.message;
  EXPECT_EQ(result.evaluated, 5u);
}

TEST(Coherence, NoticesEqualVersionsWithDifferentValues) {
  Replicas bad;
  bad.holds(1, "n1=1 value=5").holds(2, "n1=1 value=6");
  EXPECT_EQ(bad.judged().message, "n1 and n2 are both at {n1: 1}, and hold different values");
}

TEST(Coherence, NamesTheDifferingKeyWithTheValuesThatItHadAtThatVersion) {
  Replicas bad;
  bad.holds(1, "n1=1 value=1 k1=3 k2=4").holds(1, "n1=2 value=2 k2=5");
  bad.holds(1, "n1=3 value=3 k1=9 k2=9").starts(1);
  bad.holds(2, "n1=1 value=1 k1=3 k2=4").holds(2, "n1=2 value=7 k2=6");
  const CheckResult result = bad.judged();
  EXPECT_EQ(result.message, "n1 and n2 are both at {n1: 2}, but n1 has k2 = 5 and n2 has k2 = 6");
  EXPECT_EQ(result.contrast.keys, std::vector<std::string>{"k2"});
}

TEST(Coherence, NamesTheLatestChangeIfOnlyTheHashesDiffer) {
  Replicas bad;
  bad.holds(1, "n1=1 value=1 k1=3").holds(2, "n1=1 value=2 k1=3");
  EXPECT_EQ(bad.judged().message,
            "n1 and n2 are both at {n1: 1} and both have k1 = 3, but their states have different "
            "hashes");
}

TEST(Coherence, NamesAKeyThatARestartHasLost) {
  Replicas bad;
  bad.holds(1, "n1=1 value=1 k1=3 k2=4").starts(1).holds(1, "n1=1 value=2 k1=3");
  EXPECT_EQ(bad.judged().contrast.actual, "n1 has no value for k2");
}

TEST(Coherence, NoticesAReplicaThatGoesBackwards) {
  Replicas bad;
  bad.holds(1, "n1=2 value=5").holds(1, "n1=1 value=6");
  EXPECT_EQ(bad.judged().message, "n1 went back from {n1: 2} to {n1: 1}");
  Replicas restarted;
  restarted.holds(1, "n1=2 value=5").starts(1).holds(1, "n1=1 value=6");
  EXPECT_EQ(restarted.judged().status, CheckStatus::kPass);
}

TEST(Coherence, NoticesMoreThanItsMakerHasMade) {
  Replicas bad;
  bad.holds(1, "n1=1 value=5").holds(2, "n1=2 value=6");
  EXPECT_EQ(bad.judged().message, "n2 holds {n1: 2}, but n1 has made no more than 1 itself");
}

// A third view beside the two, which is concurrent with both, hides nothing.
TEST(Coherence, NoticesAnEffectWithoutItsCause) {
  Replicas bad(true);
  bad.holds(1, "n1=1 value=5")
      .holds(3, "n3=1 value=9")
      .told(2, "n1=1")
      .holds(2, "n1=1 n2=1 value=6")
      .holds(4, "n2=1 value=7");
  EXPECT_EQ(bad.judged().message,
            "n4 holds {n2: 1}: update 1 of n2 without what n2 had seen, {n1: 1, n2: 1}");
  EXPECT_EQ(bad.judged().contrast.actual,
            "n4 holds {n2: 1}, without 1 updates of n1 (it knows of 0)");
}

TEST(Coherence, NoticesAMergeThatLosesSomething) {
  Replicas bad;
  bad.holds(1, "n1=1 value=5").holds(2, "n2=1 value=6").told(2, "n1=1").holds(2, "n2=2 value=7");
  EXPECT_EQ(bad.judged().message, "n2 holds {n2: 2}, though it was told of {n1: 1}");
}

TEST(Coherence, DoesNotExpectAMergeOfWhatNobodyListenedTo) {
  Replicas good;
  good.starts(2).told(2, "n1=1").unserved().holds(2, "n2=2 value=7");
  EXPECT_EQ(good.judged().status, CheckStatus::kPass);
}

TEST(Coherence, CountsViewsThatAreLeftOut) {
  Replicas good;
  good.briefly().holds(1, "n1=1 value=5").holds(1, "n1=1 value=5").holds(1, "n1=2 value=6");
  const CheckResult result = good.judged();
  EXPECT_EQ(result.status, CheckStatus::kPass);
  EXPECT_EQ(result.evaluated, 3u);
}

TEST(Coherence, AsksForAnUnchangedViewAfterAMerge) {
  Replicas bad;
  bad.briefly().holds(2, "n2=1 value=6").told(2, "n1=1").holds(2, "n2=1 value=6");
  EXPECT_EQ(bad.judged().message, "n2 holds {n2: 1}, though it was told of {n1: 1}");
}

TEST(Coherence, AsksForAnUnchangedViewAfterAStart) {
  Replicas bad;
  bad.briefly()
      .holds(1, "n1=2 value=6")
      .starts(1)
      .holds(1, "n1=2 value=6")
      .holds(1, "n1=1 value=5");
  EXPECT_EQ(bad.judged().message, "n1 went back from {n1: 2} to {n1: 1}");
}

TEST(Coherence, ComparesValuesOfTheLatest256Versions) {
  const auto status_if_differs_at = [](uint64_t position) {
    Script script;
    for (int64_t at = 1; at <= 601; ++at) script.at(at, EventKind::kProbe, at <= 600 ? 1 : 2);
    uint64_t applied = 0;
    const auto views = [&](const TraceEvent& event, ReplicaViews* to) {
      const bool first = event.node == NodeId{1};
      to->push_back({.version = {{0, first ? ++applied : position}}, .value = first ? 1u : 2u});
    };
    CoherenceChecker checker("Coherent", {.views = views});
    return script.play(checker).status;
  };
  EXPECT_EQ(status_if_differs_at(600), CheckStatus::kViolation);
  EXPECT_EQ(status_if_differs_at(345), CheckStatus::kViolation);
  EXPECT_EQ(status_if_differs_at(344), CheckStatus::kPass);
}

TEST(Coherence, TakesAnAbsentSourceForNothing) {
  const StateVersion one = {{1, 2}};
  const StateVersion other = {{2, 1}};
  EXPECT_TRUE(contains(one, {}));
  EXPECT_FALSE(contains(one, other));
  EXPECT_EQ(join(one, other), (StateVersion{{1, 2}, {2, 1}}));
  EXPECT_TRUE(contains(join(one, other), other));
}

}  // namespace
}  // namespace seedbed
