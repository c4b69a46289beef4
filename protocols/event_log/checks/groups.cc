#include "protocols/event_log/checks/groups.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/event_log/words.h"
#include "sim/check/payload.h"
#include "sim/history/history.h"

namespace seedbed::event_log {
namespace {

// The incarnation of each member.
std::map<uint32_t, uint32_t> members_of(const wire::Group& group) {
  std::map<uint32_t, uint32_t> members;
  for (const wire::Session& member : group.members()) members[member.node()] = member.incarnation();
  return members;
}

}  // namespace

EventKinds GroupAudit::interests() const {
  return ledger_->interests()
      .with(EventKind::kInvoke)
      .with(EventKind::kReturn)
      .with(EventKind::kReceive);
}

bool GroupAudit::needs(Topic topic) const {
  if (topic.kind == EventKind::kReceive) return is_about<wire::GroupHeartbeat::Request>(topic);
  return ledger_->needs(topic) || is_about<wire::GroupChanged>(topic);
}

void GroupAudit::on_event(const TraceEvent& event) {
  ledger_->follow(event);
  if (event.kind == EventKind::kInvoke && (event.name == kPoll || event.name == kCommit)) {
    running_[event.id] = entry_from(event).operation.key;
  } else if (event.kind == EventKind::kReceive) {
    if (const auto* heartbeat = received_as<wire::GroupHeartbeat::Request>(event)) {
      groups_[heartbeat->group()].consumers[event.peer].last_heartbeat =
          fact(event, "receives the consumer's last heartbeat");
    }
  } else if (event.kind == EventKind::kReturn) {
    for (const std::string_view check : {kOneConsumer, kCommitsHold, kGroupSkipsNothing}) {
      evaluated(check);
    }
    const auto running = running_.extract(event.id);
    if (running.empty()) return;
    GroupView& group = groups_[running.mapped()];
    const Response response = response_from(event);
    if (!response.ok()) return;
    if (event.name == kPoll) return on_poll(event, group, batch_of(response));
    on_commit(event, group, static_cast<uint32_t>(response.number));
  } else if (event.kind == EventKind::kStart) {
    for (auto& group : groups_) {
      Consumer& consumer = group.second.consumers[event.node];
      consumer.generation = 0;
      consumer.polled.clear();
    }
  } else if (event.kind == EventKind::kEnd) {
    on_end(event);
  } else if (const auto* changed = payload_as<wire::GroupChanged>(event)) {
    on_change(event, *changed);
  }
}

void GroupAudit::on_change(const TraceEvent& event, const wire::GroupChanged& changed) {
  const wire::Group& state = changed.group();
  GroupView& group = groups_[state.name()];
  const auto partitions = static_cast<int>(ledger_->config().partitions);
  if (state.version() <= group.state.version()) return;
  if (state.offsets_size() != partitions || state.owners_size() != partitions) return;
  const Fact decided = fact(event, "decides " + in_words(state));
  const Generation& generation =
      group.generations.try_emplace(state.generation(), Generation{state, decided}).first->second;
  const std::map<uint32_t, uint32_t> members = members_of(state);
  for (int partition = 0; partition < partitions; ++partition) {
    const bool has_owner = state.members().empty() || members.contains(state.owners(partition));
    if (!has_owner || state.owners(partition) != generation.state.owners(partition)) {
      violate(kOneConsumer, event.index,
              fmt::format("p{} does not have one member as its owner in {}", partition,
                          in_words(state)),
              {generation.began, decided},
              {.actual = in_words(state),
               .expected = "one owner throughout a generation",
               .keys = {state.name()}});
    }
    move_to(event, group, static_cast<Partition>(partition), state.offsets(partition), "commits");
  }
  if (changed.has_commit_generation() && changed.commit_generation() != state.generation()) {
    violate(kCommitsHold, event.index,
            fmt::format("group {} accepts a commit of generation {} in generation {}",
                        in_quotes(state.name()), changed.commit_generation(), state.generation()),
            {generation.began, fact(event, "accepts the commit")},
            {.actual = "the commit is accepted",
             .expected = "the commit is fenced",
             .keys = {state.name()}});
  }
  judge_step(group, state, decided);
  group.state = state;
}

void GroupAudit::judge_step(const GroupView& group, const wire::Group& next, const Fact& decided) {
  const auto report = [&](std::string_view check, const std::string& expected) {
    violate(check, decided.event,
            fmt::format("{} follows {}", in_words(next), in_words(group.state)), {decided},
            {.actual = in_words(next), .expected = expected, .keys = {next.name()}});
  };
  for (int partition = 0; partition < group.state.offsets_size(); ++partition) {
    if (next.offsets(partition) < group.state.offsets(partition))
      report(kCommitsHold, "committed offsets never fall");
  }
  const std::map<uint32_t, uint32_t> members = members_of(next);
  if ((members != members_of(group.state)) != (next.generation() > group.state.generation())) {
    report(kOneConsumer, "a new generation if and only if the members change");
  }
  for (const auto& member : members) {
    const auto owned = std::count(next.owners().begin(), next.owners().end(), member.first);
    if ((owned - 1) * std::ssize(members) >= next.owners_size())
      report(kOneConsumer, "the members share the partitions evenly");
  }
}

void GroupAudit::on_reset(const TraceEvent& event, GroupView& group, Partition partition,
                          Offset start) {
  if (partition >= ledger_->config().partitions) return;
  Offset& delivered = group.delivered[partition];
  delivered = std::max(delivered, std::min(start, ledger_->max_log_start(partition)));
  move_to(event, group, partition, start, "is reset to");
  group.consumers[event.node].polled[partition] = start;
}

void GroupAudit::on_poll(const TraceEvent& event, GroupView& group, const Batch& batch) {
  Consumer& consumer = group.consumers[event.node];
  if (std::exchange(consumer.generation, batch.generation) != batch.generation) {
    consumer.polled.clear();
  }
  const Generation& generation = group.generations[batch.generation];
  for (const auto& [partition, start] : batch.resets) on_reset(event, group, partition, start);
  for (const Message& message : batch.messages) {
    const auto partition = static_cast<int>(message.partition);
    const auto received = [&] {
      return fmt::format("offset {} of p{} in generation {}", message.offset, partition,
                         batch.generation);
    };
    if (message.partition >= static_cast<Partition>(generation.state.owners_size()) ||
        generation.state.owners(partition) != number(event.node)) {
      violate(
          kOneConsumer, event.index,
          fmt::format("c{} receives {}, although it does not own the partition", number(event.node),
                      received()),
          {generation.began, fact(event, "receives " + received())},
          {.actual = received(), .expected = in_words(generation.state), .keys = {message.key}});
      return;
    }
    if (message.offset < generation.state.offsets(partition)) {
      violate(kCommitsHold, event.index,
              fmt::format("c{} receives {}, although the group had committed offset {}",
                          number(event.node), received(), generation.state.offsets(partition)),
              {generation.began, fact(event, "receives " + received())},
              {.actual = received(),
               .expected = "only records from the committed offset on",
               .keys = {message.key}});
    }
    move_to(event, group, message.partition, message.offset, "receives");
    Offset& delivered = group.delivered[message.partition];
    delivered = std::max(delivered, message.offset + 1);
    consumer.polled[message.partition] = message.offset + 1;
  }
}

void GroupAudit::on_commit(const TraceEvent& event, GroupView& group, uint32_t generation) {
  const Consumer& consumer = group.consumers[event.node];
  if (generation == 0 && consumer.generation != 0 &&
      consumer.generation == group.state.generation()) {
    violate(kCommitsHold, event.index,
            fmt::format("the commit of c{} is fenced, although its generation {} continues",
                        number(event.node), consumer.generation),
            {fact(event, "is fenced")},
            {.actual = "the commit is fenced",
             .expected = "the commit is accepted",
             .keys = {group.state.name()}});
  }
  if (generation != consumer.generation) return;
  for (const auto& [partition, polled] : consumer.polled) {
    const Offset committed = group.state.offsets(static_cast<int>(partition));
    if (committed >= polled) continue;
    violate(kCommitsHold, event.index,
            fmt::format("the commit of c{} succeeds, but the group's offset in p{} stays at {}",
                        number(event.node), partition, committed),
            {fact(event, "has committed")},
            {.actual = fmt::format("offset {}", committed),
             .expected = fmt::format("offset {} or higher", polled),
             .keys = {group.state.name()}});
  }
}

void GroupAudit::move_to(const TraceEvent& event, GroupView& group, Partition partition,
                         Offset offset, std::string_view action) {
  const CommittedLog& committed = ledger_->committed(partition);
  Offset& delivered = group.delivered[partition];
  for (const Record& record : committed.log().from(delivered)) {
    if (record.offset >= offset) break;
    const bool may_be_compacted = ledger_->config().compact_every > 0 || !record.is_state();
    if (may_be_compacted && committed.is_obsolete(record)) continue;
    const Loss* loss = ledger_->loss_that_hides(partition, record);
    if (loss != nullptr && ledger_->config().visible_losses_only) continue;
    CheckResult& finding = violate(
        kGroupSkipsNothing, event.index,
        fmt::format("group {} {} offset {} of p{}, although no poll has returned {}",
                    in_quotes(group.state.name()), action, offset, partition, in_words(record)),
        {fact(event, fmt::format("{} offset {} of p{}", action, offset, partition))},
        {.actual = fmt::format("the group is at offset {}", offset),
         .expected = fmt::format("offset {} at most", record.offset),
         .keys = {record.key, group.state.name()}});
    if (loss == nullptr) break;
    excuse(finding, loss->weakness);
  }
  delivered = std::max(delivered, offset);
}

// A member that has stopped polling would keep its partitions from all others.
void GroupAudit::on_end(const TraceEvent& event) {
  const Duration timeout = ledger_->config().group_timeout;
  if (!ledger_->has_settled(event.time - timeout)) return;
  for (auto& [name, group] : groups_) {
    for (const wire::Session& member : group.state.members()) {
      const Fact& last_heartbeat = group.consumers[NodeId{member.node()}].last_heartbeat;
      if (event.time - last_heartbeat.time <= timeout + ledger_->idle_time()) continue;
      violate(kOneConsumer, event.index,
              fmt::format("c{} stays in group {} long after its last heartbeat", member.node(),
                          in_quotes(name)),
              {last_heartbeat},
              {.actual = in_words(group.state), .expected = "its session expires"})
          .status = CheckStatus::kLiveness;
    }
  }
}

}  // namespace seedbed::event_log
