#include "sim/explore/campaign/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/campaign/file_system.h"
#include "sim/explore/campaign/shard.h"
#include "sim/explore/campaign/store_rows.h"
#include "sim/explore/campaign/store_schema.h"

namespace seedbed {
namespace {

using explore::HuntPlan;

std::string_view known_revision(const HuntPlan::Target& target) {
  const std::string_view revision = target.revision();
  return revision.substr(
      0, std::min(revision.find(kUnknownProgram), revision.find(kProgramEnvironment)));
}

std::string_view environment_of(const HuntPlan::Target& target) {
  const std::string_view revision = target.revision();
  return revision.substr(std::min(revision.find(kProgramEnvironment), revision.size()));
}

// `target` stands for the results of `other` as well.
void join_environments(const HuntPlan::Target& other, HuntPlan::Target& target) {
  if (environment_of(other) == environment_of(target)) return;
  const std::string& revision = target.revision();
  target.set_revision(fmt::format(
      "{}{}several", revision.substr(0, revision.find(kProgramEnvironment)), kProgramEnvironment));
}

// A shard that starts again in another environment starts over.
std::vector<HuntPlan> without_replaced_starts(const std::vector<HuntPlan>& plans) {
  std::vector<HuntPlan> kept;
  for (const HuntPlan& plan : plans) {
    std::erase_if(kept, [&](const HuntPlan& earlier) {
      return earlier.shard() == plan.shard() && is_same_hunt(earlier, plan) &&
             !std::equal(plan.target().begin(), plan.target().end(), earlier.target().begin(),
                         [](const auto& a, const auto& b) {
                           return environment_of(a) == environment_of(b);
                         });
    });
    kept.push_back(plan);
  }
  return kept;
}

bool is_same_target(const HuntPlan::Target& a, const HuntPlan::Target& b) {
  return a.name() == b.name() && a.mutant() == b.mutant() && a.text() == b.text();
}

// `targets.size()` if it is not there.
size_t position_of(const HuntPlan::Target& target, const std::vector<HuntPlan::Target>& targets) {
  const auto same = [&](const HuntPlan::Target& other) { return is_same_target(target, other); };
  return static_cast<size_t>(std::find_if(targets.begin(), targets.end(), same) - targets.begin());
}

StoreKey key_of(const HuntPlan::Target& target) {
  return {.scenario = target.name(),
          .text = target.text(),
          .mutant = target.mutant(),
          .changes = target.changes(),
          .revision = target.revision()};
}

// For a store without plans.
std::vector<HuntPlan> plans_from_campaigns(Database& database) {
  HuntPlan plan;
  Statement rows = database.prepare(
      "SELECT scenario, text, mutant, changes, revision FROM campaigns WHERE revision = "
      "(SELECT revision FROM campaigns ORDER BY id DESC LIMIT 1) AND "
      "id IN (SELECT campaign FROM seeds) ORDER BY id");
  while (rows.step()) {
    HuntPlan::Target& target = *plan.add_target();
    target.set_name(rows.text(0));
    target.set_text(rows.text(1));
    target.set_mutant(rows.text(2));
    target.set_changes(rows.text(3));
    target.set_revision(rows.text(4));
    plan.set_revision(rows.text(4));
  }
  if (plan.target().empty()) return {};
  plan.set_ended(true);
  return {plan};
}

StoredHunt last_hunt_in(Database& database) {
  StoredHunt hunt{.plans = without_replaced_starts(load_last_plans(database))};
  if (hunt.plans.empty()) hunt.plans = plans_from_campaigns(database);
  // A program with unknown files has another campaign at each start.
  std::vector<KeptUnion> unions;
  std::vector<uint64_t> loaded;
  for (const HuntPlan& plan : hunt.plans) {
    for (const HuntPlan::Target& target : plan.target()) {
      const size_t position = position_of(target, hunt.targets);
      if (position == hunt.targets.size()) hunt.targets.push_back(target);
      join_environments(target, hunt.targets[position]);
      unions.resize(hunt.targets.size());
      const std::optional<uint64_t> row = find_campaign(database, key_of(target));
      if (!row || std::find(loaded.begin(), loaded.end(), *row) != loaded.end()) continue;
      loaded.push_back(*row);
      unions[position].add(load_campaign(database, *row));
    }
  }
  for (KeptUnion& one : unions) hunt.kept.push_back(one.take());
  return hunt;
}

// Adds what one shard lacks. `starts` are its plans, and `plan` is that of any shard of the hunt.
void add_shortfall(const StoredHunt& hunt, const HuntPlan& plan, const HuntShard& shard,
                   const std::vector<const HuntPlan*>& starts, Shortfall& shortfall) {
  const bool ended =
      std::any_of(starts.begin(), starts.end(), [](const HuntPlan* one) { return one->ended(); });
  if (ended && plan.timed()) return;
  bool lacks = plan.seeds() == 0 && !ended;
  const SeedSlice slice = slice_of({.first = plan.first_seed(), .count = plan.seeds()}, shard);
  for (int i = 0; slice.count > 0 && i < plan.target_size(); ++i) {
    const size_t target = position_of(plan.target(i), hunt.targets);
    for (const auto& [first, last] : hunt.kept[target].seeds.gaps(slice.first, slice.last())) {
      shortfall.seeds[target].add(first, last);
      lacks = true;
    }
  }
  if (!lacks) return;
  (starts.empty() ? shortfall.absent_shards : shortfall.unfinished_shards)
      .add(shard.number, shard.number);
}

}  // namespace

bool is_same_hunt(const HuntPlan& a, const HuntPlan& b) {
  const auto same = [](const HuntPlan::Target& one, const HuntPlan::Target& other) {
    return is_same_target(one, other) && known_revision(one) == known_revision(other);
  };
  return a.shards() == b.shards() && a.first_seed() == b.first_seed() && a.seeds() == b.seeds() &&
         a.timed() == b.timed() &&
         std::equal(a.target().begin(), a.target().end(), b.target().begin(), b.target().end(),
                    same);
}

StoredHunt read_last_hunt(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) {
    throw ConfigError(fmt::format("{}: there is no such file", path));
  }
  StoredHunt hunt;
  with_clear_errors(path, [&] {
    Database database(std::filesystem::absolute(path).string(), Database::Mode::kExisting);
    if (!file_system_of(path).network.empty()) database.avoid_shared_memory();
    database.execute("BEGIN");       // one snapshot, although a shard may be writing
    if (is_empty(database)) return;  // a shard was killed as it made the file
    require_store(database, path);
    hunt = last_hunt_in(database);
  });
  return hunt;
}

StoredHunt merge_into(const std::string& path, StoredHunt hunt, const ReproduceTarget& reproduce) {
  Store store(path);
  store.in_transaction([&] {
    Database& database = store.database();
    Merger merger;
    merger.add(std::move(hunt));
    StoredHunt last = last_hunt_in(database);
    if (merger.conflict_with(last).empty()) {
      merger.add(std::move(last));
      database.execute("DELETE FROM plans WHERE batch = (SELECT max(batch) FROM plans)");
    }
    // Only now is it certain which environment the results belong to.
    hunt = merger.take();
    StoredHunt known{.targets = hunt.targets};
    for (const HuntPlan::Target& target : known.targets) {
      known.kept.push_back(load_campaign(database, make_campaign(database, key_of(target))));
    }
    Merger with_known;
    with_known.add(std::move(hunt));
    with_known.add(std::move(known));
    hunt = with_known.take();
    for (size_t i = 0; i < hunt.targets.size(); ++i) {
      replace_campaign(
          database, make_campaign(database, key_of(hunt.targets[i])), hunt.kept[i],
          [&](const CampaignFinding& found) { return reproduce(hunt.targets[i], found); });
    }
    add_plans(database, hunt.plans);
  });
  return hunt;
}

std::string Merger::conflict_with(const StoredHunt& hunt) const {
  if (plans_.empty() || hunt.plans.empty()) return {};
  const HuntPlan& known = plans_.begin()->second;
  const HuntPlan& plan = hunt.plans.front();
  if (plan.revision() != known.revision()) {
    return fmt::format("revision {}, not {}", plan.revision(), known.revision());
  }
  if (plan.explorer() != known.explorer()) return "another --explorer";
  if (plan.clients_only() != known.clients_only()) return "other checks (--clients-only)";
  for (const HuntPlan::Target& target : hunt.targets) {
    const size_t position = position_of(target, targets_);
    if (position < targets_.size() &&
        known_revision(target) != known_revision(targets_[position])) {
      return fmt::format("another build or program for {}", target.name());
    }
  }
  return {};
}

void Merger::add(StoredHunt hunt) {
  for (size_t i = 0; i < hunt.targets.size(); ++i) {
    const size_t position = position_of(hunt.targets[i], targets_);
    if (position == targets_.size()) targets_.push_back(hunt.targets[i]);
    join_environments(hunt.targets[i], targets_[position]);
    unions_.resize(targets_.size());
    unions_[position].add(std::move(hunt.kept[i]));
  }
  for (HuntPlan& plan : hunt.plans) {
    for (HuntPlan::Target& target : *plan.mutable_target()) {
      target.set_revision(std::string(known_revision(target)));  // take() completes it
    }
    std::string bytes = plan.SerializeAsString();
    plans_.try_emplace(std::move(bytes), std::move(plan));
  }
}

StoredHunt Merger::take() {
  StoredHunt hunt{.targets = std::move(targets_)};
  for (auto& [bytes, plan] : plans_) {
    for (HuntPlan::Target& target : *plan.mutable_target())
      target.set_revision(hunt.targets[position_of(target, hunt.targets)].revision());
    hunt.plans.push_back(std::move(plan));
  }
  for (KeptUnion& one : unions_) {
    Kept& kept = hunt.kept.emplace_back(one.take());
    for (CampaignFinding& finding : kept.findings) finding.scenario = hunt.kept.size() - 1;
  }
  return hunt;
}

std::vector<Shortfall> shortfalls_of(const StoredHunt& hunt) {
  // For each distinct hunt, the plans by the number of their shard.
  std::vector<std::map<uint64_t, std::vector<const HuntPlan*>>> hunts;
  for (const HuntPlan& plan : hunt.plans) {
    auto same = std::find_if(hunts.begin(), hunts.end(), [&](const auto& starts) {
      return is_same_hunt(*starts.begin()->second.front(), plan);
    });
    if (same == hunts.end()) same = hunts.emplace(same);
    (*same)[std::max<uint64_t>(plan.shard(), 1)].push_back(&plan);
  }
  std::vector<Shortfall> shortfalls;
  for (auto& starts : hunts) {
    const HuntPlan& plan = *starts.begin()->second.front();
    Shortfall shortfall{.shards = plan.shards()};
    for (HuntShard shard{.of = std::max<uint64_t>(plan.shards(), 1)}; shard.number <= shard.of;
         ++shard.number) {
      add_shortfall(hunt, plan, shard, starts[shard.number], shortfall);
    }
    if (shortfall.absent_shards.empty() && shortfall.unfinished_shards.empty()) continue;
    shortfalls.push_back(std::move(shortfall));
  }
  return shortfalls;
}

}  // namespace seedbed
