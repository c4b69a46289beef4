// The client's side of read-only transactions and snapshot reads (sections 4.1.4 and 4.2.2).
#include <utility>

#include "protocols/spanner/client_session.h"
#include "sim/core/check.h"

namespace seedbed::spanner {
namespace {

constexpr Site kReadChoice("spanner.read_choice", ChoiceClass::kAmbient);
constexpr Duration kReplicaTimeout = kLongestAnswer + 50ms;

bool happens(Env& env, uint64_t percent) {
  return percent > 0 && env.random(kReadChoice, 100) < percent;
}

// Blocks. Nothing unless that replica gives a final status.
std::optional<wire::SnapshotRead::Response> ask_any_replica(
    Session& session, GroupId group, const wire::SnapshotRead::Request& request) {
  const std::vector<NodeId> members = session.options.layout.members_of(group);
  const NodeId replica = members[session.env.random(kReadChoice, members.size())];
  auto response = session.router.env_of(group).call_adaptive<wire::SnapshotRead>(
      replica, request, {.least = kReplicaTimeout});
  if (!response || !response->served() || response->status() == wire::PENDING) return std::nullopt;
  return *std::move(response);
}

class ReadOnlyTransaction final : public ranges::ScanningTransaction {
 public:
  ReadOnlyTransaction(Session& session, bool& is_single_group, NodeTime deadline)
      : session_(session),
        is_single_group_(is_single_group),
        deadline_(deadline),
        transaction_(session.begin(session.env.now())) {}

  Result<std::vector<Value>> read(const std::vector<std::string>& keys, Intent) override {
    const auto groups = session_.missing(keys, rows_);
    if (!s_read_ && groups.size() > 1) is_single_group_ = false;
    for (const auto& [group, missing] : groups) {
      wire::SnapshotRead::Request request;
      for (const std::string& key : missing) request.add_keys(key);
      if (!read_group(group, std::move(request))) return Error::kUnavailable;
    }
    std::vector<Value> values;
    values.reserve(keys.size());
    for (const std::string& key : keys) values.push_back(rows_.at(ranges::stored_key(key)));
    return values;
  }

  Result<mvcc::Page> scan(const ranges::wire::Scan& scan) override {
    wire::SnapshotRead::Request request;
    *request.mutable_scan() = session_.first_part(scan);
    if (!s_read_ && request.scan().end() != scan.end()) is_single_group_ = false;
    const GroupId group = session_.router.range_of(scan.start());
    if (!read_group(group, std::move(request))) return Error::kUnavailable;
    return scans_.back();
  }

  void write(std::string, Value) override { INVARIANT(false, "a read-only transaction writes"); }

  Commit commit() override {
    session_.reads_at_leaders = false;
    if (!s_read_) return Commit::kDone;
    wire::Finished finished;
    *finished.mutable_transaction() = transaction_;
    to_wire(*s_read_, finished.mutable_timestamp());
    for (const auto& [key, value] : rows_) to_wire(key, value, finished.add_snapshot_rows());
    for (const mvcc::Page& page : scans_) to_wire(page, finished.add_scans());
    finished.set_is_single_group(is_single_group_);
    session_.env.probe(finished);
    if (happens(session_.env, session_.options.past_reads_percent)) read_in_the_past();
    return Commit::kDone;
  }

 private:
  // Blocks. The leader of the first group assigns s_read.
  bool read_group(GroupId group, wire::SnapshotRead::Request request) {
    if (!s_read_) first_group_ = group;
    if (is_single_group_ && group != first_group_) {
      is_single_group_ = false;
      return false;
    }
    *request.mutable_transaction() = transaction_;
    request.set_is_single_group(is_single_group_);
    std::optional<wire::SnapshotRead::Response> response;
    if (s_read_) {
      to_wire(*s_read_, request.mutable_timestamp());
      if (!session_.reads_at_leaders &&
          happens(session_.env, session_.options.follower_reads_percent)) {
        response = ask_any_replica(session_, group, request);
      }
    }
    if (!response) response = session_.call<wire::SnapshotRead>(group, request, deadline_);
    // Each page can wait for a follower, so a retry there would outlast the retention again.
    if (response && response->status() == wire::TOO_OLD && request.has_scan())
      session_.reads_at_leaders = true;
    if (!response || response->status() != wire::OK) return false;
    s_read_ = from_wire(response->timestamp());
    for (const auto& row : response->rows()) rows_[row.key()] = ranges::value_of(row);
    if (response->has_page()) scans_.push_back(from_wire(response->page()));
    return true;
  }

  void read_in_the_past() const {
    const auto span = static_cast<uint64_t>(session_.options.past.count());
    const Duration age(static_cast<int64_t>(session_.env.random(kReadChoice, span + 1)));
    std::map<GroupId, wire::SnapshotRead::Request> requests;
    for (const auto& [key, value] : rows_) requests[session_.router.range_of(key)].add_keys(key);
    for (const mvcc::Page& page : scans_) {
      ranges::wire::Scan& scan =
          *requests[session_.router.range_of(page.span.start)].mutable_scan();
      scan.set_start(page.span.start);
      scan.set_end(page.span.end);
    }
    for (auto& [group, request] : requests) {
      *request.mutable_transaction() = transaction_;
      to_wire(*s_read_ - age, request.mutable_timestamp());
    }
    session_.env.spawn("past read", [&session = session_, requests = std::move(requests)] {
      for (const auto& [group, request] : requests) ask_any_replica(session, group, request);
    });
  }

  Session& session_;
  bool& is_single_group_;
  NodeTime deadline_;
  wire::Transaction transaction_;
  std::optional<Timestamp> s_read_;
  GroupId first_group_ = 0;
  Rows rows_;
  std::vector<mvcc::Page> scans_;
};

}  // namespace

std::unique_ptr<ranges::ScanningTransaction> begin_read_only(Session& session,
                                                             bool& is_single_group,
                                                             NodeTime deadline) {
  return std::make_unique<ReadOnlyTransaction>(session, is_single_group, deadline);
}

}  // namespace seedbed::spanner
