#include "protocols/parts/shop/checks/disks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace seedbed::saga {
namespace {

// Equals services::kDirectory. Checks may not include its header, which declares a process.
constexpr std::string_view kServiceLog = "service";

}  // namespace

ShopDisks::ShopDisks(const Places& places) : places_(places) {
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

void ShopDisks::take_in(const TraceEvent& event) {
  conclude();
  if (!interests().contains(event.kind)) return;
  seen_ = event.index;
  commits_.forget();
  if (places_.is_orchestrator(event.node)) return follow_log(event);
  for (Service& service : services_) {
    if (service.node == event.node) return follow_service(event, service);
  }
}

void ShopDisks::follow_service(const TraceEvent& event, Service& service) {
  if (event.kind == EventKind::kProbe) return;
  service.store.follow(
      event,
      [&](bool, storage::Lsn lsn) { note_checkpoint(service.store.flaw(), event.node, lsn); },
      [&](const storage::RecordView& record) { commit(event, service, record.payload); });
}

void ShopDisks::commit(const TraceEvent& event, const Service& service, std::string_view record) {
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

void ShopDisks::log(Record record, const Moment& moment) {
  if (record.kind == Kind::kTakeOver) token_ = record.token;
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

void ShopDisks::compare(bool same, NodeId node, uint64_t place) {
  note_checkpoint(same ? "" : "it decodes to another state", node, place);
}

services::EntryView ShopDisks::inbox_entry(std::string_view key) const {
  for (const Service& service : services_) {
    if (service.name == kProvider) continue;
    const services::EntryView entry = service.store.state().entry(key);
    if (entry.status != services::Status::kNone) return entry;
  }
  return {};
}

const services::PackedStore& ShopDisks::store(std::string_view service) const {
  static const services::PackedStore kEmpty;
  for (const Service& one : services_) {
    if (one.name == service) return one.store.state();
  }
  return kEmpty;
}

std::string_view ShopDisks::service_at(NodeId node) const {
  for (const Service& one : services_) {
    if (one.node == node) return one.name;
  }
  return {};
}

}  // namespace seedbed::saga
