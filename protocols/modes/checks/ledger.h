// Ledger: what the checks of one run know together. The committed log comes from the disks,
// requests come from the network, and modes from the servers' probes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/modes/modes.pb.h"
#include "protocols/modes/options.pb.h"
#include "protocols/raft/checks/settled.h"
#include "sim/check/checker.h"

namespace seedbed::modes {

using RequestId = std::pair<NodeId, uint64_t>;  // the client, and its sequence number

class Ledger {
 public:
  struct Request {
    wire::Command command;
    wire::Kind kind = wire::READ;
    Fact first_sent;
    uint64_t committed_at = 0;              // the index of its first entry in the log; 0: none
    std::vector<wire::StepResult> results;  // of that entry

    bool only_reads() const { return kind == wire::READ || kind == wire::QUERY; }
    std::vector<std::string> keys() const;
  };
  struct Commit {
    uint64_t index = 0;
    RequestId request;
    Fact fact;  // without a text
  };
  struct Stay {
    wire::Mode mode = wire::FLOOR;
    Fact entered;
  };

  Ledger(std::vector<NodeId> servers, wire::Options options, Duration excess_delay = {})
      : servers_(std::move(servers)),
        options_(std::move(options)),
        excess_delay_(excess_delay),
        log_(servers_) {}

  // The same event again changes nothing.
  void follow(const TraceEvent& event);

  const std::vector<NodeId>& servers() const { return servers_; }
  const wire::Options& options() const { return options_; }
  // By how much a round trip and a sync exceed what the constants of the checks allow for.
  Duration excess_delay() const { return excess_delay_; }
  // The server's mode, and the one before its last change.
  const Stay& stay(NodeId server) { return stays_[server]; }
  const Stay& previous_stay(NodeId server) { return previous_stays_[server]; }
  // Null if no client has sent that request.
  const Request* request(RequestId id) const;

  // The first committed command after `position`; null if there is none.
  const Commit* commit_after(uint64_t position) const;
  // "commits put(k1, "a") of c4 at index 7".
  Fact describe(const Commit& commit) const;
  std::optional<std::string> value_at(const std::string& key, uint64_t position) const;
  // The number of disks that hold the committed log through `position`.
  size_t copies(uint64_t position) const;

 private:
  void apply(std::string_view bytes, const TraceEvent& event);
  wire::StepResult execute(const wire::Step& step);

  std::vector<NodeId> servers_;
  wire::Options options_;
  Duration excess_delay_;
  EventIndex last_event_ = kNoEvent;
  raft::SettledLog log_;
  std::map<NodeId, uint64_t> executed_;  // by client: its greatest sequence number in the log
  std::vector<Commit> commits_;
  std::map<std::string, std::map<uint64_t, std::optional<std::string>>> versions_;  // by index
  std::map<RequestId, Request> requests_;
  std::map<NodeId, Stay> stays_;
  std::map<NodeId, Stay> previous_stays_;
};

// A check that shows each event to the ledger before it judges the event.
class LedgerCheck : public Checker {
 public:
  LedgerCheck(std::string name, std::shared_ptr<Ledger> ledger)
      : Checker(std::move(name)), ledger_(std::move(ledger)) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kProbe, EventKind::kSend, EventKind::kCrash);
  }
  bool needs(Topic topic) const override;
  void on_event(const TraceEvent& event) final {
    ledger_->follow(event);
    if (!violated()) judge(event);
  }

 protected:
  Ledger& ledger() const { return *ledger_; }

 private:
  virtual void judge(const TraceEvent& event) = 0;

  std::shared_ptr<Ledger> ledger_;
};

}  // namespace seedbed::modes
