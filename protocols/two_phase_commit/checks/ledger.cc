#include "protocols/two_phase_commit/checks/ledger.h"

#include <fmt/format.h>

#include <optional>

#include "sim/check/first_difference.h"
#include "sim/check/stored_text.h"
#include "sim/core/check.h"

namespace seedbed::two_phase_commit {

std::string to_string(const TxnId& id) {
  return fmt::format("n{}.{}.{}", number(id.coordinator), id.incarnation, id.n);
}

Ledger::Server::Server(const Roles& roles, NodeId name) : journal(roles.members(name)) {}

Ledger::Ledger(const Roles& roles) : roles_(roles) {
  for (const NodeId name : roles.coordinators) servers_.try_emplace(name, roles, name);
  for (const NodeId name : roles.participants) servers_.try_emplace(name, roles, name);
}

void Ledger::take_in(const TraceEvent& event) {
  seen_ = event.index;
  const NodeId name = name_of(event.node);
  const auto place = servers_.find(name);
  if (place == servers_.end()) return;
  Server& server = place->second;
  server.journal.follow(
      event,
      [&](std::string_view checkpoint, Place behind) {
        begin_anew(name, server, checkpoint);
        if (behind > 0) compare(name, server, behind);
      },
      [&](const storage::RecordView& record) { take(event, name, server, record); });
}

void Ledger::begin_anew(NodeId name, Server& server, std::string_view checkpoint) {
  server.participant = ParticipantImage();
  server.coordinator = CoordinatorImage();
  if (checkpoint.empty()) return;
  if (roles_.coordinates(name)) {
    if (auto image = decode_coordinator_image(checkpoint)) server.coordinator = *std::move(image);
  } else if (auto image = decode_participant_image(checkpoint)) {
    server.participant = *std::move(image);
  }
}

bool Ledger::Images::take(uint8_t type, std::string_view bytes) {
  if (const auto of_participant = decode_participant_record(type, bytes)) {
    participant.take(*of_participant);
    participant.outcomes.clear();  // they are not compared, and nothing else depends on them
    return true;
  }
  const auto of_coordinator = decode_coordinator_record(type, bytes);
  if (of_coordinator) coordinator.take(*of_coordinator);
  return of_coordinator.has_value();
}

// Work before a vote is in no record, and outcomes may be forgotten, so neither is compared.
void Ledger::compare(NodeId name, Server& server, Place place) {
  const Images& due = server.replay.behind(place);
  std::optional<ParticipantImage> undone;
  if (!server.participant.working.empty()) undone.emplace(server.participant).undo_losers();
  const ParticipantImage& participant = undone ? *undone : server.participant;
  const bool as_due = participant.data == due.participant.data &&
                      participant.in_doubt == due.participant.in_doubt &&
                      server.coordinator.incarnation == due.coordinator.incarnation &&
                      server.coordinator.committed == due.coordinator.committed;
  note_checkpoint(as_due ? Contrast() : difference(participant, due.participant), name, place);
}

Contrast Ledger::difference(const ParticipantImage& held, const ParticipantImage& due) {
  if (const std::string* key = first_difference(held.data, due.data)) {
    const auto value = [&](const auto& data) {
      const auto place = data.find(*key);
      return place == data.end() ? std::string("nothing") : stored_text(place->second);
    };
    return {.actual = fmt::format("{}={} in the checkpoint", *key, value(held.data)),
            .expected = fmt::format("{}={}, by the transactions that are committed", *key,
                                    value(due.data))};
  }
  if (const TxnId* id = first_difference(held.in_doubt, due.in_doubt)) {
    const auto doubt = [&](const auto& image) {
      return fmt::format("{} {}", to_string(*id),
                         image.in_doubt.contains(*id) ? "is in doubt" : "is not in doubt");
    };
    return {.actual = "by the checkpoint " + doubt(held),
            .expected = "by the records " + doubt(due)};
  }
  return {.actual = "decisions that are not those of the records",
          .expected = "every decision that is not yet acknowledged"};
}

void Ledger::take(const TraceEvent& event, NodeId name, Server& server,
                  const storage::RecordView& record) {
  server.replay.add(record);
  if (roles_.coordinates(name)) {
    const auto decoded = decode_coordinator_record(record.type, record.payload);
    if (decoded) take(event, name, server, *decoded);
  } else {
    const auto decoded = decode_participant_record(record.type, record.payload);
    if (decoded) take(event, name, server, *decoded);
  }
}

void Ledger::take(const TraceEvent& event, NodeId name, Server& server,
                  const ParticipantRecord& record) {
  if (const auto* decided = std::get_if<Decided>(&record); decided && decided->by_operator) {
    note_operator_decision(event, name, *decided);
  }
  server.participant.take(record);
  if (const auto* prepared = std::get_if<Prepared>(&record)) {
    if (writers_.get(prepared->age.id) == 0) note_writers(prepared->age.id, prepared->writers);
    note(event, {.kind = Deed::Kind::kPrepared, .node = name, .id = prepared->age.id});
    return;
  }
  const auto& decided = std::get<Decided>(record);
  note(event, {.kind = decided.committed ? Deed::Kind::kCommitted : Deed::Kind::kAborted,
               .node = name,
               .id = decided.id,
               .by_operator = decided.by_operator});
}

void Ledger::take(const TraceEvent& event, NodeId name, Server& server,
                  const CoordinatorRecord& record) {
  server.coordinator.take(record);
  if (const auto* decision = std::get_if<Decision>(&record)) {
    note_writers(decision->id, decision->writers);
    note(event, {.kind = Deed::Kind::kDecision, .node = name, .id = decision->id});
  } else if (const auto* end = std::get_if<End>(&record)) {
    note(event, {.kind = Deed::Kind::kEnd, .node = name, .id = end->id});
  }
}

void Ledger::note_operator_decision(const TraceEvent& event, NodeId name, const Decided& decided) {
  const Deed::Kind kind = decided.committed ? Deed::Kind::kCommitted : Deed::Kind::kAborted;
  const auto& in_doubt = participant(name).in_doubt;
  const auto prepared = in_doubt.find(decided.id);
  if (prepared == in_doubt.end() || find(kind, name, decided.id) != nullptr) return;
  OperatorDecision decision{.deed = {.kind = kind,
                                     .node = name,
                                     .id = decided.id,
                                     .by_operator = true,
                                     .event = event.index,
                                     .time = event.time}};
  for (const Write& write : prepared->second.writes) decision.keys.push_back(write.key);
  operator_decisions_.push_back(std::move(decision));
}

void Ledger::note_writers(const TxnId& id, const std::vector<NodeId>& writers) {
  size_t& place = writers_[id];
  if (place > 0) {
    lists_of_writers_[place] = writers;
    return;
  }
  place = lists_of_writers_.size();
  lists_of_writers_.push_back(writers);
}

// Ignores duplicates, which occur when a disk is read again from its beginning.
void Ledger::note(const TraceEvent& event, Deed deed) {
  deed.event = event.index;
  deed.time = event.time;
  if (find(deed.kind, deed.node, deed.id) == nullptr) deeds_.add(deed.id, deed);
}

const Deed* Ledger::find(Deed::Kind kind, NodeId node, const TxnId& id) const {
  return deeds_.find(id, [&](const Deed& deed) { return deed.kind == kind && deed.node == node; });
}

const std::vector<NodeId>& Ledger::writers(const TxnId& id) const {
  return lists_of_writers_[writers_.get(id)];
}

bool Ledger::contradicts_coordinator(const Deed& decision) const {
  const bool committed =
      find(Deed::Kind::kDecision, decision.id.coordinator, decision.id) != nullptr;
  return committed != (decision.kind == Deed::Kind::kCommitted);
}

const Deed* Ledger::damage() const {
  for (const OperatorDecision& decision : operator_decisions_) {
    if (contradicts_coordinator(decision.deed)) return &decision.deed;
  }
  return nullptr;
}

bool Ledger::is_over(NodeId participant, uint32_t life) const {
  return roles_.are_groups() && number(servers_.at(participant).journal.term()) > life;
}

const ParticipantImage& Ledger::participant(NodeId node) const {
  return servers_.at(node).participant;
}

const CoordinatorImage& Ledger::coordinator(NodeId node) const {
  return servers_.at(node).coordinator;
}

}  // namespace seedbed::two_phase_commit
