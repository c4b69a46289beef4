#include "protocols/raft/server/group_member.h"

#include <algorithm>
#include <utility>

#include "protocols/raft/server/convert.h"

namespace seedbed::raft {
namespace {

constexpr Site kGroupEntropy("raft.group.entropy", ChoiceClass::kAmbient);

template <class Condition>
bool wait_until(Env& env, Signal& changed, Duration timeout, Condition holds) {
  const NodeTime deadline = env.now() + timeout;
  while (!holds()) {
    const Duration left = deadline - env.now();
    if (left <= Duration::zero() || !changed.wait_for(left)) return holds();
  }
  return true;
}

}  // namespace

GroupMember::GroupMember(Env& env, GroupOptions options, GroupService& service)
    : env_(env),
      options_(std::move(options)),
      service_(service),
      storage_(env.disk(), {.rules = options_.rules}),
      inbox_(env.scheduler(), options_.inbox),
      confirmed_(env.scheduler()),
      stepped_(env.scheduler()),
      timer_(env) {
  options_.config.self = env.self();
}

void GroupMember::run() {
  if (!recover()) return;
  listen_to_peers(env_, [this](PeerMessage&& received) { queue(std::move(received)); });
  carry_out_effects();
  for (;;) {
    std::optional<Input> input = inbox_.receive(raft_->next_deadline() - env_.now());
    raft_->tick(env_.now());
    for (; input; input = inbox_.poll()) take_in(*input);
    if (disk_failed_) stop_for_disk();
    if (led_ && (!raft_->leads() || raft_->term() != *led_)) {
      env_.reached("raft.group_deposed");
      if (!service_.deposed(*std::exchange(led_, std::nullopt))) {
        env_.fail_stop("it leads no longer");
      }
    }
    carry_out_effects();
  }
}

bool GroupMember::recover() {
  Result<Persisted> persisted = storage_.recover(number(env_.incarnation()));
  if (!persisted && persisted.error() == Error::kCorrupt) {
    env_.reached("raft.group_refused_to_start");
    return false;
  }
  if (!persisted) stop_for_disk();
  // An answer to a query of an earlier incarnation must not be taken for one to a later query.
  last_query_ = uint64_t{number(env_.incarnation())} << 32;
  const uint64_t entropy = env_.random(kGroupEntropy, uint64_t{1} << 63);
  raft_.emplace(options_.config, options_.rules, entropy, env_.now(), *std::move(persisted));
  return true;
}

bool GroupMember::propose(std::string_view command) {
  if (!raft_ || !raft_->propose(env_.now(), command)) return false;
  queue(Nudge());
  return true;
}

void GroupMember::transfer_leadership(NodeId successor) {
  if (raft_ && raft_->transfer_leadership(env_.now(), successor)) queue(Nudge());
}

void GroupMember::time_out() {
  if (raft_) queue(EarlyTimeout());
}

void GroupMember::confirm() {
  while (!try_confirm()) continue;
}

bool GroupMember::try_confirm() {
  const ReadId query = ++last_query_;
  unconfirmed_.insert(query);
  if (raft_->query(env_.now(), query)) queue(Nudge());
  while (unconfirmed_.contains(query)) {
    if (!confirmed_.wait_for(options_.config.election_timeout)) break;
  }
  return unconfirmed_.erase(query) == 0;
}

EntryId GroupMember::last_applied() const {
  return raft_ ? raft_->log().id_at(raft_->last_applied()) : EntryId();
}

bool GroupMember::await_applied(LogIndex index, Duration timeout) {
  return wait_until(env_, stepped_, timeout, [&] { return last_applied().index >= index; });
}

// Entries through the log's base are committed, so they cannot differ from `committed`.
bool GroupMember::await_durable(EntryId committed, Duration timeout) {
  return wait_until(env_, stepped_, timeout, [&] {
    if (!raft_ || raft_->durable_index() < committed.index) return false;
    return committed.index <= raft_->log().base().index || raft_->log().contains(committed);
  });
}

void GroupMember::take_in(Input& input) {
  if (const auto* received = std::get_if<PeerMessage>(&input)) {
    raft_->step(env_.now(), received->from, received->message());
  } else if (const auto* completed = std::get_if<Completed>(&input)) {
    if (completed->durable) raft_->persisted(env_.now(), completed->ticket);
  } else if (std::holds_alternative<EarlyTimeout>(input)) {
    raft_->time_out(env_.now());
  }
}

void GroupMember::carry_out_effects() {
  Ready& ready = ready_;
  raft_->take_ready(ready);
  if (timer_.is_enabled() && options_.shows_timer) {
    timer_.show(
        RunningTimer{.name = raft_->leads() ? "heartbeat" : "election", .due = raft_->timer_due()});
  }
  if (ready.write) {
    if (std::optional<Snapshot>& snapshot = ready.write->snapshot) {
      const auto merged = service_.merge_snapshot(std::string_view(snapshot->state));
      if (merged) snapshot->state = *merged;
    }
    const Ticket ticket = ready.write->ticket;
    storage_.append(*std::move(ready.write), [this, ticket](bool durable) {
      if (!durable) disk_failed_ = true;
      INVARIANT(inbox_.emplace(Completed{.ticket = ticket, .durable = durable}),
                "the inbox has no room for a completion of the disk");
    });
  }
  env_.holds("log", raft_->log().command_bytes() + raft_->log().entries() * sizeof(Entry));
  for (const Notice& news : ready.notices) notice(news);
  send(ready.messages);
  if (ready.restore) {
    INVARIANT(service_.restore(ready.restore->state), "a snapshot through {} that is none",
              ready.restore->last.index);
    env_.reached("raft.group_restored");
  }
  for (const Entry& entry : ready.committed) apply(entry);
  compact();
  for (const ReadGrant& read : ready.reads) unconfirmed_.erase(read.id);
  if (!ready.reads.empty()) confirmed_.notify_all();
  stepped_.notify_all();
}

void GroupMember::send(const std::vector<Envelope>& envelopes) {
  PeerSealer sealer;
  for (const Envelope& envelope : envelopes) {
    env_.send_sealed(envelope.to, sealer.seal(envelope.message));
  }
}

// The no-op of a leader is committed behind all that was committed before it (§6.4).
void GroupMember::apply(const Entry& entry) {
  if (entry.kind == EntryKind::kCommand) return service_.apply(entry);
  const bool own = entry.kind == EntryKind::kNoOp && entry.term == raft_->term();
  if (!own || !raft_->leads() || led_) return;
  led_ = entry.term;
  service_.lead(entry.term);
}

void GroupMember::compact() {
  const LogIndex uncovered = raft_->last_applied() - raft_->snapshot().last.index;
  if (options_.snapshot_entries == 0 || uncovered < options_.snapshot_entries) return;
  if (storage_.saving() || !raft_->may_compact() || !service_.wants_snapshot()) return;
  const Snapshot& snapshot = raft_->compact(service_.snapshot());
  storage_.save(snapshot, raft_->log().base(), [this, last = snapshot.last](bool kept) {
    if (storage_.failed()) env_.spawn("stop", [this] { stop_for_disk(); });
    if (!kept) return;
    env_.reached("raft.group_snapshot_taken");
    if (raft_->snapshot().last == last) service_.kept(std::string_view(raft_->snapshot().state));
  });
}

void GroupMember::notice(const Notice& notice) {
  const auto* advance = std::get_if<CommitAdvance>(&notice);
  if (advance != nullptr && options_.tells_commits) {
    wire::CommitAdvanced said;
    to_wire(advance->through, said.mutable_through());
    said.set_term(number(advance->term));
    said.set_leads(raft_->leads());
    said.set_last(raft_->log().last_index());
    env_.probe(said);
  }
  const auto* change = std::get_if<RoleChange>(&notice);
  if (change == nullptr) return;
  wire::RoleChanged said;
  said.set_role(static_cast<uint32_t>(change->role));
  said.set_term(number(change->term));
  if (change->leader) said.set_leader(seedbed::number(*change->leader));
  env_.probe(said);
}

void GroupMember::stop_for_disk() { env_.fail_stop("the disk failed"); }

}  // namespace seedbed::raft
