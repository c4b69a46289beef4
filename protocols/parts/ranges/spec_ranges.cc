#include "protocols/parts/ranges/spec_ranges.h"

#include "protocols/parts/ranges/checks/invariants.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec.h"
#include "protocols/raft/spec_group.h"
#include "sim/run/components/embedded.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"
#include "sim/workload/transactional_client.h"

namespace seedbed::ranges {

Duration wait_for_shared_disk(const Setup& setup) {
  constexpr int kQueuedSyncs = 8;
  return kQueuedSyncs * replicated::excess_sync_time(setup);
}

Duration attempt_timeout(const Setup& setup) {
  return TransactionalClientOptions().timeout + 80 * excess_delay(setup) +
         8 * wait_for_shared_disk(setup);
}

raft::GroupOptions group_options(const Setup& setup, const GroupLimits& limits) {
  const Duration election_timeout =
      replicated::election_timeout_for(setup) + wait_for_shared_disk(setup);
  raft::GroupOptions group = raft::group_options(setup, {}, election_timeout);
  group.snapshot_entries = limits.snapshot_entries;
  raft::Config& config = group.config;
  if (limits.max_batch_bytes != 0) {
    const uint64_t batches_per_window = config.window.bytes / config.max_message_bytes;
    config.max_message_bytes = limits.max_batch_bytes;
    config.window.bytes = batches_per_window * limits.max_batch_bytes;
  }
  if (limits.snapshot_chunk_bytes != 0) config.snapshot_chunk_bytes = limits.snapshot_chunk_bytes;
  return group;
}

std::vector<CheckSpec> raft_checks(const LayoutOf& layout_of) {
  const std::vector<CheckSpec>* checks = &replicated::state_machine_checks();
  return embedded_checks(*checks, [layout_of, checks](const Setup& setup) {
    const Layout layout = layout_of(setup);
    std::vector<Embedded> groups;
    for (RangeId id = 1; id <= layout.max_id(); ++id) {
      groups.push_back({component_of(id), {.servers = layout.members_of(id)}, checks});
    }
    return groups;
  });
}

LedgerPtr ledger_of(const Setup& setup, const Watch& watch) {
  return setup.views->get<Ledger>(std::function<Watched()>([&] { return watch(setup); }));
}

std::vector<CheckSpec> timestamp_checks(
    const Watch& watch, const std::function<std::string(const Setup&)>& weakness_of) {
  return {
      {"DisjointLeases", "the leases of a range overlap neither in true time nor in timestamps",
       Evidence::kWorld,
       [watch](const Setup& setup) { return make_disjoint_leases(ledger_of(setup, watch)); }},
      {"SnapshotReads", "a read at a timestamp returns the newest version at or below it",
       Evidence::kWorld,
       [watch](const Setup& setup) { return make_snapshot_reads(ledger_of(setup, watch)); }},
      {"ExternalConsistency",
       "a transaction that begins after another was acknowledged has a later timestamp",
       Evidence::kWorld,
       [watch, weakness_of](const Setup& setup) {
         return make_external_consistency(ledger_of(setup, watch),
                                          weakness_of ? weakness_of(setup) : "");
       }},
  };
}

void set_words(ProtocolSpec& spec, const EventText& content, const EventText& caption) {
  const ProtocolSpec group = raft::spec();
  spec.content = [content, of_raft = group.content](const TraceEvent& event) {
    const TraceEvent own = without_component(event);
    const std::string text = content(own);
    return text.empty() ? of_raft(own) : text;
  };
  spec.caption = [caption, of_raft = group.caption](const TraceEvent& event) {
    const TraceEvent own = without_component(event);
    std::string text = caption(own);
    if (text.empty()) text = of_raft(own);
    if (text.empty()) return text;
    return std::string(event.name.substr(0, event.name.size() - own.name.size())) + text;
  };
  spec.leads = [leads = group.leads](const TraceEvent& event) {
    return leads(without_component(event));
  };
}

}  // namespace seedbed::ranges
