// Verdicts and certificates of small random histories, against brute force.
#include "tests/engine/check/transactions/brute_force.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/proof/legal_reads.h"
#include "sim/check/isolation/proof/proof_text.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/written_again.h"
#include "tests/engine/check/how_many.h"

namespace seedbed {
namespace {

// As `seedbed check` prepares it.
History judged_form(const RandomHistory& drawn) {
  History history = drawn.history();
  std::optional<History> translated = with_beginning(history);
  return translated ? std::move(*translated) : std::move(history);
}

// Adds what is special about `value`, which `read` of `reader` returned.
void note_features(const RandomHistory& drawn, const RandomHistory::Transaction& reader,
                   const RandomHistory::Op& read, int value, std::set<std::string>* features) {
  const auto note = [&](const char* what) {
    features->insert(std::string(drawn.is_list[read.key] ? "list: " : "register: ") + what);
  };
  std::set<const RandomHistory::Transaction*> writers;
  for (const RandomHistory::Transaction& one : drawn.transactions) {
    for (const RandomHistory::Op& op : one.ops) {
      if (!op.writes || op.key != read.key || op.value != value) continue;
      writers.insert(&one);
      if (&one == &reader && &op < &read) note("own write");
      if (one.outcome == Outcome::kFail) note("aborted write");
      if (one.outcome == Outcome::kInfo) note("unknown write");
      if (value == drawn.initial) note("written initial value");
    }
  }
  if (writers.size() > 1) note("repeated value");
  if (writers.empty() && value != drawn.initial) note("value that nobody wrote");
}

std::set<std::string> features_of(const RandomHistory& drawn) {
  std::set<std::string> features;
  for (const RandomHistory::Transaction& one : drawn.transactions) {
    for (const RandomHistory::Op& op : one.ops) {
      if (op.writes || one.outcome != Outcome::kOk) continue;
      for (const int value : op.found) note_features(drawn, one, op, value, &features);
    }
  }
  return features;
}

TEST(RandomHistories, ReadEveryKindOfValueAndTellAllLevelsApart) {
  std::map<std::string, int> features;
  std::set<std::pair<size_t, size_t>> apart;  // the first level is kept, and the second is broken
  for (uint64_t seed = 1; seed <= 6000; ++seed) {
    Random random(seed);
    const RandomHistory drawn = draw_random_history(&random);
    for (const std::string& feature : features_of(drawn)) ++features[feature];
    const auto kept = levels_by_brute_force(drawn);
    for (size_t i = 0; i < kIsolationLevels * kIsolationLevels; ++i) {
      const std::pair both(i / kIsolationLevels, i % kIsolationLevels);
      if (kept[both.first] && !kept[both.second]) apart.insert(both);
    }
  }
  for (const std::string kind : {"list: ", "register: "}) {
    for (const char* what : {"repeated value", "own write", "aborted write", "unknown write",
                             "value that nobody wrote"}) {
      EXPECT_GT(features[kind + what], 30) << kind << what;
    }
  }
  EXPECT_GT(features["register: written initial value"], 30);
  for (const LevelInfo& a : isolation_levels()) {
    for (const LevelInfo& b : isolation_levels()) {
      EXPECT_NE(apart.contains({size_t(a.level), size_t(b.level)}), implies(a.level, b.level))
          << a.name << " and " << b.name;
    }
  }
}

void expect_verdict(const IsolationVerdict& verdict, const LevelInfo& level, bool kept) {
  EXPECT_EQ(verdict.of(level.level), kept ? LevelStatus::kKept : LevelStatus::kBroken)
      << level.name;
  EXPECT_TRUE(!kept || verdict.left_out == 0) << level.name << " would be inconclusive";
  // No level is kept beside an anomaly that it forbids, and none is broken without one.
  for (const LevelInfo& any : isolation_levels()) {
    EXPECT_EQ(verdict.against(any.level) != nullptr, verdict.of(any.level) == LevelStatus::kBroken)
        << any.name << ", asked for " << level.name;
  }
}

TEST(RandomHistories, HaveTheVerdictOfBruteForceAtEachLevel) {
  const uint64_t seeds = how_many(2000);
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Random random(seed);
    const RandomHistory drawn = draw_random_history(&random);
    const History history = judged_form(drawn);
    const auto kept = levels_by_brute_force(drawn);
    IsolationVerdict all = judge_isolation(history);
    for (const LevelInfo& level : isolation_levels()) {
      const IsolationVerdict one = judge_isolation(history, {.only = level.level});
      for (const IsolationVerdict* verdict : {&std::as_const(all), &one}) {
        expect_verdict(*verdict, level, kept[size_t(level.level)]);
      }
    }
    find_legal_reads(history, &all);
    find_reasons(history, &all);
    for (const ShownAnomaly& anomaly : all.anomalies) {
      EXPECT_FALSE(anomaly.shown.empty()) << anomaly.sentence;
      EXPECT_FALSE(anomaly.sentence.empty()) << anomaly.name;
    }
    ASSERT_FALSE(HasFailure()) << "seed " << seed << "\n" << drawn.edn();
  }
}

// The cases for which docs/reference/certificates.md promises no certificate.
bool may_lack_certificate(const History& history, const LevelInfo& level, bool kept) {
  if (kept) return false;
  const Versions versions(history);
  return !versions.repeated_elements().empty() ||
         (level.strength == Strength::kMonotonicAtomicView && versions.open_reads().size() > 1);
}

TEST(RandomHistories, HaveCertificatesThatVerifyAndProveNothingFalse) {
  const uint64_t seeds = how_many(1500);
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Random random(seed);
    const RandomHistory drawn = draw_random_history(&random);
    const History history = judged_form(drawn);
    const auto kept = levels_by_brute_force(drawn);
    for (const LevelInfo& level : isolation_levels()) {
      const bool is_kept = kept[size_t(level.level)];
      const auto proof = prove_isolation(history, level.level);
      EXPECT_TRUE(proof || may_lack_certificate(history, level, is_kept)) << level.name;
      if (!proof) continue;
      const std::string text = to_text(*proof);
      IsolationCertificate certificate = parse_isolation_certificate(text, "it");
      EXPECT_EQ(certificate.kept, is_kept) << text;
      const Verification result = verify(certificate, history);
      EXPECT_EQ(result.status, VerifyStatus::kTrue) << result.why << "\n" << text;
      // The same evidence must not prove a level that has the opposite verdict.
      const auto other = size_t(random.below(kIsolationLevels));
      if (kept[other] == is_kept) continue;
      certificate.level = static_cast<IsolationLevel>(other);
      EXPECT_EQ(verify(certificate, history).status, VerifyStatus::kRefused)
          << to_text(certificate);
    }
    ASSERT_FALSE(HasFailure()) << "seed " << seed << "\n" << drawn.edn();
  }
}

}  // namespace
}  // namespace seedbed
