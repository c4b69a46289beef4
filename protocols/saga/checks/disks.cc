#include "protocols/saga/checks/disks.h"

#include <fmt/format.h>

#include <utility>

namespace seedbed::saga {
namespace {

// The directory of the log on a service's disk: services::kDirectory, which stands in a header that
// knows a process.
constexpr std::string_view kServiceLog = "service";

}  // namespace

bool Disks::Replayed::take(uint8_t type, std::string_view bytes) {
  const std::optional<Record> record = decode_record(type, bytes);
  return record && orchestrator.recover({}, {*record});
}

Disks::Disks(const Places& places) : places_(places), journal_(places.orchestrators) {
  const auto add = [&](NodeId node, std::string_view name) {
    if (places.is_orchestrator(node)) return;
    services_.try_emplace(
        node, Service{.name = std::string(name),
                      .store = storage::DurableState<services::Store>(std::string(kServiceLog))});
  };
  for (const auto& [name, node] : places.services) add(node, name);
  if (places.provider != kWorld) add(places.provider, kProvider);
}

void Disks::take_in(const TraceEvent& event) {
  conclude();
  if (!interests().contains(event.kind)) return;
  seen_ = event.index;
  if (places_.is_orchestrator(event.node)) follow_log(event);
  const auto service = services_.find(event.node);
  if (service != services_.end()) follow_service(event, service->second);
}

void Disks::follow_log(const TraceEvent& event) {
  journal_.follow(
      event,
      [&](std::string_view state, uint64_t place) {
        if (place == 0) return;
        compare(replay_.behind(place).orchestrator.bytes() == state, event.node, place);
      },
      [&](const storage::RecordView& view) {
        replay_.add(view);
        if (view.lsn <= last_) return;
        last_ = view.lsn;
        const std::optional<Record> record = decode_record(view.type, view.payload);
        if (!record) return;
        if (record->kind == Kind::kTakeOver) token_ = record->token;
        log(*record, moment_of(event));
      });
}

void Disks::follow_service(const TraceEvent& event, Service& service) {
  if (event.kind == EventKind::kProbe) return;
  service.store.follow(
      event, [&](bool same, storage::Lsn lsn) { compare(same, event.node, lsn); },
      [&](const storage::RecordView& record) { commit(event, service, record.payload); });
}

void Disks::commit(const TraceEvent& event, const Service& service, std::string_view record) {
  Committed committed{.service = service.name, .moment = moment_of(event)};
  if (!services::decode(record, committed.transaction)) return;
  const services::Store& store = service.store.state();
  committed.before = store.entry(committed.transaction.key);
  for (const auto& [row, value] : committed.transaction.rows) {
    const auto held = store.rows().find(row);
    committed.rows.emplace_hint(committed.rows.end(), row,
                                held == store.rows().end() ? 0 : held->second);
  }
  look(committed);
  commits_.push_back(std::move(committed));
}

void Disks::log(Record record, const Moment& moment) {
  if (const Course* course = courses_.find(record.saga)) {
    for (const Complaint complaint : complaints_) {
      std::string text = complaint(*course, record);
      if (!text.empty()) objections_.push_back({complaint, log_.size(), std::move(text)});
    }
  }
  log_.push_back({.record = std::move(record), .moment = moment});
  courses_.take(log_.back());
}

void Disks::compare(bool same, NodeId node, uint64_t place) {
  ++checkpoints_;
  if (same || !contradiction_.empty()) return;
  contradiction_ = fmt::format(
      "the checkpoint of n{} at {} does not hold what the records had made that it replaces",
      number(node), place);
}

const services::Store& Disks::store(std::string_view service) const {
  static const services::Store kEmpty;
  for (const auto& [node, one] : services_) {
    if (one.name == service) return one.store.state();
  }
  return kEmpty;
}

std::string Disks::service_at(NodeId node) const {
  const auto service = services_.find(node);
  return service == services_.end() ? std::string() : service->second.name;
}

}  // namespace seedbed::saga
