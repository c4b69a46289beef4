#include "protocols/event_log/checks/ledger.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/event_log/core/cluster.h"
#include "protocols/event_log/words.h"
#include "sim/check/payload.h"
#include "sim/core/codec.h"

namespace seedbed::event_log {

Ledger::Ledger(const Config& config) : config_(config), partitions_(config.partitions) {
  for (const NodeId server : config.servers) {
    disks_.try_emplace(server, std::string(Logs::kDirectory));
    buffered_.try_emplace(server);
  }
  const wire::Topology topology = initial_topology(config);
  for (const wire::PartitionState& state : topology.partitions()) {
    partitions_[state.partition()].state = state;
  }
}

EventKinds Ledger::interests() const {
  return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe, EventKind::kSend,
                    EventKind::kHeal, EventKind::kOutside, EventKind::kCut, EventKind::kEnd);
}

bool Ledger::needs(Topic topic) const {
  return is_about<wire::PartitionState, wire::Leading, wire::Produce::Response,
                  wire::Fetch::Request, wire::Fetch::Response, wire::Buffered, wire::LogsLoaded,
                  wire::BrokerHeartbeat::Response>(topic) ||
         (config_.confirms_before_sync() && is_about<wire::ReplicaFetch::Request>(topic)) ||
         ((config_.max_in_flight > 1 || config_.may_lose()) &&
          is_about<wire::Produce::Request>(topic));
}

void Ledger::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable || event.kind == EventKind::kStart) {
    on_disk(event);
  } else if (event.kind == EventKind::kHeal) {
    healed_at_ = event.time;
    for (PartitionView& view : partitions_) {
      view.has_recovered = std::cmp_equal(view.state.isr_size(), config_.replicas);
    }
  } else if (event.kind == EventKind::kOutside || event.kind == EventKind::kCut) {
    has_permanent_faults_ = true;
  } else if (event.kind == EventKind::kEnd) {
    on_end(event);
  } else if (const auto* state = payload_as<wire::PartitionState>(event)) {
    if (state->partition() < config_.partitions) on_decision(event, *state);
  } else if (const auto* leading = payload_as<wire::Leading>(event)) {
    if (leading->partition() < config_.partitions) on_leading(event, *leading);
  } else if (const auto* ack = payload_as<wire::Produce::Response>(event)) {
    if (ack->served() && ack->partition() < config_.partitions) on_ack(event, *ack);
  } else if (const auto* read = payload_as<wire::Fetch::Response>(event)) {
    if (read->served() && read->partition() < config_.partitions) on_read(event, *read);
  } else if (const auto* request = payload_as<wire::Fetch::Request>(event)) {
    if (request->partition() < config_.partitions) on_fetch(event, *request);
  } else if (const auto* produce = payload_as<wire::Produce::Request>(event)) {
    const Stamp stamp = Codec::decode<Record>(produce->record()).value_or(Record()).stamp;
    highest_sent_[event.node] = std::max(highest_sent_[event.node], stamp.sequence);
    first_sent_.try_emplace(stamp, event.index);
  } else if (const auto* heartbeat = payload_as<wire::BrokerHeartbeat::Response>(event)) {
    on_topology(event, heartbeat->topology());
  } else if (const auto* buffered = payload_as<wire::Buffered>(event)) {
    on_buffered(event, *buffered);
  } else if (payload_as<wire::LogsLoaded>(event) != nullptr) {
    on_loaded(event);
  } else if (const auto* fetch = payload_as<wire::ReplicaFetch::Request>(event)) {
    if (fetch->partition() >= config_.partitions) return;
    if (end_restarts(event.node, fetch->partition(), /*was_last=*/false))
      verify_isr(event, fetch->partition());
  }
}

// --- Stored logs ---

const Logs& Ledger::stored(NodeId node) const {
  return config_.confirms_before_sync() ? buffered_.at(node) : disks_.at(node).state();
}

void Ledger::on_buffered(const TraceEvent& event, const wire::Buffered& buffered) {
  last_change_ = event.time;
  buffered_[event.node].take(static_cast<uint8_t>(buffered.type()), buffered.change());
  const Partition partition = ByteReader(buffered.change()).u32();
  if (buffered.type() != Logs::kAppend && partition < config_.partitions)
    on_shortened(event, partition);
}

void Ledger::on_shortened(const TraceEvent& event, Partition partition) {
  judge_log_start(event, partition);
  partitions_[partition].verified.erase(event.node);
  verify_isr(event, partition);
}

void Ledger::on_disk(const TraceEvent& event) {
  const auto found = disks_.find(event.node);
  if (found == disks_.end()) return;
  std::set<Partition> shortened;
  const auto compared = [&](bool same, storage::Lsn lsn) {
    if (same) return;
    violate(kCheckpointOk, event.index,
            fmt::format("the checkpoint of n{} at {} differs from the records that it replaces",
                        number(event.node), lsn),
            {fact(event, "makes the checkpoint durable")},
            {.actual = found->second.flaw(), .expected = "the logs that those records produce"});
  };
  found->second.follow(event, compared, [&](const storage::RecordView& record) {
    if (record.type != Logs::kAppend) shortened.insert(ByteReader(record.payload).u32());
  });
  evaluated(kCheckpointOk);
  for (Partition partition = 0; partition < config_.partitions; ++partition) {
    if (event.kind == EventKind::kStart || shortened.contains(partition))
      on_shortened(event, partition);
  }
}

void Ledger::verify_isr(const TraceEvent& event, Partition partition) {
  const PartitionView& view = partitions_[partition];
  if (view.awaits_unclean_leader) return;
  for (const std::string_view check :
       {kReplicasAgree, kInSyncComplete, kCompactionSafe, kFailsOver}) {
    evaluated(check);
  }
  for (const uint32_t replica : view.state.isr()) verify(event, partition, NodeId{replica});
}

void Ledger::verify(const TraceEvent& event, Partition partition, NodeId replica) {
  PartitionView& view = partitions_[partition];
  // The controller cannot remove a restarted replica before that has registered.
  for (const Restart& restart : view.restarts) {
    if (restart.is_pending && restart.loaded.node == replica) return;
  }
  const Log& own = stored(replica, partition);
  const Offset start = stored(replica).start_of(partition);
  const std::vector<Record>& committed = view.committed.log().records;
  for (size_t& next = view.verified[replica]; next < committed.size(); ++next) {
    const Record& due = committed[next];
    const Record* found = own.find(due.offset);
    const bool is_gap = found == nullptr && due.offset < own.end();
    const bool may_go =
        is_gap && ((due.kind == Record::Kind::kEvent && due.offset < start) ||
                   view.committed.is_obsolete(due) || lost_replacement(partition, due) != nullptr);
    if (may_go || (found != nullptr && *found == due)) continue;
    std::string_view check = kInSyncComplete;
    std::string has = fmt::format("a log that ends at offset {}", own.end());
    if (found != nullptr) {
      check = kReplicasAgree;
      has = in_words(*found);
    } else if (is_gap) {
      check = kCompactionSafe;
      has = fmt::format("a gap at offset {}", due.offset);
    }
    Fact commit = view.committed.committed(next);
    commit.text = fmt::format("commits {} in p{}", in_words(due), partition);
    std::vector<Fact> facts{view.decided, commit, {event.index, event.time, replica, "has " + has}};
    for (const Restart& restart : view.restarts) {
      if (restart.loaded.node == replica && covers(restart.before, due))
        facts.push_back(restart.loaded);
    }
    violate(check, event.index,
            fmt::format("n{} is in the ISR of p{}, but its {} has {} instead of the committed {}",
                        number(replica), partition,
                        config_.confirms_before_sync() ? "memory" : "disk", has, in_words(due)),
            std::move(facts), {.actual = has, .expected = in_words(due), .keys = {due.key}});
    next = committed.size();
    return;
  }
}

// --- Elections and commits ---

void Ledger::on_decision(const TraceEvent& event, const wire::PartitionState& state) {
  PartitionView& view = partitions_[state.partition()];
  if (state.partition_epoch() <= view.state.partition_epoch()) return;
  const Fact decided = fact(event, "decides " + in_words(state));
  const bool is_election = state.leader_epoch() > view.state.leader_epoch();
  if (is_election && !lists(view.state.isr(), state.leader())) {
    if (!config_.unclean_election || view.state.isr_size() > 1) {
      violate(kInSyncComplete, event.index,
              fmt::format("n{} is elected leader of p{}, although it is not in the ISR",
                          state.leader(), state.partition()),
              {view.decided, decided},
              {.actual = in_words(state), .expected = "a leader from " + in_words(view.state)});
    }
    view.unclean_epoch = state.leader_epoch();
    view.unclean_election = decided;
    view.unclean_election.text += ", which is an unclean election";
    view.awaits_unclean_leader = true;
  }
  view.state = state;
  view.decided = decided;
  last_change_ = event.time;
  view.has_recovered |= healed_at_ && std::cmp_equal(state.isr_size(), config_.replicas);
  verify_isr(event, state.partition());
}

void Ledger::on_topology(const TraceEvent& event, const wire::Topology& topology) {
  std::set<uint32_t> fenced;
  for (const wire::Session& broker : topology.brokers()) {
    if (broker.fenced()) fenced.insert(broker.node());
  }
  for (const wire::PartitionState& state : topology.partitions()) {
    for (const NodeId replica : config_.replicas_of(state.partition())) {
      const bool is_fenced = fenced.contains(number(replica));
      const bool is_member = lists(state.isr(), number(replica));
      const bool must_leave =
          is_fenced && is_member && (state.leader() != 0 || state.isr_size() > 1);
      const bool must_lead =
          !is_fenced && state.leader() == 0 && (is_member || config_.unclean_election);
      if (!must_leave && !must_lead) continue;
      violate(kFailsOver, event.index,
              fmt::format("the controller has {}, although n{} is {}", in_words(state),
                          number(replica), is_fenced ? "fenced" : "alive"),
              {fact(event, "publishes " + in_words(state))},
              {.actual = in_words(state),
               .expected = is_fenced
                               ? "a fenced broker stays only as the last member, and does not lead"
                               : "an election"});
    }
  }
}

void Ledger::on_leading(const TraceEvent& event, const wire::Leading& leading) {
  const Partition partition = leading.partition();
  PartitionView& view = partitions_[partition];
  if (leading.begins()) begin_epoch(event, leading);
  last_change_ = event.time;
  view.watermarks[event.node] = leading.high_watermark();
  view.highest_watermark = std::max(view.highest_watermark, leading.high_watermark());
  const Log& own = stored(event.node, partition);
  if (own.end() < leading.high_watermark()) {
    violate(kInSyncComplete, event.index,
            fmt::format("n{} moves the high watermark of p{} beyond the end of its own disk",
                        number(event.node), partition),
            {fact(event, fmt::format("has the high watermark {}", leading.high_watermark()))},
            {.actual = fmt::format("high watermark {}", leading.high_watermark()),
             .expected = fmt::format("at most {}", own.end())});
  }
  // After an unclean election the earlier leader can go on committing with its own ISR. After
  // a restart it can still count the fetches of the replica's previous incarnation.
  const bool is_stale = leading.leader_epoch() < std::max(view.unclean_epoch, view.restart_epoch);
  for (const Record& record : own.from(is_stale ? 0 : view.committed.log().end())) {
    if (record.offset >= leading.high_watermark()) break;
    if (!is_stale) {
      commit(event, partition, record);
    } else if (!view.committed.has(record.offset, record.epoch)) {
      lose(event, partition, record, leading.leader_epoch() < view.unclean_epoch);
    }
  }
  verify_isr(event, partition);
}

void Ledger::begin_epoch(const TraceEvent& event, const wire::Leading& leading) {
  const Partition partition = leading.partition();
  PartitionView& view = partitions_[partition];
  const Fact begins =
      fact(event, fmt::format("begins to lead p{} in epoch {}", partition, leading.leader_epoch()));
  evaluated(kOneLeaderPerEpoch);
  if (const auto [first, is_new] = view.leaders.try_emplace(leading.leader_epoch(), begins);
      !is_new) {
    violate(kOneLeaderPerEpoch, event.index,
            fmt::format("n{} begins to lead p{} in epoch {}, which n{} had begun before",
                        number(event.node), partition, leading.leader_epoch(),
                        number(first->second.node)),
            {first->second, begins},
            {.actual = fmt::format("epoch {} again", leading.leader_epoch()),
             .expected = "a new epoch for each election and restart"});
  }
  adopt_log(event, leading);
}

void Ledger::commit(const TraceEvent& event, Partition partition, const Record& record) {
  CommittedLog& committed = partitions_[partition].committed;
  evaluated(kProducedOnce);
  const Record* last = committed.last_of(record.stamp.producer);
  if (last != nullptr && record.stamp <= last->stamp) {
    const size_t index = static_cast<size_t>(last - committed.log().records.data());
    Fact before = committed.committed(index);
    before.text = "commits " + in_words(*last);
    const bool lacks_last = stored(event.node, partition).find(last->offset) == nullptr;
    const std::string_view weakness =
        lacks_last ? explain_repetition(event, partition, record) : "";
    if (is_left_to_clients(weakness)) return committed.add(record, fact(event, ""));
    CheckResult& finding =
        violate(kProducedOnce, event.index,
                fmt::format("p{} has {} after {}", partition, in_words(record), in_words(*last)),
                {before, fact(event, "commits " + in_words(record))},
                {.actual = fmt::format("sequence number {} after {}", record.stamp.sequence,
                                       last->stamp.sequence),
                 .expected = "each record of a producer once, in the order of its sequence numbers",
                 .keys = {record.key}});
    if (!weakness.empty()) excuse(finding, weakness);
  } else if (config_.max_in_flight > 1 && record.stamp.sequence % kMaxSendAll != 0 &&
             record.offset >= stored(event.node).start_of(partition) &&
             (last == nullptr || last->stamp.sequence + 1 != record.stamp.sequence)) {
    violate(kProducedOnce, event.index,
            fmt::format("p{} has {} without the previous record of its send_all", partition,
                        in_words(record)),
            {fact(event, "commits " + in_words(record))},
            {.actual = fmt::format("sequence number {}", record.stamp.sequence),
             .expected = fmt::format("sequence number {} first", record.stamp.sequence - 1),
             .keys = {record.key}});
  }
  committed.add(record, fact(event, ""));
}

// --- Producers and consumers ---

// A refusal costs no safety, but the producer never learns that its record was appended.
void Ledger::on_refusal(const TraceEvent& event, const wire::Produce::Response& refusal) {
  if (refusal.sequence() == 0) return;
  const Record* last = partitions_[refusal.partition()].committed.last_of(event.peer);
  if (last == nullptr || last->stamp.sequence < refusal.sequence()) return;
  // Once the producer has sent a record beyond the window, the refused one is a late copy.
  if (highest_sent_[event.peer] >= refusal.sequence() + config_.max_in_flight) return;
  const Record* own = stored(event.node, refusal.partition()).find(last->offset);
  if (own == nullptr || *own != *last) return;
  violate(kProducedOnce, event.index,
          fmt::format("n{} refuses record #{} of c{}, although it has {}", number(event.node),
                      refusal.sequence(), number(event.peer), in_words(*last)),
          {fact(event, "refuses the record")},
          {.actual = "a refusal",
           .expected = "the offset of the record, which may still be in flight",
           .keys = {last->key}});
}

void Ledger::on_ack(const TraceEvent& event, const wire::Produce::Response& ack) {
  if (ack.out_of_order() || ack.gap()) return on_refusal(event, ack);
  const PartitionView& view = partitions_[ack.partition()];
  evaluated(kAckedRecordsStay);
  if (view.lost.contains({ack.offset(), ack.leader_epoch()})) return;
  const auto acknowledges = [&] {
    return fact(event, fmt::format("acknowledges offset {} of p{}", ack.offset(), ack.partition()));
  };
  const bool is_committed = view.committed.has(ack.offset(), ack.leader_epoch());
  const bool needs_all = config_.acks_all || ack.barrier();
  const Record* own = stored(event.node, ack.partition()).find(ack.offset());
  if (!needs_all && own != nullptr && own->epoch == ack.leader_epoch()) {
    return leader_acks_.push_back({ack.partition(), *own, acknowledges()});
  }
  // A log that was truncated after a loss no longer shows the copy.
  if (is_committed &&
      (!needs_all || ack.leader_epoch() < std::max(view.unclean_epoch, view.restart_epoch)))
    return;
  const Record acked{.offset = ack.offset(), .epoch = ack.leader_epoch()};
  const std::vector<NodeId> replicas = config_.replicas_of(ack.partition());
  const auto copies = std::count_if(replicas.begin(), replicas.end(), [&](NodeId replica) {
    return covers(stored(replica, ack.partition()), acked) ||
           lost_in_restart(replica, ack.partition(), acked);
  });
  if (is_committed && std::cmp_greater_equal(copies, config_.min_insync)) return;
  const std::string state =
      fmt::format("{} and on {} of the disks", is_committed ? "committed" : "uncommitted", copies);
  violate(kAckedRecordsStay, event.index,
          fmt::format("n{} acknowledges offset {} of p{} while the record is {}",
                      number(event.node), ack.offset(), ack.partition(), state),
          {view.decided, acknowledges()},
          {.actual = state,
           .expected = needs_all ? fmt::format("committed and on {}", config_.min_insync)
                                 : "on the leader's disk",
           .keys = own == nullptr ? std::vector<std::string>() : std::vector{own->key}});
}

void Ledger::on_fetch(const TraceEvent& event, const wire::Fetch::Request& request) {
  PartitionView& view = partitions_[request.partition()];
  view.fetched[event.node] = std::max(view.fetched[event.node], request.offset());
  if (request.last_epoch() == 0) return;
  Offset& replayed = view.replayed[event.node][request.last_epoch()];
  replayed = std::max(replayed, request.offset() - 1);
}

void Ledger::judge_empty_read(const TraceEvent& event, const wire::Fetch::Response& response) {
  PartitionView& view = partitions_[response.partition()];
  const auto is_missing = [&](const auto& position) {
    return !covers(stored(event.node, response.partition()),
                   {.offset = position.second, .epoch = position.first});
  };
  if (response.diverged() && !view.lost.empty() &&
      std::ranges::any_of(view.replayed[event.peer], is_missing))
    return;
  const Offset first =
      std::max(view.fetched[event.peer], stored(event.node).start_of(response.partition()));
  const std::span<const Record> rest = stored(event.node, response.partition()).from(first);
  if (rest.empty() || rest.front().offset >= view.watermarks[event.node]) return;
  violate(kReadsCommitted, event.index,
          fmt::format("n{} gives c{} no record of p{}, although it has the committed {}",
                      number(event.node), number(event.peer), response.partition(),
                      in_words(rest.front())),
          {fact(event, "answers the fetch")},
          {.actual = response.diverged() ? "the reader has diverged" : "no records",
           .expected = in_words(rest.front()),
           .keys = {rest.front().key}});
}

void Ledger::on_read(const TraceEvent& event, const wire::Fetch::Response& response) {
  const PartitionView& view = partitions_[response.partition()];
  evaluated(kReadsCommitted);
  if (response.records().empty()) return judge_empty_read(event, response);
  if (std::cmp_greater(response.records_size(), config_.batch_records)) {
    violate(kReadsCommitted, event.index,
            fmt::format("n{} exceeds batch_records in one fetch", number(event.node)),
            {fact(event, "answers the fetch")},
            {.actual = fmt::format("{} records", response.records_size()),
             .expected = fmt::format("at most {}", config_.batch_records)});
  }
  for (const std::string& bytes : response.records()) {
    const Record record = Codec::decode<Record>(bytes).value_or(Record());
    const Record* due = view.committed.log().find(record.offset);
    if (due != nullptr && *due == record) continue;
    if (view.lost.contains({record.offset, record.epoch})) continue;
    violate(kReadsCommitted, event.index,
            fmt::format("n{} gives a consumer {} of p{}, which is not committed",
                        number(event.node), in_words(record), response.partition()),
            {fact(event, "returns " + in_words(record))},
            {.actual = in_words(record),
             .expected = fmt::format("only the committed records, which end at offset {}",
                                     view.committed.log().end()),
             .keys = {record.key}});
    return;
  }
}

// --- The end of the run ---

bool Ledger::has_settled(Time now) const {
  return healed_at_ && !has_permanent_faults_ &&
         now >= *healed_at_ + idle_time() + config_.session_timeout + config_.replica_lag;
}

// A replica advances towards the ISR by the records that it copies.
WorkLeft Ledger::work_left() const {
  WorkLeft left{.unit = "partitions with an incomplete ISR"};
  if (has_permanent_faults_) return left;
  for (const PartitionView& view : partitions_) {
    if (view.has_recovered) continue;
    ++left.amount;
    for (const NodeId server : config_.servers)
      left.steps_done +=
          std::min(stored(server, view.state.partition()).end(), view.highest_watermark);
  }
  return left;
}

void Ledger::on_end(const TraceEvent& event) {
  judge_maintenance(event);
  for (const PartitionView& view : partitions_) {
    evaluated(kReplicasRejoin);
    if (view.has_recovered || !has_settled(event.time)) continue;
    violate(kReplicasRejoin, event.index,
            fmt::format("the ISR of p{} never became complete after the faults",
                        view.state.partition()),
            {view.decided},
            {.actual = in_words(view.state),
             .expected = fmt::format("all {} replicas in the ISR", config_.replicas)})
        .status = CheckStatus::kLiveness;
  }
}

}  // namespace seedbed::event_log
