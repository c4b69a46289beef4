#include "protocols/raft/checks/configurations.h"

#include <algorithm>

#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"

namespace seedbed::raft {

bool is_quorum_of(const Configuration& configuration, const std::function<bool(NodeId)>& yes) {
  const auto has_majority = [&](const std::vector<NodeId>& half) {
    size_t more = 0;  // twice the number of votes
    for (const NodeId voter : half) more += yes(voter) ? 2 : 0;
    return more > half.size();
  };
  return has_majority(configuration.voters) &&
         (configuration.outgoing.empty() || has_majority(configuration.outgoing));
}

void ConfigurationsSeen::follow(const TraceEvent& event) {
  if (event.kind == EventKind::kCrash) in_force_.erase(event.node);
  if (event.kind != EventKind::kProbe) return;
  if (const auto* applied = payload_as<wire::Applied>(event)) {
    if (applied->entry().index() <= last_entry_) commit(from_wire(applied->entry()));
  } else if (const auto* change = payload_as<wire::ConfigurationChanged>(event)) {
    put_in_force(event, *change);
  }
}

void ConfigurationsSeen::put_in_force(const TraceEvent& event,
                                      const wire::ConfigurationChanged& change) {
  const EntryId at = from_wire(change.at());
  past_[event.node].push_back({in_force(event.node), event.time});
  in_force_[event.node] = at;
  if (at.index > 0) entries_[{at.index, at.term}] = from_wire(change.configuration());
  last_entry_ = std::max(last_entry_, at.index);
}

void ConfigurationsSeen::commit(EntryId entry) {
  if (entries_.contains({entry.index, entry.term})) committed_[entry.index] = entry.term;
}

const Configuration& ConfigurationsSeen::in_force(NodeId server) const {
  const auto at = in_force_.find(server);
  if (at == in_force_.end() || at->second.index == 0) return founders_;
  return entries_.at({at->second.index, at->second.term});
}

bool ConfigurationsSeen::had_quorum(NodeId server, Time since,
                                    const std::function<bool(NodeId)>& yes) const {
  if (is_quorum_of(in_force(server), yes)) return true;
  const auto past = past_.find(server);
  return past != past_.end() &&
         std::any_of(past->second.rbegin(), past->second.rend(), [&](const Past& one) {
           return one.until >= since && is_quorum_of(one.configuration, yes);
         });
}

std::vector<const Configuration*> ConfigurationsSeen::candidates() const {
  std::vector<const Configuration*> all{&latest_committed()};
  const LogIndex latest = committed_.empty() ? 0 : committed_.rbegin()->first;
  for (const auto& [server, at] : in_force_) {
    if (at.index > latest) all.push_back(&in_force(server));
  }
  return all;
}

const Configuration& ConfigurationsSeen::committed(LogIndex index) const {
  const auto behind = committed_.upper_bound(index);
  if (behind == committed_.begin()) return founders_;
  const auto& [at, term] = *std::prev(behind);
  return entries_.at({at, term});
}

}  // namespace seedbed::raft
