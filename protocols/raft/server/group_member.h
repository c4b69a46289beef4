// GroupMember: Raft as the foundation of another service. A group of servers keeps one log; the
// service runs on whoever leads, and whatever it must find again goes into the log first.
//
//   GroupMember member(env, {.config = config}, service);
//   member.run();                         // Blocks for ever: this is the process
//   ...
//   void Service::lead(Term term) { ... } // all that was committed before has been applied: serve
//   member.propose(record);               // comes back by Service::apply(), on every member
//
// A leader that is deposed ends its process: what its service has in memory (locks, transactions on
// their way) is worth nothing any more, and the next leader begins with the log alone, exactly as
// after a crash. A service whose state is that of the log may live on (GroupService::deposed).
//
// replica.h is the other shell of the same core: of a state machine that all servers execute.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "protocols/raft/core/raft.h"
#include "protocols/raft/server/peer_messages.h"
#include "protocols/raft/server/storage.h"
#include "sim/core/wait.h"
#include "sim/world/env.h"
#include "sim/world/shown_state.h"

namespace seedbed::raft {

// What a group keeps its log for. Nothing here may block.
class GroupService {
 public:
  virtual ~GroupService() = default;

  // The next committed command, on every member, in the order of the log.
  virtual void apply(const Entry& command) = 0;
  // What all that was applied amounts to, as bytes; and back. False: the bytes are none of that.
  virtual std::string snapshot() const = 0;
  virtual bool restore(std::string_view state) = 0;
  // False postpones a snapshot that GroupOptions::snapshot_entries makes due.
  virtual bool wants_snapshot() const { return true; }
  // What snapshot() gave stands on this member's disk.
  virtual void kept(std::string_view state);
  // This member leads from now on, until it is deposed. All that anybody was told is applied.
  virtual void lead(Term term) = 0;
  // It leads no longer. True: it goes on as a member, and may lead again. False, as it is here: its
  // process ends.
  virtual bool deposed(Term term);
  // The leader's snapshot `received` is about to replace this member's on the disk, and restore()
  // follows. A service that is ahead of it in some respect returns the state to store instead.
  virtual std::optional<std::string> merge_snapshot(std::string_view received);
};

inline void GroupService::kept(std::string_view) {}
inline bool GroupService::deposed(Term) { return false; }
inline std::optional<std::string> GroupService::merge_snapshot(std::string_view) {
  return std::nullopt;
}

struct GroupOptions {
  Config config;  // `self` is filled in
  Rules rules;
  uint64_t snapshot_entries = 200;  // a snapshot is taken when so many have been applied
  size_t inbox = 100'000;           // inputs that may wait; what comes on top is dropped
  bool tells_commits = false;       // in probes, for SettledLog (protocols/raft/checks/settled.h)
  bool shows_timer = false;         // under show_details; for a service that calls time_out()
};

class GroupMember {
 public:
  // The service must outlive it.
  GroupMember(Env& env, GroupOptions options, GroupService& service);

  // Blocks for ever.
  void run();

  // Appends a command. False, and nothing will come of it, if this member does not lead, or has too
  // much before it.
  bool propose(std::string_view command);
  // Hands the leadership over (section 3.10), if this member leads and `successor` is another
  // voter.
  void transfer_leadership(NodeId successor);
  // Makes the election or heartbeat timer fire early (Raft::time_out). Does not block.
  void time_out();
  // Who leads, as far as this member knows.
  std::optional<NodeId> leader() const { return raft_ ? raft_->leader() : std::nullopt; }
  // Blocks until it is certain that nobody else led when this was called. Never returns if this
  // member is deposed first.
  void confirm();
  // The same with one query. Returns false if it is not answered within an election timeout. A
  // service that outlives its term must check that it still leads afterwards.
  bool try_confirm();

  // The last entry that this member has applied. Its own disk may not hold that entry yet.
  EntryId last_applied() const;
  // Block until this member has applied `index`, or until its own disk holds the entry `committed`.
  // Both return false after `timeout`.
  bool await_applied(LogIndex index, Duration timeout);
  bool await_durable(EntryId committed, Duration timeout);

 private:
  struct Completed {
    Ticket ticket = 0;
    bool durable = false;
  };
  // Something was asked of the core outside of its own fiber.
  struct Nudge {};
  struct EarlyTimeout {};
  using Input = std::variant<PeerMessage, Completed, Nudge, EarlyTimeout>;

  bool recover();
  template <class What>
  void queue(What&& input) {
    if (!inbox_.emplace(std::forward<What>(input))) env_.reached("raft.group_message_dropped");
  }
  void take_in(Input& input);
  // What the core wants done.
  void carry_out_effects();
  void send(const std::vector<Envelope>& envelopes);
  void apply(const Entry& entry);
  void compact();
  void notice(const Notice& notice);
  void stop_for_disk();

  Env& env_;
  GroupOptions options_;
  GroupService& service_;
  Storage storage_;
  Mailbox<Input> inbox_;
  std::optional<Raft> raft_;  // from recovery on
  Ready ready_;               // the last one, kept for its memory
  bool disk_failed_ = false;
  std::optional<Term> led_;  // in which the service serves
  ReadId last_query_ = 0;
  std::set<ReadId> unconfirmed_;
  Signal confirmed_;
  Signal stepped_;  // notified after each batch of inputs
  ShownTimer timer_;
};

}  // namespace seedbed::raft
