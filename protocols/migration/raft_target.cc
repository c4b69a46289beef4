#include "protocols/migration/raft_target.h"

#include <utility>

#include "sim/core/codec.h"

namespace seedbed::migration {

using mover::kStoreTimeout;

Marker decode_marker(const std::optional<std::string>& value) {
  if (!value) return {};
  std::optional<Marker> marker = Codec::decode<Marker>(*value);
  INVARIANT(marker.has_value(), "a client has overwritten the marker of the migration");
  return *std::move(marker);
}

RaftTarget::RaftTarget(Env& env, const std::vector<NodeId>& servers)
    : env_(env),
      queries_(env, servers, kStoreTimeout / 2),
      commands_(env, servers, {.timeout = kStoreTimeout / 2}) {}

std::optional<movable::Report> RaftTarget::send(const movable::Control& control) {
  std::optional<Stored> stored = read_marker();
  if (!stored) return std::nullopt;
  if (control.action == movable::Action::kDigest) return digest(*stored);
  Marker marker = decode_marker(*stored);
  if (!is_query(control.action) && marker.ownership.apply(control)) {
    Steps steps;
    for (const movable::Row& row : control.batch.rows) {
      if (row.value) {
        steps.emplace_back(raft::Put{row.key, *row.value});
      } else {
        steps.emplace_back(raft::Delete{row.key});
      }
    }
    if (control.batch.to.complete) marker.answers = control.batch.answers;
    const std::string bytes = Codec::encode(marker);
    steps.emplace_back(raft::Put{std::string(kMarkerKey), bytes});
    if (!commit(*stored, std::move(steps))) return std::nullopt;
    stored = bytes;
  }
  // A discard may take several transactions, so it is reported only when no row is left.
  if (marker.ownership.stage == movable::Stage::kDiscarded && !delete_rows(*stored)) {
    return std::nullopt;
  }
  return marker.ownership.report();
}

std::optional<RaftTarget::Stored> RaftTarget::read_marker() {
  const auto answer =
      queries_.query(std::string(kMarkerKey), /*anywhere=*/false, env_.now() + kStoreTimeout);
  if (!answer) return std::nullopt;
  return std::optional<Stored>(std::in_place,
                               answer->found() ? Stored(answer->value()) : std::nullopt);
}

bool RaftTarget::commit(const Stored& expected, Steps steps) {
  steps.emplace_back(raft::Expect{std::string(kMarkerKey), expected});
  mover::perhaps_stall(env_);
  const Result<raft::KvResult> result =
      commands_.execute(raft::Transaction{std::move(steps)}, env_.now() + kStoreTimeout);
  return result && result->status == raft::KvStatus::kOk;
}

template <class Visit>
bool RaftTarget::for_each_page(const movable::Ranges& ranges, Visit visit) {
  constexpr uint32_t kPageRows = 4096;
  for (std::string first;;) {
    std::optional<raft::KvRows> rows = queries_.scan(first, kPageRows, env_.now() + kStoreTimeout);
    if (!rows) return false;
    if (rows->empty()) return true;
    first = rows->back().first + '\0';
    std::erase_if(*rows, [&](const auto& row) {
      return row.first == kMarkerKey || !movable::contains(ranges, row.first);
    });
    if (!rows->empty() && !visit(*rows)) return false;
  }
}

// Every change of rows changes the marker. So the pages are one state if the marker has stayed.
std::optional<movable::Report> RaftTarget::digest(const Stored& stored) {
  const movable::Ownership ownership = decode_marker(stored).ownership;
  movable::Report report = ownership.report();
  const bool scanned = for_each_page(ownership.moving, [&](const raft::KvRows& rows) {
    for (const auto& [key, value] : rows) report.digest += movable::hash_row(key, value);
    return true;
  });
  if (!scanned) return std::nullopt;
  const std::optional<Stored> after = read_marker();
  return after && *after == stored ? std::optional(report) : std::nullopt;
}

bool RaftTarget::delete_rows(const Stored& stored) {
  return for_each_page(decode_marker(stored).ownership.moving, [&](const raft::KvRows& rows) {
    Steps deletes;
    for (const auto& [key, value] : rows) deletes.emplace_back(raft::Delete{key});
    return commit(stored, std::move(deletes));
  });
}

}  // namespace seedbed::migration
