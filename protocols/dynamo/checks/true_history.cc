#include "protocols/dynamo/checks/true_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "sim/check/payload.h"
#include "sim/history/history.pb.h"

namespace seedbed::dynamo {
namespace {

void mark_reaped(const Write& tombstone) {
  for (Writes open{&tombstone}; !open.empty();) {
    Write& write = tombstone.key->writes[open.back()->index];
    open.pop_back();
    if (write.reaped_by != nullptr) continue;
    write.reaped_by = &tombstone;
    open.insert(open.end(), write.parents.begin(), write.parents.end());
  }
}

void add_owner(NodeId owner, Write* write) {
  if (!includes(write->owners, owner)) write->owners.push_back(owner);
}

}  // namespace

TrueHistory::TrueHistory(const Cluster& cluster) : cluster_(cluster), ring_(cluster) {
  for (const NodeId server : cluster.servers) {
    disks_.try_emplace(server, std::string(kLogDirectory));
    memberships_[server].emplace_back();
  }
}

EventKinds TrueHistory::interests() {
  using enum EventKind;
  return EventKinds(kSend, kReceive, kDurable, kStart, kInvoke, kReturn, kCrash, kPause,
                    kFaultBegin, kFaultEnd, kHeal, kOutside, kEnd);
}

bool TrueHistory::needs(Topic topic) {
  return is_about<wire::Get::Request, wire::Get::Response, wire::Put::Request, wire::Put::Response,
                  wire::Fetch::Request, wire::Fetch::Response, wire::Store::Request,
                  wire::Certify::Request>(topic);
}

void TrueHistory::follow(const TraceEvent& event) {
  if (event.index == last_event_) return;
  last_event_ = event.index;
  step_ = {};
  if (event.kind == EventKind::kSend) {
    on_send(event);
  } else if (event.kind == EventKind::kReceive) {
    on_receive(event);
  } else if (event.kind == EventKind::kInvoke) {
    operations_[event.node] = {operation_from(event.name, *payload_if<history::Operation>(event))};
  } else if (event.kind == EventKind::kReturn) {
    on_return(event);
  } else if (event.kind == EventKind::kDurable || event.kind == EventKind::kStart) {
    const auto found = disks_.find(event.node);
    if (found == disks_.end()) return;
    auto& disk = found->second;
    disk.follow(
        event, [&](bool, storage::Lsn lsn) { note_checkpoint(disk.flaw(), event.node, lsn); },
        [&](const storage::RecordView& record) { on_record(event, record); });
  }
}

void TrueHistory::on_send(const TraceEvent& event) {
  if (const auto* get = payload_as<wire::Get::Request>(event)) {
    KeyHistory& key = key_history(get->key());
    Read& read = reads_[id_from(get->id())];
    read = {.key = &key,
            .quorum = get->quorum(),
            .sent = moment_of(event),
            .acknowledged_before = key.acknowledged,
            .returned_before = key.returned};
    operations_[event.node].read = &read;
  } else if (const auto* put = payload_as<wire::Put::Request>(event)) {
    if (!disks_.contains(event.node)) on_put_sent(event, *put);
  } else if (const auto* done = payload_as<wire::Put::Response>(event)) {
    const auto write = writes_.find(id_from(done->id()));
    if (done->status() == wire::OK && write != writes_.end() && !write->second->acknowledged) {
      on_acknowledgement(event, *write->second);
    }
  } else if (const auto* fetch = payload_as<wire::Fetch::Request>(event)) {
    Round& round = rounds_[{event.node, fetch->round()}];
    round.read = find_read(id_from(fetch->id()));
    round.fetches[event.peer] = {.sent = moment_of(event), .owner = NodeId{fetch->owner()}};
  } else if (const auto* answer = payload_as<wire::Get::Response>(event)) {
    if (answer->status() == wire::OK) on_answer(event, *answer);
  } else if (const auto* offer = payload_as<wire::Store::Request>(event)) {
    on_store_sent(event, *offer);
  }
}

void TrueHistory::on_store_sent(const TraceEvent& event, const wire::Store::Request& request) {
  if (request.purpose() == wire::Store::READ_REPAIR) {
    Round& round = rounds_[{event.node, request.round()}];
    const Writes sent = writes_of(key_history(request.key()), request.versions());
    const auto is_sent = [&](const Write* write) {
      return write->key->name == request.key() && cover_or_reaped(sent, *write) != nullptr;
    };
    if (std::all_of(round.siblings.begin(), round.siblings.end(), is_sent)) {
      round.repaired.push_back(event.peer);
    }
  } else if (const auto found = writes_.find(id_from(request.id())); found != writes_.end()) {
    Write& write = *found->second;
    add_owner(NodeId{request.owner()}, &write);
    if (request.owner() != number(event.peer) && !write.acknowledged) write.used_fallback = true;
  }
}

void TrueHistory::on_receive(const TraceEvent& event) {
  if (const auto* reply = received_as<wire::Fetch::Response>(event)) {
    const auto round = rounds_.find({event.node, reply->round()});
    if (round == rounds_.end() || round->second.read == nullptr) return;
    round->second.fetches[event.peer].replies.push_back(
        {moment_of(event), writes_of(*round->second.read->key, reply->versions())});
  } else if (const auto* result = received_as<wire::Get::Response>(event)) {
    on_result(event, *result);
  }
}

void TrueHistory::on_put_sent(const TraceEvent& event, const wire::Put::Request& request) {
  ClientOperation& operation = operations_[event.node];
  Write*& write = writes_[id_from(request.id())];
  // A write is sent again only after a refusal. If that was wrong, its first version counts.
  if (write == nullptr || !write->created) {
    KeyHistory& key = key_history(request.key());
    write = &key.writes.emplace_back(Write{.key = &key,
                                           .id = id_from(request.id()),
                                           .quorum = request.quorum(),
                                           .index = key.writes.size(),
                                           .sent = moment_of(event),
                                           .receiver = event.peer});
    if (request.has_value()) write->value = request.value();
    const bool has_read = operation.read != nullptr && operation.read->key == &key;
    if (has_read) write->parents = operation.read->siblings;
    for (const Write* parent : write->parents) {
      write->past.insert(parent->index);
      write->past.merge(parent->past);
    }
    step_.sent_write = write;
  }
  operation.write = write;
}

void TrueHistory::on_acknowledgement(const TraceEvent& event, Write& write) {
  write.acknowledged = moment_of(event);
  // Once rings differ, the coordinator's counts. PreferenceLists checks the owners that it names.
  const std::vector<NodeId> counted =
      ring_has_changed() ? write.owners : owners(*write.key, write.quorum.n());
  for (const NodeId server : cluster_.servers) {
    if (!has_held(server, write)) continue;
    ++write.copies;
    if (includes(counted, server)) ++write.owner_copies;
  }
  step_.acknowledged = &write;
}

void TrueHistory::on_return(const TraceEvent& event) {
  Write* write = operations_[event.node].write;
  if (write == nullptr) return;
  write->returned = moment_of(event);
  write->outcome = outcome_from(event.value);
  if (write->outcome == Outcome::kOk) add_newest(*write, &write->key->acknowledged);
  step_.returned_write = write;
}

void TrueHistory::on_answer(const TraceEvent& event, const wire::Get::Response& response) {
  const Read* read = find_read(id_from(response.id()));
  if (read == nullptr) return;
  Round& round = rounds_[{event.node, response.round()}];
  round.read = read;
  round.answered = moment_of(event);
  round.siblings = siblings_of(*read->key, response);
  const std::vector<NodeId> counted = owners(*read->key, read->quorum.n());
  const auto is_covered = [&](const Round::Reply& reply) {
    return std::all_of(reply.versions.begin(), reply.versions.end(), [&](const Write* write) {
      return cover_or_reaped(round.siblings, *write) != nullptr;
    });
  };
  for (const auto& [server, fetch] : round.fetches) {
    if (std::none_of(fetch.replies.begin(), fetch.replies.end(), is_covered)) continue;
    ++round.responders;
    if (ring_has_changed() ? fetch.owner == server : includes(counted, server)) {
      ++round.owner_responders;
    }
  }
  step_.answered = &round;
}

// The client takes the first response to its current get, and ignores all others.
void TrueHistory::on_result(const TraceEvent& event, const wire::Get::Response& response) {
  const auto found = reads_.find(id_from(response.id()));
  if (found == reads_.end() || response.status() != wire::OK) return;
  Read& read = found->second;
  if (read.received || operations_[event.node].read != &read) return;
  read.received = moment_of(event);
  read.siblings = siblings_of(*read.key, response);
  for (const wire::Sibling& sibling : response.siblings()) {
    if (sibling.has_value()) read.values.push_back(sibling.value());
  }
  read.round = response.round();
  read.coordinator = event.peer;
  for (const Write* write : read.siblings) add_newest(*write, &read.key->returned);
  step_.received = &read;
}

void TrueHistory::on_record(const TraceEvent& event, const storage::RecordView& record) {
  ++records_;
  const auto size = static_cast<int>(record.payload.size());
  if (record.type == kMembershipRecord) {
    wire::Counters changes;
    (void)changes.ParseFromArray(record.payload.data(), size);
    Counters membership = memberships_[event.node].back();
    for (const wire::Counter& change : changes.counters()) {
      const NodeId server{change.node()};
      membership[server] = std::max(membership[server], change.value());
      latest_membership_[server] = std::max(latest_membership_[server], change.value());
    }
    memberships_[event.node].push_back(std::move(membership));
    step_.has_new_membership = true;
  } else if (record.type == kObjectRecord || record.type == kReapRecord) {
    wire::Object object;
    (void)object.ParseFromArray(record.payload.data(), size);
    on_object_record(event, object, record.type == kReapRecord);
  }
}

void TrueHistory::on_object_record(const TraceEvent& event, const wire::Object& record,
                                   bool is_reap) {
  KeyHistory& key = key_history(record.key());
  Holding& holding = key.disks[event.node];
  DiskChange change{.node = event.node,
                    .key = &key,
                    .is_reap = is_reap,
                    .before = held(key, event.node),
                    .hints_before = holding.hints,
                    .versions = versions_from(record.versions())};
  if (record.has_created()) {
    const Version& version = change.versions.emplace_back(version_from(record.created()));
    const auto write = writes_.find(version.write);
    if (write != writes_.end() && write->second->key == &key && !write->second->created) {
      write->second->created = moment_of(event);
      write->second->version = version;
      change.created = write->second;
      add_owner(event.node, write->second);
      if (!keeps_siblings())
        key.by_timestamp[{version.timestamp, version.clock.dot}] = change.created;
    }
  }
  if (is_reap) {
    change.reaped = writes_of(key, record.versions());
    change.after = change.before;
    for (const Write* tombstone : change.reaped) {
      std::erase(change.after, tombstone);
      mark_reaped(*tombstone);
      if (!keeps_siblings()) add_newest(*tombstone, &key.reaped);
      key.reaped_at.try_emplace(tombstone->index, moment_of(event));
    }
    if (change.after.empty()) holding.hints.clear();
  } else {
    change.after = writes_of(key, record.versions());
    if (change.after.empty() && holding.hints.empty()) key.last_transfer = event.index;
    holding.hints.clear();
    for (const uint32_t hint : record.hints()) holding.hints.push_back(NodeId{hint});
  }
  std::map<size_t, Moment> since;
  for (const Write* write : change.after) {
    since[write->index] = holding.since.try_emplace(write->index, moment_of(event)).first->second;
    add_newest(*write, &holding.ever);
  }
  holding.since = std::move(since);
  step_.changes.push_back(std::move(change));
}

KeyHistory& TrueHistory::key_history(const std::string& name) {
  const auto [entry, is_new] = keys_.try_emplace(name);
  if (is_new) entry->second.name = name;
  return entry->second;
}

const Write* TrueHistory::find_write(const RequestId& id) const {
  const auto found = writes_.find(id);
  return found == writes_.end() ? nullptr : found->second;
}

const Read* TrueHistory::find_read(const RequestId& id) const {
  const auto found = reads_.find(id);
  return found == reads_.end() ? nullptr : &found->second;
}

bool TrueHistory::covers(const Write& a, const Write& b) const {
  if (&a == &b) return true;
  if (keeps_siblings()) return a.follows(b);
  return a.created && b.created &&
         std::tie(a.version.timestamp, a.version.clock.dot) >
             std::tie(b.version.timestamp, b.version.clock.dot);
}

const Write* TrueHistory::cover(const Writes& writes, const Write& write) const {
  const auto found = std::find_if(writes.begin(), writes.end(),
                                  [&](const Write* other) { return covers(*other, write); });
  return found == writes.end() ? nullptr : *found;
}

const Write* TrueHistory::cover_or_reaped(const Writes& writes, const Write& write) const {
  const Write* found = cover(writes, write);
  if (found != nullptr) return found;
  return keeps_siblings() ? write.reaped_by : cover(write.key->reaped, write);
}

void TrueHistory::add_newest(const Write& write, Writes* writes) const {
  if (cover(*writes, write) != nullptr) return;
  std::erase_if(*writes, [&](const Write* other) {
    return covers(write, *other) || (keeps_siblings() && other->reaped_by != nullptr);
  });
  writes->push_back(&write);
}

Writes TrueHistory::held(const KeyHistory& key, NodeId server) {
  Writes writes;
  const auto holding = key.disks.find(server);
  if (holding == key.disks.end()) return writes;
  for (const auto& [index, since] : holding->second.since) writes.push_back(&key.writes[index]);
  return writes;
}

bool TrueHistory::has_held(NodeId server, const Write& write) const {
  const auto holding = write.key->disks.find(server);
  const bool has_key = holding != write.key->disks.end();
  return cover_or_reaped(has_key ? holding->second.ever : Writes(), write) != nullptr;
}

Writes TrueHistory::writes_of(const KeyHistory& key, const WireVersions& versions) const {
  Writes writes;
  for (const wire::Version& version : versions) {
    const Write* write = find_write(id_from(version.write()));
    if (write != nullptr && write->key == &key) writes.push_back(write);
  }
  return writes;
}

Writes TrueHistory::siblings_of(const KeyHistory& key, const wire::Get::Response& response) const {
  Writes writes;
  for (const wire::Sibling& sibling : response.siblings()) {
    const Write* write = find_write(id_from(sibling.write()));
    if (write != nullptr && write->key == &key) writes.push_back(write);
  }
  return writes;
}

// Searches from the newest writes back to those that the read covers.
Writes TrueHistory::missed_writes(const Read& read) const {
  std::map<size_t, const Write*> uncovered;  // by index
  for (Writes open = read.acknowledged_before; !open.empty();) {
    const Write* write = open.back();
    open.pop_back();
    if (cover_or_reaped(read.siblings, *write) != nullptr) continue;
    if (uncovered.emplace(write->index, write).second && keeps_siblings()) {
      open.insert(open.end(), write->parents.begin(), write->parents.end());
    }
  }
  const auto& stamped = read.key->by_timestamp;
  for (auto next = stamped.rbegin(); next != stamped.rend() && !uncovered.empty(); ++next) {
    if (cover_or_reaped(read.siblings, *next->second) != nullptr) break;
    uncovered.emplace(next->second->index, next->second);
  }
  Writes missed;
  for (const auto& [index, write] : uncovered) {
    if (was_acknowledged_before(*write, read)) missed.push_back(write);
  }
  return missed;
}

std::string describe(const Write& write) {
  return fmt::format("c{}'s {}{}", number(write.id.client),
                     write.value ? "put " + value_text(*write.value) : "delete",
                     write.created ? " (" + to_string(write.version.clock.dot) + ")" : "");
}

std::string describe(const Writes& writes) {
  std::string text;
  for (const Write* write : writes) text += (text.empty() ? "" : " and ") + describe(*write);
  return text.empty() ? "nothing" : text;
}

}  // namespace seedbed::dynamo
