// OnePieceAtATime: what sending a snapshot may cost (figure 5.3).
#include <fmt/format.h>

#include <deque>
#include <map>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {
namespace {

// A leader sends a snapshot chunk when the previous one is acknowledged, and resends it
// with a heartbeat in case it was lost. Within half a heartbeat interval, a chunk is
// sent at most twice, or slightly more often with a fast clock. Resending it for each
// duplicate response would cause ever more duplicates.
class OnePieceAtATime final : public Checker {
 public:
  explicit OnePieceAtATime(Duration heartbeat_interval)
      : Checker("OnePieceAtATime"), window_(heartbeat_interval / 2) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kSend, EventKind::kCrash);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::InstallSnapshot, wire::RoleChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) {
      if (const auto* piece = payload_as<wire::InstallSnapshot>(event)) judge(event, *piece);
    } else if (event.kind == EventKind::kCrash) {
      sent_.erase(sent_.lower_bound({event.node, kWorld}),
                  sent_.lower_bound({NodeId{seedbed::number(event.node) + 1}, kWorld}));
    } else if (const auto* role = payload_as<wire::RoleChanged>(event)) {
      if (role->role() == static_cast<uint32_t>(Role::kLeader)) evaluated();
    }
  }

 private:
  static constexpr size_t kMost = 4;

  struct Piece {
    uint64_t snapshot = 0;
    uint64_t offset = 0;
    std::deque<Time> times;  // when the chunk was sent
  };

  void judge(const TraceEvent& event, const wire::InstallSnapshot& piece) {
    evaluated();
    Piece& last = sent_[{event.node, event.peer}];
    if (last.snapshot != piece.last().index() || last.offset != piece.offset()) {
      last = {.snapshot = piece.last().index(), .offset = piece.offset(), .times = {}};
    }
    last.times.push_back(event.time);
    while (event.time - last.times.front() > window_) last.times.pop_front();
    if (last.times.size() <= kMost) return;
    violate(event,
            fmt::format("n{} sent n{} the same chunk of a snapshot {} times within {} ms",
                        seedbed::number(event.node), seedbed::number(event.peer), last.times.size(),
                        (event.time - last.times.front()) / 1ms + 1),
            {fact(event, fmt::format("sends the chunk at byte {} again", piece.offset()))},
            {.actual = fmt::format("{} times", last.times.size()),
             .expected = "once, and once more with each heartbeat"});
  }

  Duration window_;
  std::map<std::pair<NodeId, NodeId>, Piece> sent_;  // the last chunk, by leader and follower
};

}  // namespace

std::unique_ptr<Checker> make_one_piece_at_a_time(Duration heartbeat_interval) {
  return std::make_unique<OnePieceAtATime>(heartbeat_interval);
}

}  // namespace seedbed::raft
