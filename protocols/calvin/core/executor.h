// Executor: what one server does with the transactions of the order, phase by phase (section 3.2).
//
//   1. it finds out who takes part, and who writes: those are active
//   2. it reads what it has of the read set, under its locks
//   3. it shares that with all active participants; who is not active is done now
//   4. it collects what the others have read
//   5. it runs the procedure, all of it, and writes what is its own
//
// Nobody asks anybody whether to commit: all active participants have read the same, and so come to
// the same end. Several epochs are under way at once.
//
//   executor.enter(*scheduler.next());
//   const Effects effects = executor.take_effects();
//   for (const Share& share : effects.shares) send it to its readers;
//   for (const TxnId& id : effects.ready) executor.finish(id, run(executor.at(id)));
//
// Pure: the procedures themselves are run by the shell.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/lock_manager.h"
#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/scheduler.h"
#include "protocols/calvin/core/store.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// What a participant has read. Whoever has another order before that transaction, as it may be
// until an epoch is settled, has no use for it.
struct Reads {
  uint64_t order = 0;  // the digest of the order up to the end of the epoch
  Values values;

  bool operator==(const Reads&) const = default;
};

// Phase 3: to whom it is told.
struct Share {
  TxnId id;
  std::set<Partition> to;
  Reads reads;

  bool operator==(const Share&) const = default;
};

struct Effects {
  std::vector<TxnId> locked;  // have got all of their locks, in that order
  std::vector<Share> shares;  // to be sent
  std::vector<TxnId> ready;   // phase 5: to be run, and finished
  std::vector<State> epochs;  // that are complete
  bool operator==(const Effects&) const = default;
};

// All that a server must find again to go on behind an epoch.
struct Checkpoint {
  Epoch epoch = 0;
  uint64_t order = 0;  // a digest of it up to there
  Data data;
  std::map<TxnId, Reads> shared;  // lately; somebody may still ask for it

  bool operator==(const Checkpoint&) const = default;
};
std::string encode(const Checkpoint& checkpoint);
std::optional<Checkpoint> decode_checkpoint(std::string_view bytes);

struct EncodedCheckpoint {
  State state;        // its epoch, and hash_of() its data
  std::string bytes;  // as encode() has it
};

struct ExecutorOptions {
  Partition self{};
  uint32_t partitions = 1;
  Rules rules = Rules();

  bool operator==(const ExecutorOptions&) const = default;
};

class Executor {
 public:
  explicit Executor(ExecutorOptions options, Checkpoint checkpoint = {});

  // --- Inputs ---

  // The next epoch. Of its transactions, those that concern this partition.
  void enter(EpochPart epoch);
  // Phase 4: what another participant has read.
  void receive(const TxnId& id, Partition from, Reads reads);
  // Phase 5 is over, and this is what was written, here and elsewhere.
  void finish(const TxnId& id, const Values& writes);
  // What is written without a place in the order (Rules::orders).
  void overwrite(const Values& writes);
  // Nobody asks any more for what it has shared up to there.
  void forget_through(Epoch epoch);
  // Epochs up to there are settled: only these become complete.
  void settle(Epoch epoch) { settled_ = epoch; }

  // --- Effects ---

  Effects take_effects();
  // The same in place of what `effects` has, whose memory is used again. False if there are none.
  bool take_effects(Effects* effects);

  // --- State ---

  // A transaction that is under way.
  struct Running {
    Request request;
    uint64_t order = 0;  // as in Reads
    Participants participants;
    bool locked = false;
    Values reads;                 // collected so far
    std::set<Partition> missing;  // who has not told yet what it has read
    bool operator==(const Running&) const = default;
  };
  // Of a transaction that is ready.
  const Running& at(const TxnId& id) const { return running_.at(id); }
  bool is_running(const TxnId& id) const { return running_.contains(id); }
  // Whether anything is under way.
  bool is_busy() const { return !running_.empty(); }

  // What is waited for in phase 4, of the oldest transactions.
  struct Missing {
    TxnId id;
    Partition from{};
  };
  std::vector<Missing> missing() const;
  // What this server has shared of that transaction; nothing if it has not come to it, or does not
  // remember.
  std::optional<Reads> shared(const TxnId& id) const;

  // The values that this server has read for other partitions and still keeps, encoded.
  const FlatMap<TxnId, std::string>& retained_reads() const { return shared_; }
  // The digest of the order through the last complete epoch.
  uint64_t order() const { return order_; }

  const Store& store() const { return store_; }
  // The state behind the last complete epoch. Nobody stops for it.
  Checkpoint checkpoint() const;
  // The same, and quicker than to encode that.
  EncodedCheckpoint encoded_checkpoint() const;

  uint64_t fingerprint() const;
  bool operator==(const Executor&) const = default;

 private:
  void begin(Sequenced&& one, uint64_t order);
  void read(const TxnId& id);
  void write(Epoch epoch, const Values& writes);
  void complete_epochs();
  Values read_own(const KeySet& keys) const;

  ExecutorOptions options_;
  LockManager locks_;
  Store store_;
  FlatMap<Epoch, uint64_t> orders_;  // the digests of epochs that are not complete
  uint64_t order_ = 0;               // up to the last complete one
  Epoch entered_ = 0;
  Epoch settled_ = 0;
  std::map<TxnId, Running> running_;
  FlatMap<std::pair<TxnId, Partition>, Reads> early_;  // of transactions that have not begun here
  // Encoded: each goes into many checkpoints, and few are asked for.
  FlatMap<TxnId, std::string> shared_;
  Effects effects_;
};

}  // namespace seedbed::calvin
