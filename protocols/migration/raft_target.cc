#include "protocols/migration/raft_target.h"

#include <algorithm>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::migration {
namespace {

constexpr int kAttemptsInConflict = 3;

std::string version_key(const std::string& key) { return std::string(kVersionPrefix) + key; }

uint64_t parse_version(const std::optional<std::string>& value) {
  return value ? std::stoull(*value) : 0;
}

raft::Transaction::Step step_to_store(const movable::Row& row) {
  if (row.value) return raft::Put{row.key, *row.value};
  return raft::Delete{row.key};
}

}  // namespace

Marker decode_marker(const std::optional<std::string>& value) {
  if (!value) return {};
  std::optional<Marker> marker = Codec::decode<Marker>(*value);
  INVARIANT(marker.has_value(), "a client has overwritten the marker of the migration");
  return *std::move(marker);
}

RaftTarget::RaftTarget(Env& env, const std::vector<NodeId>& servers,
                       const RaftTargetOptions& options)
    : env_(env),
      options_(options),
      queries_(env, servers, options_.timeout / 2),
      commands_(env, servers,
                {.timeout = options_.timeout / 2, .reads = raft::wire::READS_LEADER}) {}

// Among dual writers, a conflict is common and no sign of trouble.
std::optional<movable::Report> RaftTarget::send(const movable::Control& control) {
  if (control.action == movable::Action::kLookUp) return look_up(control.batch.rows.at(0).key);
  for (int attempts = options_.dual_writes ? kAttemptsInConflict : 1; attempts > 0; --attempts) {
    has_conflict_ = false;
    std::optional<movable::Report> report = try_once(control);
    if (!has_conflict_) return report;
  }
  return std::nullopt;
}

std::optional<movable::Report> RaftTarget::try_once(const movable::Control& control) {
  std::optional<Stored> stored = read_marker();
  if (!stored) return std::nullopt;
  if (control.action == movable::Action::kDigest) return digest(*stored);
  Marker marker = decode_marker(*stored);
  if (control.action == movable::Action::kMirror) {
    if (options_.rules.admits(control, marker.ownership)) {
      std::optional<Steps> steps = steps_to_store(control);
      if (!steps || !commit(*stored, *std::move(steps))) return std::nullopt;
    }
    return marker.ownership.report();
  }
  if (marker.ownership.apply(control)) {
    std::optional<Steps> steps = steps_to_store(control);
    if (!steps) return std::nullopt;
    if (control.batch.to.complete) marker.answers = control.batch.answers;
    const std::string bytes = Codec::encode(marker);
    steps->emplace_back(raft::Put{std::string(kMarkerKey), bytes});
    if (!commit(*stored, *std::move(steps))) return std::nullopt;
    stored = bytes;
  }
  // Deleting may take several transactions, so these stages are reported only when no row is left.
  const movable::Stage stage = marker.ownership.stage;
  if (stage == movable::Stage::kDiscarded && !delete_rows(*stored, "")) return std::nullopt;
  if (stage == movable::Stage::kActive && options_.dual_writes &&
      !delete_rows(*stored, kVersionPrefix)) {
    return std::nullopt;
  }
  return marker.ownership.report();
}

std::optional<movable::Report> RaftTarget::look_up(const std::string& key) {
  const Result<raft::FoundValues> found = commands_.get(
      {std::string(kMarkerKey), key, version_key(key)}, env_.now() + options_.timeout);
  if (!found) return std::nullopt;
  movable::Report report = decode_marker(found->at(0)).ownership.report();
  report.batch = movable::versioned_row(
      {key, found->at(1)}, std::max(parse_version(found->at(2)), report.cursor.replayed));
  return report;
}

std::optional<RaftTarget::Steps> RaftTarget::steps_to_store(const movable::Control& control) {
  const std::vector<movable::Row>& rows = control.batch.rows;
  Steps steps;
  if (!options_.dual_writes || rows.empty()) {
    for (const movable::Row& row : rows) steps.push_back(step_to_store(row));
    return steps;
  }
  std::vector<std::string> keys;
  for (const movable::Row& row : rows) keys.push_back(version_key(row.key));
  const Result<raft::FoundValues> versions = commands_.get(keys, env_.now() + options_.timeout);
  if (!versions) return std::nullopt;
  for (size_t i = 0; i < rows.size(); ++i) {
    // Versions only grow, so a row that is left out needs no expectation.
    if (!options_.rules.replaces(control, parse_version(versions->at(i)))) continue;
    steps.emplace_back(raft::Expect{keys[i], versions->at(i)});
    steps.push_back(step_to_store(rows[i]));
    if (control.action == movable::Action::kMirror && options_.rules.keeps_version(rows[i])) {
      steps.emplace_back(raft::Put{keys[i], std::to_string(control.batch.version())});
    }
  }
  return steps;
}

std::optional<RaftTarget::Stored> RaftTarget::read_marker() {
  const auto answer =
      queries_.query(std::string(kMarkerKey), /*anywhere=*/false, env_.now() + options_.timeout);
  if (!answer) return std::nullopt;
  return std::optional<Stored>(std::in_place,
                               answer->found() ? Stored(answer->value()) : std::nullopt);
}

bool RaftTarget::commit(const Stored& expected, Steps steps) {
  steps.emplace_back(raft::Expect{std::string(kMarkerKey), expected});
  mover::perhaps_stall(env_);
  const Result<raft::KvResult> result =
      commands_.execute(raft::Transaction{std::move(steps)}, env_.now() + options_.timeout);
  has_conflict_ = result && result->status != raft::KvStatus::kOk;
  return result && !has_conflict_;
}

template <class Visit>
bool RaftTarget::for_each_page(std::string_view prefix, Visit visit) {
  for (std::string first(prefix);;) {
    std::optional<raft::KvRows> rows =
        queries_.scan(first, options_.page_rows, env_.now() + options_.timeout);
    if (!rows) return false;
    if (rows->empty() || !rows->front().first.starts_with(prefix)) return true;
    first = rows->back().first + '\0';
    std::erase_if(*rows, [&](const auto& row) {
      return row.first == kMarkerKey || !row.first.starts_with(prefix);
    });
    if (!rows->empty() && !visit(*rows)) return false;
  }
}

// Every batch changes the marker, and no dual write is admitted after the last one. So the pages
// are one state if the marker has stayed.
std::optional<movable::Report> RaftTarget::digest(const Stored& stored) {
  movable::Report report = decode_marker(stored).ownership.report();
  const bool scanned = for_each_page("", [&](const raft::KvRows& rows) {
    for (const auto& [key, value] : rows) {
      if (!key.starts_with(kVersionPrefix)) report.digest += movable::hash_row(key, value);
    }
    return true;
  });
  if (!scanned) return std::nullopt;
  const std::optional<Stored> after = read_marker();
  return after && *after == stored ? std::optional(report) : std::nullopt;
}

bool RaftTarget::delete_rows(const Stored& stored, std::string_view prefix) {
  return for_each_page(prefix, [&](const raft::KvRows& rows) {
    Steps deletes;
    for (const auto& [key, value] : rows) deletes.emplace_back(raft::Delete{key});
    return commit(stored, std::move(deletes));
  });
}

}  // namespace seedbed::migration
