// QueryIndex and QueryConfirmed: §6.4.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/checks/promises.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"

namespace seedbed::raft {
namespace {

// A query is answered from a state with every entry known to be committed when it arrived.
class QueryIndex final : public Checker {
 public:
  QueryIndex() : Checker("QueryIndex") {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe, EventKind::kCrash); }
  bool needs(Topic topic) const override {
    return is_about<wire::CommitAdvanced, wire::QueryAsked, wire::QueryServed>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kCrash) {
      asked_.erase(event.node);
    } else if (const auto* advance = payload_as<wire::CommitAdvanced>(event)) {
      note_commit(event, advance->through().index());
    } else if (const auto* asked = payload_as<wire::QueryAsked>(event)) {
      asked_[event.node][asked->id()] = {
          .committed = committed_, .by = commit_, .asked = fact(event, "")};
    } else if (const auto* served = payload_as<wire::QueryServed>(event)) {
      judge(event, *served);
    }
  }

 private:
  // Facts get their texts only when a violation is reported.
  struct Asked {
    uint64_t committed = 0;
    std::optional<Fact> by;  // the server that knew of the commit
    Fact asked;
  };

  void note_commit(const TraceEvent& event, uint64_t index) {
    if (index <= committed_) return;
    committed_ = index;
    commit_ = fact(event, "");
  }

  void judge(const TraceEvent& event, const wire::QueryServed& served) {
    auto& asked = asked_[event.node];
    const auto query = asked.find(served.id());
    if (query == asked.end()) return;
    evaluated();
    Asked one = std::move(query->second);
    asked.erase(query);
    if (served.index() >= one.committed) return;
    one.by->text = fmt::format("knew that {} was committed", one.committed);
    one.asked.text = "was asked a query";
    violate(event,
            fmt::format("n{} answered a query from the state after entry {}, although n{} knew "
                        "before it came that {} was committed",
                        seedbed::number(event.node), served.index(), seedbed::number(one.by->node),
                        one.committed),
            {*one.by, one.asked,
             fact(event, fmt::format("answered it from the state after {}", served.index()))},
            {.actual = fmt::format("the state after entry {}", served.index()),
             .expected = fmt::format("the state after entry {}, or a later one", one.committed)});
  }

  uint64_t committed_ = 0;  // the highest commit index of any server
  std::optional<Fact> commit_;
  std::map<NodeId, std::map<uint64_t, Asked>> asked_;  // by server and id
};

// Without leases, a query is answered only after a quorum has confirmed the leader, by
// acknowledging heartbeats received after the query arrived. Earlier acknowledgements
// prove nothing: another leader may have been elected since, and have committed more.
class QueryConfirmed final : public Checker {
 public:
  QueryConfirmed(const std::vector<NodeId>& founders, std::shared_ptr<Promises> promises)
      : Checker("QueryConfirmed"), configurations_(founders), promises_(std::move(promises)) {}
  EventKinds interests() const override {
    return Promises::interests().with(EventKind::kProbe).with(EventKind::kCrash);
  }
  bool needs(Topic topic) const override {
    return Promises::needs(topic) ||
           is_about<wire::QueryAsked, wire::QueryServed, wire::ReadIndexResponse,
                    wire::ConfigurationChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    promises_->follow(event);
    if (event.kind == EventKind::kReceive) return;
    if (event.kind == EventKind::kCrash) asked_.erase(event.node);
    if (const auto* asked = payload_as<wire::QueryAsked>(event)) {
      asked_[event.node][asked->id()] = {.event = event};
    } else if (const auto* index = payload_as<wire::ReadIndexResponse>(event)) {
      if (Asked* query = find(event.peer, index->id())) {
        query->answered = true;
        judge(event, *query);
      }
    } else if (const auto* served = payload_as<wire::QueryServed>(event)) {
      // Unless another server has confirmed this query as leader, judge this server.
      const Asked* query = find(event.node, served->id());
      if (query != nullptr && !query->answered) judge(event, *query);
      asked_[event.node].erase(served->id());
    } else if (event.kind != EventKind::kSend) {
      configurations_.follow(event);
    }
  }

 private:
  struct Asked {
    TraceEvent event;
    bool answered = false;  // by another server, which leads
  };

  Asked* find(NodeId server, uint64_t id) {
    auto& asked = asked_[server];
    const auto query = asked.find(id);
    return query == asked.end() ? nullptr : &query->second;
  }

  // Called when the leader allows `query` to be answered.
  void judge(const TraceEvent& event, const Asked& query) {
    evaluated();
    const Time since = query.event.time;
    const auto confirms = [&](NodeId voter) {
      if (voter == event.node) return true;
      const VotersPromise* answered = promises_->to(event.node, voter);
      return answered != nullptr && answered->since >= since;
    };
    if (configurations_.had_quorum(event.node, since, confirms)) return;
    violate(
        event,
        fmt::format("n{} lets a query be answered, although no quorum of {} has taken it for "
                    "the leader since that came",
                    seedbed::number(event.node), to_string(configurations_.in_force(event.node))),
        facts_of(event, query),
        {.actual = "confirmed by answers to heartbeats that were sent before the query came",
         .expected = fmt::format("a round of heartbeats after {}, answered by a quorum of {}",
                                 seconds(since), to_string(configurations_.in_force(event.node)))});
  }

  // When each member last acknowledged the leader.
  std::vector<Fact> facts_of(const TraceEvent& event, const Asked& query) const {
    std::vector<Fact> facts;
    for (const NodeId voter : configurations_.in_force(event.node).members()) {
      const VotersPromise* answered = promises_->to(event.node, voter);
      if (answered == nullptr) continue;
      facts.push_back({answered->answer, answered->answered, voter,
                       fmt::format("answers a heartbeat of n{} that came at {}: its last before "
                                   "that",
                                   seedbed::number(event.node), seconds(answered->since))});
    }
    std::sort(facts.begin(), facts.end(),
              [](const Fact& a, const Fact& b) { return a.event < b.event; });
    facts.push_back(fact(query.event, "was asked a query"));
    facts.push_back(fact(event, "lets it be answered"));
    return facts;
  }

  ConfigurationsSeen configurations_;
  std::shared_ptr<Promises> promises_;
  std::map<NodeId, std::map<uint64_t, Asked>> asked_;  // by server and id
};

}  // namespace

std::unique_ptr<Checker> make_query_confirmed(const std::vector<NodeId>& founders,
                                              std::shared_ptr<Promises> promises) {
  return std::make_unique<QueryConfirmed>(founders, std::move(promises));
}
std::unique_ptr<Checker> make_query_index() { return std::make_unique<QueryIndex>(); }

}  // namespace seedbed::raft
