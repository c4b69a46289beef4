// Transcript: runs schedules of Calvin's core that are written as text. It has one replica of two
// partitions, p0 and p1, each with a scheduler and an executor. A script delivers batches and
// delays chosen steps, and the transcript records what happens.
//
//   Transcript transcript;
//   transcript.perform("batch p0 1 at p1 A:r=x@0:w=y@1");      // returns the effects
//
//   batch P EPOCH [at P] [TXN...]   P's batch arrives at both partitions, or at one. TXN: a name,
//                                   its read set and its write set; a key's partition follows the @
//   slow TXN, finish TXN            the procedure runs until `finish`, on every partition
//   hold P, let P                   P's remote reads are delayed until `let`
//   mutant NAME                     before the first batch
//
// A procedure writes to each key the values that it has read, followed by the transaction's name.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "protocols/calvin/core/executor.h"
#include "protocols/calvin/core/scheduler.h"

namespace seedbed::calvin {

class Transcript {
 public:
  Transcript();

  std::string perform(const std::string& command);

 private:
  struct Server {
    Scheduler scheduler;
    Executor executor;
  };

  void begin(const Rules& rules);
  void add_batch(std::vector<std::string> words);
  void advance();
  bool advance(Partition self);
  void execute(Partition self, const TxnId& id);
  std::string name_of(const TxnId& id) const;
  void say(Partition self, const std::string& what);

  std::vector<Server> servers_;
  std::map<TxnId, std::string> names_;
  std::set<std::string> slow_;
  std::vector<std::pair<Partition, TxnId>> waiting_;  // for their procedures to end
  std::set<Partition> held_;
  std::vector<std::pair<Partition, Share>> held_shares_;
  std::string said_;
};

}  // namespace seedbed::calvin
