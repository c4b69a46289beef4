// SessionLasts: checks the expiry of sessions (§6.3).
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/kv/kv.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {
namespace {

// A session lasts as long as its client uses it. It expires after being idle
// for the whole timeout in log time, or is evicted as the least recently used.
// A session that ends earlier loses its stored responses: a retried operation
// is refused, and the client cannot learn whether it was executed.
//
// The check reads entries as they are sent, and their results when the first server applies them.
// It skips a session if these do not show whether the session still exists.
class SessionLasts final : public Checker {
 public:
  explicit SessionLasts(const KvLimits& limits) : Checker("SessionLasts"), limits_(limits) {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend, EventKind::kProbe); }
  bool needs(Topic topic) const override {
    return is_about<wire::AppendEntries, wire::Applied>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (const auto* append = payload_as<wire::AppendEntries>(event)) {
      learn(*append);
    } else if (const auto* applied = payload_as<wire::Applied>(event)) {
      apply(event, *applied);
    }
  }

 private:
  using Place = std::pair<LogIndex, Term>;
  struct Logged {
    LogTime time{};
    bool opens = false;
    uint64_t session = 0;  // the session that the entry uses
    uint64_t sequence = 0;
    uint64_t lowest_unanswered = 0;
  };
  struct Session {
    LogIndex last_used = 0;
    LogTime last_active{};
    EventIndex event{};  // the event, time and node of the last use
    Time time{};
    NodeId node{};
    bool open = false;      // known to be open at its last use
    uint64_t sequence = 0;  // the highest
    uint64_t lowest_unanswered = 0;
  };

  void learn(const wire::AppendEntries& append) {
    for (const wire::Entry& entry : append.entries()) {
      if (entry.index() > applied_) learn(entry);
    }
  }

  void learn(const wire::Entry& entry) {
    const auto [place, is_new] = logged_.try_emplace({entry.index(), Term{entry.term()}});
    if (!is_new || EntryKind(entry.kind()) != EntryKind::kCommand) return;
    const auto stamped = decode_stamped(entry.data());
    if (!stamped) return;
    Logged& logged = place->second;
    logged.time = stamped->time.value_or(LogTime());
    logged.opens = std::holds_alternative<RegisterClient>(stamped->command);
    if (const auto* alive = std::get_if<KeepAlive>(&stamped->command)) {
      logged.session = alive->session;
    } else if (const auto* request = std::get_if<Request>(&stamped->command)) {
      logged.session = request->session;
      logged.sequence = request->sequence;
      logged.lowest_unanswered = request->lowest_unanswered;
    }
  }

  void apply(const TraceEvent& event, const wire::Applied& applied) {
    const EntryId entry = from_wire(applied.entry());
    if (entry.index <= applied_) return;
    const auto found = logged_.find({entry.index, entry.term});
    if (found == logged_.end() || entry.index != applied_ + 1) {
      sessions_.clear();  // a leader that is alone sends nothing
      places_.clear();
    } else {
      time_ = std::max(time_, found->second.time);
      if (found->second.opens) {
        session_of(entry.index) = used(event, entry.index, true);
      } else if (found->second.session != 0) {
        use(event, found->second, entry.index, applied.executed());
      }
    }
    applied_ = entry.index;
    logged_.erase({entry.index, entry.term});
  }

  Session& session_of(uint64_t id) {
    const auto [place, is_new] = places_.try_emplace(id, sessions_.size());
    return is_new ? sessions_.emplace_back() : sessions_[place->second];
  }

  Session used(const TraceEvent& event, LogIndex index, bool open) const {
    return {.last_used = index,
            .last_active = time_,
            .event = event.index,
            .time = event.time,
            .node = event.node,
            .open = open};
  }

  void use(const TraceEvent& event, const Logged& logged, LogIndex index, bool executed) {
    const bool asks = logged.sequence != 0;
    if (!asks && !executed) return;  // the active version does not support the command
    Session& session = session_of(logged.session);
    const bool lasts = session.open && !may_be_over(session);
    const bool is_new =
        logged.sequence > session.sequence && logged.sequence >= session.lowest_unanswered;
    if (asks && lasts) evaluated();
    if (asks && lasts && is_new && !executed) complain(event, logged.session, session);
    Session now = used(event, index, lasts || (asks && executed));
    now.sequence = std::max(session.sequence, logged.sequence);
    now.lowest_unanswered = std::max(session.lowest_unanswered, logged.lowest_unanswered);
    session = now;
  }

  bool may_be_over(const Session& session) const {
    if (time_ - session.last_active >= limits_.session_timeout) return true;
    if (sessions_.size() <= limits_.sessions) return false;
    const auto later = std::count_if(sessions_.begin(), sessions_.end(), [&](const Session& other) {
      return other.last_used > session.last_used;
    });
    return static_cast<uint64_t>(later) >= limits_.sessions;
  }

  void complain(const TraceEvent& event, uint64_t id, const Session& session) {
    const auto silent =
        std::chrono::duration_cast<std::chrono::milliseconds>(time_ - session.last_active);
    violate(event,
            fmt::format("session {} is over, although it was silent for {} ms only, by the time in "
                        "the log",
                        id, silent.count()),
            {Fact{session.event, session.time, session.node,
                  fmt::format("applies entry {}, which uses session {}", session.last_used, id)},
             fact(event, fmt::format("refuses an operation of session {}", id))},
            {.actual = fmt::format("session {} is over after {} ms of silence", id, silent.count()),
             .expected = fmt::format(
                 "it lasts {} ms",
                 std::chrono::duration_cast<std::chrono::milliseconds>(limits_.session_timeout)
                     .count())});
  }

  KvLimits limits_;
  HashMap<Place, Logged> logged_;  // entries sent but not yet applied
  LogIndex applied_ = 0;           // the highest index that any server applied
  LogTime time_{};
  std::vector<Session> sessions_;     // including expired ones
  HashMap<uint64_t, size_t> places_;  // index into sessions_, by id
};

}  // namespace

std::unique_ptr<Checker> make_session_lasts(const KvLimits& limits) {
  return std::make_unique<SessionLasts>(limits);
}

}  // namespace seedbed::raft
