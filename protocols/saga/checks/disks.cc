#include "protocols/saga/checks/disks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/parts/storage/invariants_checkpoint.h"

namespace seedbed::saga {
namespace {

// Equals services::kDirectory. Checks may not include its header, which declares a process.
constexpr std::string_view kServiceLog = "service";

}  // namespace

Disks::Disks(const Places& places) : places_(places), journal_(places.orchestrators) {
  const auto add = [&](NodeId node, std::string_view name) {
    if (places.is_orchestrator(node) || !service_at(node).empty()) return;
    services_.push_back(
        {.node = node,
         .name = std::string(name),
         .store = storage::DurableState<services::PackedStore>(std::string(kServiceLog))});
  };
  for (const auto& [name, node] : places.services) add(node, name);
  if (places.provider != kWorld) add(places.provider, kProvider);
}

void Disks::take_in(const TraceEvent& event) {
  conclude();
  if (!interests().contains(event.kind)) return;
  seen_ = event.index;
  commits_.forget();
  if (places_.is_orchestrator(event.node)) return follow_log(event);
  for (Service& service : services_) {
    if (service.node == event.node) return follow_service(event, service);
  }
}

void Disks::follow_log(const TraceEvent& event) {
  journal_.follow(
      event,
      [&](std::string_view state, uint64_t place) {
        if (place == 0) return;
        note_checkpoint(flaw_of(state, place), event.node, place);
      },
      [&](const storage::RecordView& view) {
        if (view.lsn <= last_) return;
        last_ = view.lsn;
        std::optional<Record> record = decode_record(view.type, view.payload);
        if (!record) return;
        if (record->kind == Kind::kTakeOver) token_ = record->token;
        unreplayed_.push_back({.lsn = view.lsn, .index = log_.size()});
        log(*std::move(record), moment_of(event));
      });
}

std::string Disks::flaw_of(std::string_view checkpoint, storage::Lsn lsn) {
  for (; !unreplayed_.empty() && unreplayed_.front().lsn <= lsn; unreplayed_.pop_front()) {
    (void)replayed_.take(log_[unreplayed_.front().index].record);
  }
  Orchestrator restored = replayed_.without_state();
  if (!restored.recover(checkpoint, {})) return "it cannot be decoded";
  if (restored.has_state_of(replayed_)) return {};
  return storage::field_difference(replayed_.fields(), restored.fields());
}

void Disks::follow_service(const TraceEvent& event, Service& service) {
  if (event.kind == EventKind::kProbe) return;
  service.store.follow(
      event,
      [&](bool, storage::Lsn lsn) { note_checkpoint(service.store.flaw(), event.node, lsn); },
      [&](const storage::RecordView& record) { commit(event, service, record.payload); });
}

void Disks::commit(const TraceEvent& event, const Service& service, std::string_view record) {
  Committed committed{.service = service.name, .moment = moment_of(event)};
  const services::TransactionView& transaction = committed.transaction;
  if (!services::decode(record, committed.transaction)) return;
  const services::PackedStore& store = service.store.state();
  committed.before = store.entry(transaction.key).status;
  committed.changes.reserve(transaction.rows.size());
  for (const auto& [row, value] : transaction.rows) {
    committed.changes.push_back(
        {.row = row, .before = store.rows().find(row).value_or(0), .value = value});
  }
  look(committed);
  commits_.add(std::move(committed));
}

void Disks::log(Record record, const Moment& moment) {
  if (const Course* course = courses_.find(record.saga)) {
    for (const Complaint complaint : complaints_) {
      std::string text = complaint(*course, record);
      if (!text.empty()) objections_.push_back({complaint, log_.size(), std::move(text)});
    }
  }
  // Records are large and costly to move, so a short log grows in bigger steps than a vector's.
  constexpr size_t kShortLog = 4096;
  if (log_.size() == log_.capacity() && log_.size() < kShortLog) {
    log_.reserve(std::max<size_t>(256, 4 * log_.size()));
  }
  Logged& logged = log_.emplace_back();
  logged.record = std::move(record);
  logged.moment = moment;
  courses_.take(logged);
}

void Disks::compare(bool same, NodeId node, uint64_t place) {
  note_checkpoint(same ? "" : "it decodes to another state", node, place);
}

void Disks::note_checkpoint(std::string_view flaw, NodeId node, uint64_t place) {
  ++checkpoints_;
  if (flaw.empty() || !contradiction_.empty()) return;
  contradiction_ =
      fmt::format("the checkpoint of n{} at {} differs from the records that it replaces: {}",
                  number(node), place, flaw);
}

services::EntryView Disks::inbox_entry(std::string_view key) const {
  for (const Service& service : services_) {
    if (service.name == kProvider) continue;
    const services::EntryView entry = service.store.state().entry(key);
    if (entry.status != services::Status::kNone) return entry;
  }
  return {};
}

const services::PackedStore& Disks::store(std::string_view service) const {
  static const services::PackedStore kEmpty;
  for (const Service& one : services_) {
    if (one.name == service) return one.store.state();
  }
  return kEmpty;
}

std::string_view Disks::service_at(NodeId node) const {
  for (const Service& one : services_) {
    if (one.node == node) return one.name;
  }
  return {};
}

}  // namespace seedbed::saga
