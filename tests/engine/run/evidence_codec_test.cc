// The stored form of evidence: it loses nothing, adds up, and reads what earlier releases stored.
#include "sim/run/evidence/evidence_codec.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/gaps/test_evidence.h"

namespace seedbed {
namespace {

using std::chrono::milliseconds;

constexpr uint64_t kEvidenceSeeds = 300;

// Draws every field of a record without naming it. So a field that the codec lacks fails the tests.
class EvidenceDraws {
 public:
  explicit EvidenceDraws(uint64_t seed) : bits_(seed) {}

  template <class Value>
  Value draw() {
    return draw(std::type_identity<Value>());
  }

 private:
  struct AnyField {
    EvidenceDraws* draws;

    template <class Value>
    operator Value() const {  // NOLINT(google-explicit-constructor): it initialises any member
      return draws->draw<Value>();
    }
  };

  uint64_t draw_below(uint64_t bound) { return below(bits_ = scramble(bits_ + 1), bound); }

  uint64_t draw(std::type_identity<uint64_t> /*type*/) { return draw_below(3) * draw_below(1000); }
  milliseconds::rep draw(std::type_identity<milliseconds::rep> /*type*/) {
    return static_cast<milliseconds::rep>(draw<uint64_t>());
  }
  milliseconds draw(std::type_identity<milliseconds> /*type*/) {
    return milliseconds(draw<uint64_t>());
  }
  std::optional<milliseconds> draw(std::type_identity<std::optional<milliseconds>> /*type*/) {
    return draw_below(2) == 0 ? std::nullopt : std::optional(draw<milliseconds>());
  }
  CommandUse draw(std::type_identity<CommandUse> /*type*/) { return up_to(CommandUse::kLeader); }
  Precondition draw(std::type_identity<Precondition> /*type*/) {
    return up_to(Precondition::kReadOfStaleReplica);
  }

  // Texts are short, so that two draws often share one. They have what separates stored fields.
  std::string draw(std::type_identity<std::string> /*type*/) {
    constexpr auto kPieces = std::to_array<std::string_view>(
        {"a", "\t", "\n", " ", " l", " f", "|", "`", ",", "{}", "\x1b", "09", "\\", "\xff",
         std::string_view("\0", 1), "` returned ", " of the role "});
    std::string text;
    for (uint64_t pieces = draw_below(4); pieces > 0; --pieces)
      text += kPieces.at(draw_below(kPieces.size()));
    return text;
  }

  template <class Key, class Record>
  std::map<Key, Record> draw(std::type_identity<std::map<Key, Record>> /*type*/) {
    std::map<Key, Record> records;
    for (uint64_t entries = draw_below(4); entries > 0; --entries) {
      const Key key = draw<Key>();
      const Record record = draw<Record>();
      if (record != Record()) records[key] = record;  // an empty record is not stored
    }
    return records;
  }

  template <class Record>
  Record draw(std::type_identity<Record> /*type*/) {
    return with_all_fields<Record>();
  }

  template <class Record, class... Fields>
  Record with_all_fields(Fields... fields) {
    if constexpr (requires(AnyField next) { Record{fields..., next}; }) {
      return with_all_fields<Record>(fields..., AnyField{this});
    } else {
      return Record{fields...};
    }
  }

  template <class Enum>
  Enum up_to(Enum last) {
    return static_cast<Enum>(draw_below(static_cast<uint64_t>(last) + 1));
  }

  uint64_t bits_;
};

// What a hunt store does with the tallies of its runs.
Tally added_by_name(std::initializer_list<Tally> tallies) {
  TextCounts sums;
  for (const Tally& tally : tallies) {
    for (const auto& [name, count] : tally) sums[name] += count;
  }
  return {sums.begin(), sums.end()};
}

TEST(EvidenceCodec, KeepsEveryFieldWithAnyText) {
  for (uint64_t seed = 1; seed <= kEvidenceSeeds; ++seed) {
    const auto evidence = EvidenceDraws(seed).draw<RunEvidence>();
    ASSERT_TRUE(evidence != RunEvidence()) << "seed " << seed;
    ASSERT_TRUE(decode_evidence(encode_evidence(evidence)) == evidence) << "seed " << seed;
  }
}

TEST(EvidenceCodec, DecodesASumAsTheSumOfTheDecoded) {
  for (uint64_t seed = 1; seed <= kEvidenceSeeds; ++seed) {
    EvidenceDraws draws(seed);
    const Tally one = encode_evidence(draws.draw<RunEvidence>());
    const Tally other = encode_evidence(draws.draw<RunEvidence>());
    RunEvidence sum = decode_evidence(one);
    sum += decode_evidence(other);
    sum += decode_evidence(one);
    ASSERT_TRUE(decode_evidence(added_by_name({one, one, other})) == sum) << "seed " << seed;
  }
}

TEST(EvidenceCodec, AddsCountsAndTimesAndKeepsTheLongestTime) {
  RunEvidence sum;
  sum.operations["read"].tried = 2;
  sum.faults["crash"].setup_time = 30ms;
  sum.preconditions.longest_partition = {700ms};
  RunEvidence more = sum;
  more.operations["write"].tried = 1;
  more.preconditions.longest_partition = {90ms};
  sum += more;
  EXPECT_EQ(sum.operations.at("read").tried, 4U);
  EXPECT_EQ(sum.operations.at("write").tried, 1U);
  EXPECT_EQ(sum.faults.at("crash").setup_time, 60ms);
  EXPECT_EQ(sum.preconditions.longest_partition.length, 700ms);
}

TEST(EvidenceCodec, StoresNothingOfARunWithoutEvidence) { EXPECT_EQ(encode_evidence({}), Tally()); }

TEST(EvidenceCodec, SkipsNamesThatItDoesNotKnow) {
  const Tally later{{"", 1}, {"t", 1}, {"\t", 1}, {".failovers\tdb", 1}, {"fdb\tn1", 1}};
  EXPECT_TRUE(decode_evidence(later) == RunEvidence());
}

// Each kind of name that 0.6.0 stored, with a count of its own.
struct ReleasedNames {
  Tally stored;
  RunEvidence evidence;

  void add(std::string name, uint64_t& field) {
    field = stored.size() + 1;
    stored.emplace_back(std::move(name), field);
  }
};

void add_released_names_of_roles(ReleasedNames& all) {
  RoleCounts& db = all.evidence.roles["db"];
  all.add("vdb\tn1", db.nodes["n1"].server_runs);
  all.add("c\tc4", all.evidence.roles[""].nodes["c4"].client_runs);
  all.add("hdb\tn1", db.nodes["n1"].listening_runs);
  all.add("fdb\tn1 crash", db.nodes["n1"].faults["crash"]);
  all.add("adb\tn1", db.nodes["n1"].connections);
  all.add("bdb\tn1", db.nodes["n1"].messages);
  all.add("zdb\tn1", db.nodes["n1"].exits);
  all.add("gdb\tn1", db.nodes["n1"].log_lines);
  all.add("ldb\t", db.clients_left);
  all.add("ndb\t", db.turns_taken);
  all.add("kdb\t", db.turns_skipped);
  all.add("jdb\tapi", db.sending_runs["api"]);
  all.add("3db\tit exited with status 1", db.exit_loops["it exited with status 1"]);
  all.add("Sdb\t", db.storing_runs);
  all.add("rdb\t", db.judges);
  all.add("6db\t", db.log_patterns);
  all.add("7db\t", db.note_patterns);
  all.add(
      "Xdb logged `f(x)`, but as a regular expression that pattern does not match its own text\t",
      db.near_matches["f(x)"].literal_runs);
  all.add("Xdb logged `PANIC`, but that pattern only searches the log of api\t",
          db.near_matches["PANIC"].other_role_runs["api"]);
}

void add_released_names_of_faults(ReleasedNames& all) {
  FaultCounts& kill = all.evidence.faults["kill"];
  all.add("skill\t", kill.due_in_setup);
  kill.setup_time = 2500ms;
  all.stored.emplace_back("mkill\t", 2500);
  CommandCounts& leader = kill.commands[CommandUse::kLeader]["cat f | grep leader"];
  all.add("Lkill lcat f | grep leader\t", leader.successful_runs);
  all.add("Mkill lcat f | grep leader\ttimed out|a|b", leader.failures["timed out"]["a|b"]);
  CommandCounts& command = all.evidence.faults["command"].commands[CommandUse::kFault]["rm log"];
  all.add("Lcommand frm log\t", command.successful_runs);
  all.add("Mcommand frm log\ttimed out|", command.failures["timed out"][""]);
  all.add("da server\t/a", all.evidence.outside_data.without_role["/a"]);
  all.add("da server of the role db\t/b", all.evidence.outside_data.by_role["db"]["/b"]);
  all.add("pa server\t/c", all.evidence.private_data.without_role["/c"]);
  all.add("pa server of the role db\t/d", all.evidence.private_data.by_role["db"]["/d"]);
}

void add_released_names_of_work(ReleasedNames& all) {
  RunEvidence& evidence = all.evidence;
  all.add("ttxn that writes\t", evidence.operations["txn that writes"].tried);
  all.add("oread\t", evidence.operations["read"].ok);
  all.add("eread\tC:\\09", evidence.operations["read"].errors["C:\\09"]);
  all.add("u\t", evidence.unknown_operations);
  all.add("y\ttimeout", evidence.unknown_errors["timeout"]);
  all.add("xcas\t", evidence.omitted_operations["cas"]);
  all.add("W\t", evidence.writes.acknowledged);
  all.add("R\t", evidence.writes.reads);
  all.add("B\t", evidence.writes.read_back);
  all.add("C\t", evidence.writes.ok_cut_off);
  all.add("Y\t", evidence.writes.rolled_back);
  all.add("F\tnot found", evidence.writes.unanswered_reads["not found"]);
  all.add("A\t", evidence.writes.ok_after_rollback);
  evidence.writes.last_write = 0ms;
  evidence.writes.last_operation = 800ms;
  evidence.preconditions.longest_partition = {1200ms};
  all.stored.insert(all.stored.end(),
                    {{"Uthe last write\t", 0}, {"Uthe last operation\t", 800}, {"P1200\t", 1}});
  all.add("w\t", evidence.machine_runs);
  all.add("0\t", evidence.contact_runs);
  all.add("1\t", evidence.contact_due_runs);
  all.add("2\tdb:5432", evidence.refusing_addresses["db:5432"]);
  all.add("4mail\tapi", evidence.unresolved_names["mail"].look_ups["api"]);
  all.add("5mail\t", evidence.unresolved_names["mail"].needed_runs);
  all.add("i\t", evidence.other_invariant_runs);
  all.add("qno debts\t", evidence.queries["no debts"].declared);
  all.add("8no debts\ta, b", evidence.queries["no debts"].blind["a, b"]);
  all.add("9no debts\t", evidence.queries["no debts"].seeing[""]);
  all.add("-a\t", evidence.tables["a"].empty);
  all.add("+a\t", evidence.tables["a"].filled);
  all.add("N\t", evidence.doubts.examined_runs);
  all.add("V\t", evidence.preconditions.examined_runs);
}

TEST(EvidenceCodec, ReadsAndWritesTheNamesOfEarlierReleases) {
  ReleasedNames all;
  add_released_names_of_roles(all);
  add_released_names_of_faults(all);
  add_released_names_of_work(all);
  EXPECT_TRUE(decode_evidence(all.stored) == all.evidence);
  EXPECT_EQ(added_by_name({encode_evidence(all.evidence)}), added_by_name({all.stored}));
}

TEST(EvidenceCodec, GivesReportsTheSentencesThatEarlierReleasesStored) {
  const std::vector<std::string> near_matches{
      "api logged `a`b`, but that pattern only searches the log of db",
      "db logged `PANIC`, but that pattern only searches the log of api",
      "db logged `f(x)`, but as a regular expression that pattern does not match its own text"};
  const std::vector<std::string> doubts{
      "each client always writes the same value, so a stale read looks like a fresh one",
      "every `read` returned []", "no client asked n2 (db), so its answers were not checked",
      "no fault cuts the power, so a missing sync cannot show; `crash` does",  // only in 0.5.0
      "no operation has a result, so the checker sees nothing that a server answered"};
  const std::vector<std::string> phrases{
      "duplicates (no request arrived twice)",
      "half-done work (no fault met an operation)",
      "lost updates (no two writes of one key overlapped)",
      "missing syncs (no power cut came between a write and a read)",
      "split brain (replicas were never separated while both were asked)",
      "stale reads (no replica was read both before and after a write through another)"};
  Tally stored{{"N\t", 2}, {"V\t", 2}, {"Devery `get` returned 0\t", 1}};
  for (const std::string& sentence : near_matches) stored.emplace_back("X" + sentence + "\t", 1);
  for (const std::string& sentence : doubts) stored.emplace_back("D" + sentence + "\t", 2);
  for (const std::string& phrase : phrases) stored.emplace_back("Z" + phrase + "\t", 2);

  const RunEvidence evidence = decode_evidence(stored);
  EXPECT_EQ(evidence.doubts.earlier_doubts.size(), 1U);
  EXPECT_EQ(evidence.doubts.earlier_near_matches.size(), 1U);
  std::vector<std::string> both = near_matches;
  both.insert(both.end(), doubts.begin(), doubts.end());
  EXPECT_EQ(evidence_in(evidence).doubts, both);
  EXPECT_EQ(evidence_in(evidence).no_chance, phrases);
}

TEST(ProbeCodec, FindsOnlyTheDetailsOfTheProbeThatWasAskedFor) {
  EXPECT_EQ(name_with_detail("a.b", "c: d"), "a.b: c: d");
  const Tally probes{{"a.b", 1}, {"a.b: c: d", 2}, {"a.bc: e", 3}, {"a.b: cd: f", 4}};
  EXPECT_EQ(counts_by_detail(probes, "a.b"), (Tally{{"c: d", 2}, {"cd: f", 4}}));
  EXPECT_EQ(reasons_of_failed_fault(probes, "a.b", "c"), (TextCounts{{"d", 2}}));
  EXPECT_EQ(detail_of(FailedFault{.fault = "c", .reason = "d"}), "c: d");
}

TEST(ProbeCodec, KeepsEachHiddenCrashOnceWithItsLowestSeed) {
  Tally probes{{kHiddenCrashProbe, 0}, {"servers.hidden_crash: db exited\t7\tlate", 2}};
  add_hidden_crash({.identity = "db exited", .times = 1, .lines = {"a\tb", ""}, .seed = 3}, probes);
  add_hidden_crash({.identity = "db exited", .times = 1, .lines = {"later"}, .seed = 5}, probes);
  EXPECT_EQ(probes,
            (Tally{{kHiddenCrashProbe, 0}, {"servers.hidden_crash: db exited\t3\ta b\t", 4}}));
  EXPECT_EQ(hidden_crashes_in(probes).at(0).lines, (std::vector<std::string>{"a b", ""}));
}

}  // namespace
}  // namespace seedbed
