// ReadsConfirmed.
#include <fmt/format.h>

#include <deque>
#include <map>
#include <optional>

#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/sharding/invariants.h"
#include "protocols/sharding/sharding.pb.h"
#include "sim/check/payload.h"

namespace seedbed::sharding {
namespace {

class ReadsConfirmed final : public Checker {
 public:
  explicit ReadsConfirmed(size_t members) : Checker("ReadsConfirmed"), majority_(members / 2 + 1) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kSend, EventKind::kReceive, EventKind::kProbe, EventKind::kStart);
  }
  bool needs(Topic topic) const override {
    if (topic.kind == EventKind::kReceive) {
      return is_about<wire::Read::Request, raft::wire::AppendEntriesResponse>(topic);
    }
    return is_about<wire::Read::Response, raft::wire::RoleChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    Member& member = members_[event.node];
    if (event.kind == EventKind::kStart) {
      member = {};
    } else if (event.kind == EventKind::kReceive) {
      receive(event, member);
    } else if (const auto* role = payload_as<raft::wire::RoleChanged>(event)) {
      const bool leads = static_cast<raft::Role>(role->role()) == raft::Role::kLeader;
      member.led_term = leads ? std::optional(role->term()) : std::nullopt;
      member.acknowledged.clear();
    } else if (const auto* response = payload_as<wire::Read::Response>(event)) {
      respond(event, member, response->served());
    }
  }

 private:
  struct Member {
    std::optional<uint64_t> led_term;
    std::map<NodeId, EventIndex> acknowledged;  // when each follower last did, in that term
    // Unanswered reads by client. A response is taken for that of the oldest, which is lenient.
    std::map<NodeId, std::deque<Fact>> reads;
  };

  static void receive(const TraceEvent& event, Member& member) {
    if (received_as<wire::Read::Request>(event) != nullptr) {
      member.reads[event.peer].push_back(fact(event, "receives the read"));
    }
    const auto* ack = received_as<raft::wire::AppendEntriesResponse>(event);
    if (ack != nullptr && ack->term() == member.led_term)
      member.acknowledged[event.peer] = event.index;
  }

  void respond(const TraceEvent& event, Member& member, bool served) {
    std::deque<Fact>& reads = member.reads[event.peer];
    if (reads.empty()) return;
    const Fact arrived = reads.front();
    reads.pop_front();
    if (!served) return;
    evaluated();
    size_t confirmations = member.led_term ? 1 : 0;
    for (const auto& [follower, at] : member.acknowledged)
      confirmations += at > arrived.event ? 1 : 0;
    if (confirmations >= majority_) return;
    violate(event,
            fmt::format("n{} answers a read of c{} although only {} of the {} members needed have "
                        "confirmed since then that it leads",
                        number(event.node), number(event.peer), confirmations, majority_),
            {arrived, fact(event, "answers it")},
            {.actual = fmt::format("an answer after {} confirmations", confirmations),
             .expected = fmt::format("{} first", majority_)});
  }

  size_t majority_;
  std::map<NodeId, Member> members_;
};

}  // namespace

std::unique_ptr<Checker> make_reads_confirmed(size_t members) {
  return std::make_unique<ReadsConfirmed>(members);
}

}  // namespace seedbed::sharding
