// Server: one partition of one replica. It is a sequencer, which takes requests; a member of the
// group that keeps the partition's log, one batch for each epoch; and a scheduler, which executes
// the one order of all partitions' batches.
//
//   client -> sequencer -> leader of the group -> log -> all replicas
//   in each replica: batches of all partitions -> order -> locks -> phases -> state, answer
//
// Replicas never ask each other what to do: they have the same logs, and come to the same state.
// Only who has missed something asks another one for it, in its own replica first.
//
// sequencing.cc has the way into the log, exchange.cc what servers send each other, execution.cc
// the way from the logs to state and answers.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/core/executor.h"
#include "protocols/calvin/core/scheduler.h"
#include "protocols/calvin/core/sequencer.h"
#include "protocols/calvin/core/state_comparison.h"
#include "protocols/calvin/layout.h"
#include "protocols/calvin/procedures/procedure.h"
#include "protocols/calvin/server/batch_log.h"
#include "protocols/calvin/server/retention.h"
#include "protocols/raft/server/group_member.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"
#include "sim/world/state_fields.h"

namespace seedbed::calvin {

struct ServerOptions {
  raft::GroupOptions group;  // the voters are filled in
  Duration epoch = 10ms;
  Duration idle_epoch = 50ms;  // where nobody asks for anything
  Duration patience = 2s;      // for so long a client is kept waiting
  Epoch keep = 600;            // for so many epochs at least others may ask for what was
  // Whether a batch is executed in the replica of its leader before it is in the log for good.
  bool asynchronous = false;
  Rules rules = Rules();
  bool reports_retention = false;  // in probes, for the check Retains
};

class Server final : public Process, private raft::GroupService {
 public:
  Server(Env& env, Layout layout, ServerOptions options);

  void start() override;

 private:
  // --- server.cc: the partition's log ---
  void apply(const raft::Entry& command) override;
  std::string snapshot() const override;
  bool restore(std::string_view state) override;
  void kept(std::string_view state) override;
  void lead(raft::Term term) override;
  bool deposed(raft::Term term) override;
  // Goes on from there, unless it is further already.
  void install(Checkpoint checkpoint);
  // Schedules the batches of its own log that the executor has not had yet.
  void schedule_own_log();

  // --- description.cc ---
  void describe_checkpoint(StateOrigin origin, std::string_view snapshot) const;
  void report_retained();

  // --- sequencing.cc ---
  Request request_of(const wire::Submit::Request& asked) const;
  // These block.
  Result<wire::Submit::Response> on_submit(const wire::Submit::Request& request);
  Result<wire::Submit::Response> run_beside(const wire::Submit::Request& asked,
                                            const Operation& operation);
  std::optional<Request> declare_footprint(Request request, const Operation& operation);
  Result<std::vector<Value>> peek(const std::vector<std::string>& keys, bool ask_others);
  Result<std::vector<Value>> ask_for_values(Partition partition,
                                            const std::vector<std::string>& keys);
  [[noreturn]] void keep_sequencing();
  void put_in_order_again(Request request);

  Duration until_next_epoch();
  bool open_epoch();
  void hand_in();
  void find_restarts();

  // --- exchange.cc ---
  void listen();
  void send_batches(NodeId to, Epoch first, Epoch last);
  void take_at_once(std::string_view bytes);
  void on_batches(const wire::Batches& message);
  void on_ask(NodeId from, const wire::Ask& message);
  void send_reads(NodeId to, const TxnId& id, const Reads& reads);
  void tell_all(const Values& writes);
  // Whether there is work that cannot go on, unless others send something.
  bool waits_for_others() const;
  [[noreturn]] void keep_asking();
  // The oldest that was missed when a partition was asked last, how often it has been missed since,
  // and how often it was asked for.
  struct Asked {
    TxnId oldest;
    size_t looks = 0;
    size_t turn = 0;
  };
  void ask(Partition partition);
  std::optional<size_t> turn_to_ask(Asked& asked, const TxnId& oldest);
  // Blocks.
  void fetch_checkpoint();

  // --- execution.cc ---
  void advance();
  void give_up(ProbeName probe, std::string_view why);
  void carry_out(const Effects& effects);
  void execute(const TxnId& id);
  void report(const TxnId& id, const Outcome& outcome);
  void report(const EpochPart& epoch);
  void end_epochs(const std::vector<State>& epochs);
  void answer(const Request& request, const Outcome& outcome);
  static wire::Submit::Response response_to(const Request& request, const Outcome& outcome);
  Participant participant() const;

  // An operation for which a client waits here.
  struct Waiting {
    size_t requests = 0;  // copies of it
    std::optional<wire::Submit::Response> answer;
  };
  using OperationName = std::pair<uint32_t, uint64_t>;  // the client, its number

  Env& env_;
  Layout layout_;
  ServerOptions options_;
  Partition self_;

  Sequencer sequencer_;
  BatchLog log_;
  Scheduler scheduler_;
  Executor executor_;
  Retention retention_;
  StateComparison comparison_;
  raft::GroupMember member_;

  bool leads_ = false;
  Epoch opened_ = 0;  // as a leader: the last epoch whose batch was proposed
  NodeTime opened_at_{};
  std::set<RequestName> declaring_;  // restarts whose footprint is being looked for
  Signal requested_;                 // there may be something to put in order

  std::map<OperationName, Waiting> waiting_;
  Signal answered_;

  std::vector<Asked> batches_asked_;  // by partition
  std::vector<Asked> reads_asked_;    // the same
  Signal missed_;                     // it may wait for others now
  // The last effects and probes, kept for their memory.
  Effects effects_;
  wire::Locked locked_;
  wire::Entered entered_;
  wire::Executed executed_;
  bool late_ = false;  // batches were asked for, and have not come
  bool fetching_ = false;
  bool giving_up_ = false;
  uint64_t reported_ = 0;  // the state that was reported last
};

}  // namespace seedbed::calvin
