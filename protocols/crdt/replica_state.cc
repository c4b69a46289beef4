// Describes the state that a replica must recover, for the check Recovered. Every field is read
// from the replica's working structures, never through wire.h.
#include <fmt/format.h>

#include "protocols/crdt/replica.h"

namespace seedbed::crdt {
namespace {

void describe_store(const Store& store, StateFields& fields) {
  fields.add("the version", to_string(store.seen()));
  for (const auto& [path, entries] : store.paths()) {
    for (const Entry& entry : entries) {
      fields.add(fmt::format("the entry {} of {}", to_string(entry.dot), path), entry.value);
    }
  }
  for (const auto& [path, text] : store.texts()) fields.add(path, text.content());
}

// Returns the updates that `log` either holds or has pruned. A restart may bring pruned updates
// back, but must not leave a gap.
VersionVector covered_by(const UpdateLog& log) {
  VersionVector covered = log.forgotten();
  for (const Update& update : log.updates()) {
    if (update.dot == covered.next(update.dot.replica)) covered.add(update.dot);
  }
  return covered;
}

}  // namespace

void Replica::describe_state(StateFields& fields) const {
  fields.at("state", wal_.durable());
  describe_store(ahead_, fields);
  fields.add("the acknowledged version", to_string(durable_));
  fields.add("the version that the update log covers", to_string(covered_by(log_)));
  for (const auto& [client, operation] : last_operations_) {
    if (operation == 0) continue;
    fields.add(fmt::format("the last request of c{}", number(client)), std::to_string(operation));
  }
}

void Replica::describe_name(StateFields& fields) const {
  fields.at("identity", wal_.durable());
  fields.add("the name", to_string(self_));
}

void Replica::report_recovery() {
  env_.report_state(StateOrigin::kRecovered, [this](StateFields& to) { describe_state(to); });
  env_.report_state(StateOrigin::kRecovered, [this](StateFields& to) { describe_name(to); });
  // The position in the log determines the state only while nothing waits to be written.
  env_.report_state_at_crash([this](StateFields& to) {
    if (durable_ == ahead_.seen()) describe_state(to);
  });
  // A name is stored with the first update that bears it.
  env_.report_state_at_crash([this](StateFields& to) {
    if (durable_ == ahead_.seen() && durable_.of(self_) > 0) describe_name(to);
  });
}

}  // namespace seedbed::crdt
