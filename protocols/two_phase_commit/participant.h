// Participant: keeps a share of the keys, and takes part in transactions on them.
//
//   working   a transaction takes locks and changes data in place; the participant may still abort
//             it, whenever it likes: when an older transaction wounds it, or nobody asks for its
//             vote ...
//   in doubt  ... until it has voted YES. From then on it waits for the decision, whatever happens:
//             crash, restart, silence. It asks for it: the coordinator, and if that is silent, the
//             other participants (cooperative termination: BHG, section 7.4).
//   decided   committed or aborted; remembered until nobody can ask for it any more.
//
// The code is in direct style: it blocks where it waits, on fibers of its own. After each wait it
// looks again at whatever it goes by: the transaction may have been aborted meanwhile, or decided.
#pragma once

#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "protocols/parts/machine/machine_log.h"
#include "protocols/two_phase_commit/directory.h"
#include "protocols/two_phase_commit/records.h"
#include "protocols/two_phase_commit/rules.h"
#include "protocols/two_phase_commit/two_phase_commit.pb.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"
#include "sim/world/shown_state.h"

namespace seedbed::two_phase_commit {

// What an operator may order: to decide whatever is in doubt here, without the coordinator.
inline constexpr std::string_view kHeuristicCommit = "heuristic_commit";
inline constexpr std::string_view kHeuristicAbort = "heuristic_abort";

struct ParticipantOptions {
  NodeId self{};                   // its name
  Duration lock_wait = 300ms;      // then a transaction that waits for a lock is aborted
  Duration idle = 1s;              // then one that is not voted on is aborted
  Duration inquire_after = 150ms;  // then one in doubt is asked for, first
  uint64_t checkpoint_every = 48;  // records
  Rules rules;
};

class Participant final : public Process {
 public:
  Participant(Env& env, Roles roles, ParticipantOptions options, std::unique_ptr<Journal> journal);

  void start() override;
  // kTimeOut makes the inquiry that is due first now.
  void operate(std::string_view order, NodeId about) override;

 private:
  // kCommitting: in one phase, until the disk has it.
  enum class Stage { kWorking, kWorked, kVoting, kCommitting, kInDoubt, kRead };
  // A transaction that is not decided here.
  struct Branch {
    Age age;
    uint64_t life = 0;  // tells it from an earlier branch of the same transaction
    Stage stage = Stage::kWorking;
    wire::Work::Response answer;  // to the last round
    NodeTime since{};             // the stage lasts
    // In doubt: when the next inquiry is due; nullopt during one. Until the first pause is drawn,
    // this is the latest possible time.
    std::optional<NodeTime> inquiry_due = {};
    NodeTime inquired{};  // when the last inquiry ended
    int inquiries = 0;
    uint64_t early_timeouts = 0;  // each replaces the fiber that inquires
  };

  void lock_in_doubt();
  void serve();

  // Working.
  Result<wire::Work::Response> on_work(const wire::Work::Request& request);
  // Blocks. Executes the round, unless the request is late or a duplicate.
  Result<wire::Work::Response> work_once(const Age& age, const wire::Work::Request& request);
  uint64_t begin(const Age& age, Stage stage);
  // Blocks.
  Result<wire::Work::Response> work(const Age& age, uint64_t life,
                                    const wire::Work::Request& request);
  // Blocks. False if the transaction was aborted meanwhile, or has waited for too long.
  bool lock(const Age& age, uint64_t life, const Step& step);
  // After a round that others follow.
  void keep_locks(const TxnId& id);
  // Whether that branch is still there.
  bool stands(const TxnId& id, uint64_t life) const;

  // Voting. These block, until the journal has it, or until it is certain that this is the place.
  Result<wire::Prepare::Response> on_prepare(const wire::Prepare::Request& request);
  wire::Vote vote(const TxnId& id, const wire::Prepare::Request& request);
  wire::Vote vote_read(const TxnId& id);
  Prepared prepared(const TxnId& id, const wire::Prepare::Request& request) const;
  wire::Vote vote_yes(Prepared prepared);
  wire::Vote commit_in_one_phase(Prepared prepared);

  // Deciding.
  Result<wire::Decide::Response> on_decide(const wire::Decide::Request& request);
  void settle(const TxnId& id, wire::Outcome outcome);
  // Blocks until it is durable.
  void commit(const TxnId& id);
  void abort(const TxnId& id);
  void release(const TxnId& id);
  void record(std::initializer_list<ParticipantRecord> records);
  void forget_through(NodeId coordinator, const wire::Ended& ended);

  // Waiting. All but the first on a fiber of each branch; they block.
  Result<wire::AskPeer::Response> on_peer(const wire::AskPeer::Request& request);
  void watch(TxnId id, uint64_t life);
  // `asked`: the number of earlier inquiries.
  void await_decision(const TxnId& id, int asked);
  // Returns false if `id` was not in doubt any more, or is given up.
  bool inquire(const TxnId& id, int asked);
  wire::Outcome find_out(const TxnId& id);

  // Both return nullptr if there is none.
  Branch* find_branch(const TxnId& id);
  Branch* next_to_inquire();
  void inquire_early();
  void show_timer();

  Env& env_;
  ParticipantOptions options_;
  Directory directory_;
  machine::MachineLog log_;  // its signal also tells of locks and branches
  ParticipantImage state_;
  LockTable locks_;
  std::map<TxnId, Branch> branches_;
  uint64_t lives_ = 0;
  std::optional<Age> youngest_;  // of all transactions that this incarnation has seen
  Signal round_finished_;
  ShownTimer timer_{env_};
};

}  // namespace seedbed::two_phase_commit
