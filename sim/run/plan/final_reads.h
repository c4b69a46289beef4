// FinalReads: at the end of a run, one client reads all keys at every server, a second before the
// settling time is over and again when it is over. Two rounds tell replicas that have diverged from
// replicas that a late request has just changed.
//
//   setup.views->get<FinalReads>(&scheduler)->host(env, reader, std::move(process));  // a client
//   final_reads->settle(2s, client, servers, await_servers);                          // the run
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/core/scheduler.h"
#include "sim/core/time.h"
#include "sim/core/wait.h"
#include "sim/workload/final_reader.h"
#include "sim/world/env.h"
#include "sim/world/process.h"

namespace seedbed {

class FinalReads : public std::enable_shared_from_this<FinalReads> {
 public:
  // The time between the two rounds, and the longest that a round takes.
  static constexpr Duration kRound = 1s;

  explicit FinalReads(Scheduler* scheduler) : scheduler_(*scheduler), read_ended_(*scheduler) {}

  // Returns a process that runs `process`, and offers `reader` for as long as it lives. `process`
  // must own `reader`.
  std::unique_ptr<Process> host(Env& env, FinalReader& reader, std::unique_ptr<Process> process) {
    readers_[env.self()] = {&env, &reader};
    return std::make_unique<Host>(shared_from_this(), env.self(), std::move(process));
  }

  // True if `client` is up and can make final reads.
  bool can_read(NodeId client) const { return readers_.contains(client); }

  // Lets `settle_time` pass, but at least kRound, and has `client` read `servers`. Blocks until the
  // second round is over. `await_servers` may block, to put off the first round.
  void settle(Duration settle_time, NodeId client, const std::vector<NodeId>& servers,
              const std::function<void()>& await_servers) {
    scheduler_.extend_time_limit(scheduler_.now() + settle_time + 3 * kRound);
    scheduler_.sleep(std::max(settle_time, kRound) - kRound);
    await_servers();
    scheduler_.extend_time_limit(scheduler_.now() + 3 * kRound);
    start_round(1, client, servers);
    scheduler_.sleep(kRound);
    start_round(2, client, std::exchange(answered_, {}));
    const Time deadline = scheduler_.now() + kRound;
    while (pending_ > 0 && scheduler_.now() < deadline) {
      read_ended_.wait_for(deadline - scheduler_.now());
    }
  }

 private:
  struct Reader {
    Env* env = nullptr;
    FinalReader* client = nullptr;
  };

  class Host final : public Process {
   public:
    Host(std::shared_ptr<FinalReads> reads, NodeId client, std::unique_ptr<Process> process)
        : reads_(std::move(reads)), client_(client), process_(std::move(process)) {}
    Host(const Host&) = delete;
    Host& operator=(const Host&) = delete;
    ~Host() override { reads_->readers_.erase(client_); }

    void start() override { process_->start(); }

   private:
    std::shared_ptr<FinalReads> reads_;
    NodeId client_;
    std::unique_ptr<Process> process_;
  };

  void start_round(uint32_t round, NodeId client, const std::vector<NodeId>& servers) {
    if (!can_read(client)) return;
    const Reader reader = readers_.at(client);
    for (const NodeId server : servers) {
      ++pending_;
      reader.env->spawn("final read", [this, reader, server, round] {
        if (reader.client->read_all(server, round)) answered_.push_back(server);
        --pending_;
        read_ended_.notify_all();
      });
    }
  }

  Scheduler& scheduler_;
  std::map<NodeId, Reader> readers_;  // by client; those that are up
  std::vector<NodeId> answered_;      // the servers that have answered in this round
  size_t pending_ = 0;                // reads that have not ended
  Signal read_ended_;
};

}  // namespace seedbed
