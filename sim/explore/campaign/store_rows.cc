#include "sim/explore/campaign/store_rows.h"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/explore/campaign/kept.h"
#include "sim/explore/campaign/merge.h"
#include "sim/explore/campaign/shard.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/stored/stored_sentence.h"

namespace seedbed {
namespace {

std::string hash_of(const std::string& text) { return fmt::format("{:016x}", hash_bytes(text)); }

// The name of a program's assertion may have commas, but no control characters.
constexpr char kCommaInName = '\x1f';

std::string joined(std::vector<std::string> names) {
  for (std::string& name : names) std::replace(name.begin(), name.end(), ',', kCommaInName);
  return join_with(names, ",");
}

std::vector<std::string> split_names(const std::string& joined_names) {
  std::vector<std::string> names = split_terminated(joined_names, ',');
  for (std::string& name : names) std::replace(name.begin(), name.end(), kCommaInName, ',');
  return names;
}

void require_intact(bool condition) {
  if (!condition) throw DatabaseError("it holds a row that no hunt writes", SQLITE_CORRUPT);
}

void add_range(SeedSet& seeds, uint64_t first, uint64_t last) {
  require_intact(first <= last);
  seeds.add(first, last);
}

void add_tally_entry(ScenarioTotals& totals, std::string_view kind, std::string name,
                     uint64_t count) {
  for (const auto& [known, tally] : kTallyKinds) {
    if (known == kind) return void((totals.*tally).emplace_back(std::move(name), count));
  }
}

std::string bytes_of(const SummedRuns& part) {
  explore::MergedPart stored;
  for (const auto& [first, last] : part.seeds.ranges()) {
    stored.add_first_seed(first);
    stored.add_last_seed(last);
  }
  stored.set_run_twice(part.sums.run_twice);
  stored.set_events(part.sums.events);
  stored.set_core_ns(static_cast<uint64_t>(part.sums.core_time.count()));
  for (const auto& [kind, tally] : kTallyKinds) {
    for (const auto& [name, count] : part.sums.*tally) {
      explore::MergedPart::Entry& entry = *stored.add_entry();
      entry.set_kind(std::string(kind));
      entry.set_name(name);
      entry.set_count(count);
    }
  }
  return stored.SerializeAsString();
}

SummedRuns part_from(const std::string& bytes) {
  explore::MergedPart stored;
  require_intact(stored.ParseFromString(bytes) &&
                 stored.first_seed_size() == stored.last_seed_size());
  SummedRuns part{.sums = {.run_twice = stored.run_twice(),
                           .events = stored.events(),
                           .core_time = std::chrono::nanoseconds(stored.core_ns())}};
  for (int i = 0; i < stored.first_seed_size(); ++i) {
    add_range(part.seeds, stored.first_seed(i), stored.last_seed(i));
  }
  for (const auto& entry : stored.entry()) {
    add_tally_entry(part.sums, entry.kind(), entry.name(), entry.count());
  }
  return part;
}

void load_seeds(Database& database, uint64_t campaign, Kept& kept) {
  Statement seeds = database.prepare("SELECT first, last, ending FROM seeds WHERE campaign = ?");
  for (seeds.bind(campaign); seeds.step();) {
    const auto ending = ending_named(seeds.text(2));
    if (!ending) throw DatabaseError("it holds an unknown ending", SQLITE_CORRUPT);
    add_range(kept.seeds, seeds.number(0), seeds.number(1));
    kept.by_ending[static_cast<size_t>(*ending)].add(seeds.number(0), seeds.number(1));
    kept.totals.endings[*ending] += seeds.number(1) - seeds.number(0) + 1;
  }
  if (!has_table(database, "checked_seeds")) return;
  Statement rows = database.prepare(
      "SELECT first, last, summary FROM checked_seeds JOIN check_summaries ON "
      "check_summaries.id = checked_seeds.ending WHERE campaign = ?");
  for (rows.bind(campaign); rows.step();) {
    add_range(kept.by_check_summary[rows.text(2)], rows.number(0), rows.number(1));
  }
}

// The parts that merges brought, and one for the runs of the store's own hunts.
void load_parts(Database& database, uint64_t campaign, Kept& kept) {
  SeedSet merged;
  if (has_table(database, "merged_parts")) {
    Statement parts =
        database.prepare("SELECT part FROM merged_parts WHERE campaign = ? ORDER BY rowid");
    for (parts.bind(campaign); parts.step();) {
      merged.add(kept.parts.emplace_back(part_from(parts.text(0))).seeds);
    }
  }
  Statement sums =
      database.prepare("SELECT run_twice, events, core_ns FROM campaigns WHERE id = ?");
  CHECK(sums.bind(campaign).step());
  SummedRuns own{.seeds = kept.seeds.without(merged),
                 .sums = {.run_twice = sums.number(0),
                          .events = sums.number(1),
                          .core_time = std::chrono::nanoseconds(sums.number(2))}};
  Statement tallies =
      database.prepare("SELECT kind, name, count FROM tallies WHERE campaign = ? ORDER BY rowid");
  for (tallies.bind(campaign); tallies.step();) {
    add_tally_entry(own.sums, tallies.text(0), tallies.text(1), tallies.number(2));
  }
  kept.parts.push_back(std::move(own));
}

void load_findings(Database& database, uint64_t campaign, Kept& kept) {
  const bool has_texts = has_table(database, "reproducers");
  Statement findings =
      database.prepare(select_findings(database, has_texts ? "text" : "''") +
                       (has_texts ? " LEFT JOIN reproducers USING (campaign, seed, verdict)" : "") +
                       " WHERE campaign = ? ORDER BY seed, verdict");
  for (findings.bind(campaign); findings.step();) {
    CampaignFinding& finding = kept.findings.emplace_back(finding_of(findings));
    finding.reproducer = findings.text(kFindingColumns);
    finding.guided = !finding.reproducer.empty();
  }
}

void insert_ranges(Statement& insert, uint64_t campaign, const SeedSet& seeds,
                   std::string_view ending) {
  // SQLite orders numbers as signed ones, so no row may go across 2^63.
  constexpr uint64_t kLastPositive = INT64_MAX;
  for (const auto& [first, last] : seeds.ranges()) {
    const bool across = first <= kLastPositive && last > kLastPositive;
    insert.run(campaign, first, across ? kLastPositive : last, ending);
    if (across) insert.run(campaign, kLastPositive + 1, last, ending);
  }
}

}  // namespace

bool has_table(Database& database, std::string_view table) {
  return database.prepare("SELECT 1 FROM sqlite_master WHERE name = ?").bind(table).step();
}

std::string select_findings(Database& database, std::string_view more) {
  const bool has_diagnoses = has_table(database, "diagnoses");
  const bool has_ends = has_table(database, "program_ends");
  return fmt::format(
      "SELECT seed, verdict, noticed_by, message, shape, broken, {}, {}, {} FROM findings{}{}",
      has_diagnoses ? "cause, role, place, output" : "'', '', '', ''",
      has_ends ? "process_end, test, exception, site" : "'', '', '', ''", more,
      has_diagnoses ? " LEFT JOIN diagnoses USING (campaign, seed, verdict)" : "",
      has_ends ? " LEFT JOIN program_ends USING (campaign, seed, verdict)" : "");
}

CampaignFinding finding_of(const Statement& row) {
  const std::string cause = row.text(6);
  return {.seed = row.number(0),
          .verdict = row.text(1),
          .check = row.text(2),
          .message = row.text(3),
          .shape = row.text(4),
          .broken = split_names(row.text(5)),
          .diagnosis = cause.empty()
                           ? read_stored_sentence(row.text(2), row.text(3)).diagnosis
                           : Diagnosis{cause_named(cause), row.text(7), row.text(8), row.text(9),
                                       row.text(10), row.text(11), row.text(12), row.text(13)}};
}

std::optional<uint64_t> find_campaign(Database& database, const StoreKey& key) {
  Statement row = database.prepare(
      "SELECT id FROM campaigns WHERE scenario = ? AND text_hash = ? AND mutant = ? AND "
      "revision = ?");
  if (!row.bind(key.scenario, hash_of(key.text), key.mutant, key.revision).step()) return {};
  return row.number(0);
}

uint64_t make_campaign(Database& database, const StoreKey& key) {
  if (const std::optional<uint64_t> known = find_campaign(database, key)) return *known;
  database
      .prepare(
          "INSERT INTO campaigns (scenario, text_hash, mutant, revision, changes, text) "
          "VALUES (?, ?, ?, ?, ?, ?)")
      .run(key.scenario, hash_of(key.text), key.mutant, key.revision, key.changes, key.text);
  return database.last_row();
}

Kept load_campaign(Database& database, uint64_t campaign) {
  Kept kept;
  load_seeds(database, campaign, kept);
  load_parts(database, campaign, kept);
  sum_parts(kept);
  load_findings(database, campaign, kept);
  if (has_table(database, "controls")) {
    Statement controls = database.prepare("SELECT record FROM controls WHERE campaign = ?");
    for (controls.bind(campaign); controls.step();) kept.controls.insert(controls.text(0));
  }
  if (!has_table(database, "features")) return kept;
  Statement features = database.prepare("SELECT feature, runs FROM features WHERE campaign = ?");
  for (features.bind(campaign); features.step();) {
    kept.totals.features.add(features.number(0), features.number(1));
  }
  kept.totals.features.set_runs(kept.totals.runs());
  return kept;
}

void replace_campaign(Database& database, uint64_t campaign, const Kept& kept,
                      const std::function<std::string(const CampaignFinding&)>& reproduce) {
  for (const char* table : {"seeds", "checked_seeds", "tallies", "merged_parts", "features",
                            "findings", "diagnoses", "program_ends", "reproducers"}) {
    database.prepare(fmt::format("DELETE FROM {} WHERE campaign = ?", table)).run(campaign);
  }
  database.prepare("UPDATE campaigns SET run_twice = 0, events = 0, core_ns = 0 WHERE id = ?")
      .run(campaign);
  Statement seeds = database.prepare("INSERT INTO seeds VALUES (?, ?, ?, ?)");
  for (size_t i = 0; i < kEndings; ++i) {
    insert_ranges(seeds, campaign, kept.by_ending[i], to_string(static_cast<Ending>(i)));
  }
  Statement checked = database.prepare("INSERT INTO checked_seeds VALUES (?, ?, ?, ?)");
  for (const auto& [summary, its_seeds] : kept.by_check_summary) {
    insert_ranges(checked, campaign, its_seeds, id_of_summary(database, summary));
  }
  Statement parts = database.prepare("INSERT INTO merged_parts VALUES (?, CAST(? AS BLOB))");
  for (const SummedRuns& part : kept.parts) parts.run(campaign, bytes_of(part));
  Statement features = database.prepare("INSERT INTO features VALUES (?, ?, ?)");
  for (const auto& [feature, runs] : kept.totals.features.counts()) {
    features.run(campaign, feature, uint64_t{runs});
  }
  FindingRows findings(database);
  for (const CampaignFinding& finding : kept.findings) {
    findings.add(campaign, finding, reproduce(finding));
  }
  for (const std::string& record : kept.controls) add_control_row(database, campaign, record);
}

void add_control_row(Database& database, uint64_t campaign, const std::string& record) {
  database.prepare("INSERT OR IGNORE INTO controls VALUES (?, CAST(? AS BLOB))")
      .run(campaign, record);
}

void add_sums(Database& database, uint64_t campaign, const ScenarioTotals& totals) {
  database
      .prepare(
          "UPDATE campaigns SET run_twice = run_twice + ?2, events = events + ?3, "
          "core_ns = core_ns + ?4 WHERE id = ?1")
      .run(campaign, totals.run_twice, totals.events,
           static_cast<uint64_t>(totals.core_time.count()));
  Statement upsert = database.prepare(
      "INSERT INTO tallies VALUES (?, ?, ?, ?) "
      "ON CONFLICT DO UPDATE SET count = count + excluded.count");
  for (const auto& [kind, tally] : kTallyKinds) {
    for (const auto& [name, count] : totals.*tally) upsert.run(campaign, kind, name, count);
  }
}

std::string id_of_summary(Database& database, const std::string& summary) {
  database.prepare("INSERT OR IGNORE INTO check_summaries (summary) VALUES (?)").run(summary);
  Statement row = database.prepare("SELECT id FROM check_summaries WHERE summary = ?");
  CHECK(row.bind(summary).step());
  return std::to_string(row.number(0));
}

FindingRows::FindingRows(Database& database)
    : finding_(database.prepare(
          "INSERT OR IGNORE INTO findings VALUES (?, ?, ?, ?, ?, ?, ?, ?, strftime('%s'))")),
      diagnosis_(database.prepare("INSERT OR IGNORE INTO diagnoses VALUES (?, ?, ?, ?, ?, ?, ?)")),
      program_end_(
          database.prepare("INSERT OR IGNORE INTO program_ends VALUES (?, ?, ?, ?, ?, ?, ?)")),
      reproducer_(database.prepare("INSERT OR IGNORE INTO reproducers VALUES (?, ?, ?, ?)")) {}

void FindingRows::add(uint64_t campaign, const CampaignFinding& finding,
                      const std::string& reproduce) {
  finding_.run(campaign, finding.seed, finding.verdict, finding.check,
               masked_quote(finding.message), finding.shape, joined(finding.broken), reproduce);
  const Diagnosis& diagnosis = finding.diagnosis;
  diagnosis_.run(campaign, finding.seed, finding.verdict, to_string(diagnosis.cause),
                 diagnosis.role, diagnosis.place, masked_quote(" " + diagnosis.output).substr(1));
  if (!diagnosis.process_end.empty()) {
    program_end_.run(campaign, finding.seed, finding.verdict, diagnosis.process_end, diagnosis.test,
                     diagnosis.exception, diagnosis.site);
  }
  if (finding.guided) reproducer_.run(campaign, finding.seed, finding.verdict, finding.reproducer);
}

uint64_t add_plans(Database& database, const std::vector<explore::HuntPlan>& plans) {
  Statement last = database.prepare("SELECT coalesce(max(batch), 0) FROM plans");
  CHECK(last.step());
  const uint64_t batch = last.number(0) + 1;
  Statement insert =
      database.prepare("INSERT INTO plans (batch, plan) VALUES (?, CAST(? AS BLOB))");
  for (const explore::HuntPlan& plan : plans) insert.run(batch, plan.SerializeAsString());
  return database.last_row();
}

std::vector<explore::HuntPlan> load_last_plans(Database& database) {
  std::vector<explore::HuntPlan> plans;
  if (!has_table(database, "plans")) return plans;
  std::optional<uint64_t> last_batch;
  for (Statement rows = database.prepare("SELECT batch, plan FROM plans ORDER BY id DESC");
       rows.step();) {
    explore::HuntPlan plan;
    require_intact(plan.ParseFromString(rows.text(1)) && !plan.target().empty() &&
                   plan.shards() <= kMaxShards && plan.shard() <= plan.shards());
    if (!last_batch) last_batch = rows.number(0);
    const auto same = [&](const explore::HuntPlan& other) { return is_same_hunt(plan, other); };
    if (rows.number(0) == *last_batch || std::any_of(plans.begin(), plans.end(), same)) {
      plans.push_back(std::move(plan));
    }
  }
  std::reverse(plans.begin(), plans.end());
  return plans;
}

}  // namespace seedbed
