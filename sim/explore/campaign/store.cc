// Invariants:
//   1. The ranges of a campaign do not overlap: a seed has one ending.
//   2. A seed enters the ranges, the sums and the findings in one transaction, or not at all.
//   3. Nothing is written to a file that is not a store of this version.
#include "sim/explore/campaign/store.h"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/campaign/file_system.h"
#include "sim/explore/campaign/store_rows.h"
#include "sim/explore/campaign/store_schema.h"
#include "sim/os/process/host/file_bytes.h"

namespace seedbed {
namespace {

// Nobody's children stay behind as zombies where the first process does not bury them.
bool is_alive(uint64_t pid) {
  if (kill(static_cast<pid_t>(pid), 0) != 0) return errno != ESRCH;
  const std::string stat = file_bytes(fmt::format("/proc/{}/stat", pid)).value_or("");
  return stat.find(") Z ") == std::string::npos;
}

// The seeds of one campaign, as ranges, for one transaction.
class SeedRows {
 public:
  SeedRows(Database& database, std::string_view table)
      : before_(database.prepare(
            fmt::format("SELECT first, last, ending FROM {} WHERE campaign = ?1 AND first <= ?2 "
                        "ORDER BY first DESC LIMIT 1",
                        table))),
        insert_(database.prepare(fmt::format("INSERT INTO {} VALUES (?, ?, ?, ?)", table))),
        extend_(database.prepare(
            fmt::format("UPDATE {} SET last = ?3 WHERE campaign = ?1 AND first = ?2", table))),
        after_(database.prepare(
            fmt::format("SELECT last, ending FROM {} WHERE campaign = ? AND first = ?", table))),
        remove_(database.prepare(
            fmt::format("DELETE FROM {} WHERE campaign = ? AND first = ?", table))) {}

  // False if the seed is there already.
  bool add(uint64_t campaign, uint64_t seed, std::string_view ending) {
    std::optional<uint64_t> begin;  // of the range that ends just before
    if (before_.bind(campaign, seed).step()) {
      // SQLite orders numbers as signed ones: no range goes across either end of theirs.
      const uint64_t last = before_.number(1);
      if (static_cast<int64_t>(last) >= static_cast<int64_t>(seed)) return false;
      if (seed != 0 && last == seed - 1 && before_.text(2) == ending) begin = before_.number(0);
    }
    uint64_t last = seed;
    const bool has_next = seed != INT64_MAX && seed != UINT64_MAX;
    if (has_next && after_.bind(campaign, seed + 1).step() && after_.text(1) == ending) {
      last = after_.number(0);
      remove_.run(campaign, seed + 1);
    }
    if (begin) {
      extend_.run(campaign, *begin, last);
    } else {
      insert_.run(campaign, seed, last, ending);
    }
    return true;
  }

 private:
  Statement before_, insert_, extend_, after_, remove_;
};

void read_store(const std::string& path, const std::function<void(Database&)>& read) {
  with_clear_errors(path, [&] {
    const bool shared = !file_system_of(path).network.empty();
    Database database(std::filesystem::absolute(path).string(),
                      shared ? Database::Mode::kExisting : Database::Mode::kReadOnly);
    if (shared) database.avoid_shared_memory();
    require_store(database, path);
    read(database);
  });
}

}  // namespace

Store::Store(std::string path) : Store(path, file_system_of(path)) {}

Store::Store(std::string path, const StoreFileSystem& file_system) : path_(std::move(path)) {
  const auto folder = std::filesystem::absolute(path_).parent_path();
  if (!std::filesystem::is_directory(folder)) {
    throw ConfigError(
        fmt::format("{}: cannot be written: there is no directory {}", path_, folder.string()));
  }
  if (!file_system.network.empty()) lock_ = std::make_unique<WriterLock>(path_, file_system);
  with_clear_errors(path_, [&] {
    prepare_store(database(), path_,
                  lock_ == nullptr ? StoreJournal::kWriteAhead : StoreJournal::kRollback);
  });
}

Store::~Store() = default;

Database& Store::database() {
  if (database_ == nullptr) {
    database_ = std::make_unique<Database>(std::filesystem::absolute(path_).string(),
                                           Database::Mode::kReadWrite);
    if (lock_ != nullptr) database_->avoid_shared_memory();
    database_->execute(lock_ == nullptr ? "PRAGMA synchronous = NORMAL"
                                        : "PRAGMA synchronous = FULL");
  }
  return *database_;
}

void Store::close() {
  if (database_ != nullptr) database_->leave_log_behind();
  database_.reset();
}

std::vector<Kept> Store::join(const std::vector<StoreKey>& keys) {
  std::vector<Kept> kept;
  with_clear_errors(path_, [&] {
    DatabaseTransaction transaction(database());
    database()
        .prepare("INSERT INTO hunts (pid, began) VALUES (?, strftime('%s'))")
        .run(static_cast<uint64_t>(getpid()));
    hunt_ = database().last_row();
    for (const StoreKey& key : keys) {
      rows_.push_back(make_campaign(database(), key));
      kept.push_back(load_campaign(database(), rows_.back()));
      for (CampaignFinding& finding : kept.back().findings) finding.scenario = kept.size() - 1;
      kept.back().unfinished = unfinished(rows_.back());
      features_.push_back(kept.back().totals.features);
    }
    transaction.commit();
  });
  return kept;
}

std::vector<explore::HuntPlan> Store::last_plans() {
  std::vector<explore::HuntPlan> plans;
  with_clear_errors(path_, [&] { plans = load_last_plans(database()); });
  return plans;
}

void Store::set_plan(const explore::HuntPlan& plan) {
  in_transaction([&] {
    if (!plan_) {
      plan_ = add_plans(database(), {plan});
      return;
    }
    database()
        .prepare("UPDATE plans SET plan = CAST(? AS BLOB) WHERE id = ?")
        .run(plan.SerializeAsString(), *plan_);
  });
}

std::vector<uint64_t> Store::unfinished(uint64_t row) {
  std::vector<uint64_t> seeds;
  Statement rows = database().prepare(
      "SELECT DISTINCT seed, pid FROM running JOIN hunts ON hunts.id = running.hunt "
      "WHERE campaign = ? ORDER BY seed");
  for (rows.bind(row); rows.step();) {
    // The holder of the lock is the only writer; the process may have been on another machine.
    const bool died = lock_ != nullptr || !is_alive(rows.number(1));
    if (died && (seeds.empty() || seeds.back() != rows.number(0))) {
      seeds.push_back(rows.number(0));
    }
  }
  return seeds;
}

bool Store::has_findings_to_commit() const {
  return std::any_of(pending_.begin(), pending_.end(),
                     [](const RunRecord& run) { return !run.findings.empty(); });
}

void Store::in_transaction(const std::function<void()>& body) {
  try {
    DatabaseTransaction transaction(database());
    body();
    transaction.commit();
  } catch (const DatabaseError& error) {
    throw StoreError(
        fmt::format("{}: what was found can no longer be kept: {}", path_, explanation(error)));
  }
}

void Store::commit(const std::vector<Announced>& running) {
  in_transaction([&] {
    write_pending();
    write_running(running);
  });
  pending_.clear();
}

void Store::write_pending() {
  SeedRows seeds(database(), "seeds");
  SeedRows checked_seeds(database(), "checked_seeds");
  std::map<std::string, std::string> summary_ids;
  Statement ended = database().prepare("DELETE FROM running WHERE campaign = ? AND seed = ?");
  FindingRows findings(database());
  Statement seen = database().prepare(
      "INSERT INTO features VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET runs = min(runs + 1, 3)");
  std::map<uint64_t, ScenarioTotals> sums;
  for (const RunRecord& run : pending_) {
    const uint64_t campaign = rows_.at(run.scenario);
    ended.run(campaign, run.seed);
    if (!seeds.add(campaign, run.seed, to_string(run.ending))) continue;
    sums[campaign].add(run);
    std::string& summary_id = summary_ids[run.check_summary];
    if (summary_id.empty()) summary_id = id_of_summary(database(), run.check_summary);
    checked_seeds.add(campaign, run.seed, summary_id);
    for (const CampaignFinding& finding : run.findings) {
      findings.add(campaign, finding, reproduce_ ? reproduce_(finding) : "");
    }
    for (const uint64_t feature : run.features) {
      if (features_[run.scenario].add(feature, 1)) seen.run(campaign, feature);
    }
  }
  for (const auto& [campaign, totals] : sums) add_sums(database(), campaign, totals);
}

void Store::write_running(const std::vector<Announced>& running) {
  database().prepare("DELETE FROM running WHERE hunt = ?").run(hunt_);
  Statement insert = database().prepare("INSERT OR IGNORE INTO running VALUES (?, ?, ?)");
  for (const Announced& announced : running) {
    insert.run(hunt_, rows_.at(announced.scenario), announced.seed);
  }
}

void Store::end() {
  in_transaction([&] {
    write_pending();
    write_running({});
    database().prepare("UPDATE hunts SET ended = strftime('%s') WHERE id = ?").run(hunt_);
  });
  pending_.clear();
}

void Store::add_detections(size_t scenario, const std::string& check,
                           const std::vector<Detection>& detections) {
  in_transaction([&] {
    Statement insert = database().prepare(
        "INSERT OR REPLACE INTO detections VALUES (?, ?, ?, ?, ?, strftime('%s'))");
    for (const Detection& detection : detections) {
      const std::string seed = detection.seed ? std::to_string(*detection.seed) : "";
      insert.run(rows_.at(scenario), check, detection.first_seed, detection.runs, seed);
    }
  });
}

void Store::add_control(size_t scenario, const std::string& record) {
  in_transaction([&] { add_control_row(database(), rows_.at(scenario), record); });
}

void Store::delete_findings_of(const std::string& text) {
  for (const char* const table : {"diagnoses", "program_ends", "findings"}) {
    database()
        .prepare(fmt::format(
            "DELETE FROM {} WHERE campaign IN (SELECT id FROM campaigns WHERE text = ?)", table))
        .run(text);
  }
}

void Store::set_finding_of_file(const StoreKey& key, const CampaignFinding& finding,
                                const std::string& reproduce) {
  in_transaction([&] {
    delete_findings_of(key.text);
    FindingRows(database()).add(make_campaign(database(), key), finding, reproduce);
  });
}

void Store::remove_finding_of_file(const std::string& file) {
  in_transaction([&] { delete_findings_of(file); });
}

std::vector<std::pair<StoreKey, std::set<std::string>>> read_control_records(
    const std::string& path) {
  std::vector<std::pair<StoreKey, std::set<std::string>>> all;
  read_store(path, [&](Database& database) {
    if (!has_table(database, "controls")) return;
    Statement rows = database.prepare(
        "SELECT campaigns.id, scenario, mutant, revision, record FROM controls JOIN campaigns ON "
        "campaigns.id = controls.campaign ORDER BY scenario, mutant, campaigns.id");
    for (std::optional<uint64_t> campaign; rows.step();) {
      if (std::exchange(campaign, rows.number(0)) != rows.number(0))
        all.emplace_back().first = {
            .scenario = rows.text(1), .mutant = rows.text(2), .revision = rows.text(3)};
      all.back().second.insert(rows.text(4));
    }
  });
  return all;
}

std::vector<StoredFinding> read_findings(const std::string& path) {
  std::vector<StoredFinding> findings;
  read_store(path, [&](Database& database) {
    Statement rows =
        database.prepare(select_findings(database, "scenario, mutant, revision, reproduce") +
                         " JOIN campaigns ON campaigns.id = findings.campaign ORDER BY scenario, "
                         "mutant, campaigns.id, seed");
    while (rows.step()) {
      findings.push_back({.scenario = rows.text(kFindingColumns),
                          .mutant = rows.text(kFindingColumns + 1),
                          .revision = rows.text(kFindingColumns + 2),
                          .reproduce = rows.text(kFindingColumns + 3),
                          .finding = finding_of(rows)});
    }
  });
  return findings;
}

}  // namespace seedbed
