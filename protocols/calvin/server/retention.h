// Retention: decides how long a server keeps batches and remote reads for other partitions. A
// lagging server must be able to get either the data that it missed, or a checkpoint from its own
// group that makes the data unnecessary.
//
//   Retention retention(layout, self, 600);
//   retention.has_checkpoint(NodeId{4}, 700);       // n4 has a durable checkpoint of epoch 700
//   retention.has_checkpoint(NodeId{5}, 650);
//   retention.dispensable(1300);                    // 650: two of three can resume there
#pragma once

#include <map>
#include <vector>

#include "protocols/calvin/core/types.h"
#include "protocols/calvin/layout.h"
#include "sim/core/ids.h"

namespace seedbed::calvin {

class Retention {
 public:
  // The last `keep` epochs are always retained.
  Retention(const Layout& layout, Partition self, Epoch keep);

  // Records that `server` has a durable checkpoint of `epoch`, and will never resume from an
  // earlier one.
  void has_checkpoint(NodeId server, Epoch epoch);
  // The last epoch whose data may be dropped, if `completed` is this server's last complete epoch.
  Epoch dispensable(Epoch completed) const;

 private:
  Epoch checkpointed_by_majorities() const;

  std::vector<std::vector<NodeId>> others_;  // the groups of the other partitions
  Epoch keep_;
  std::map<NodeId, Epoch> checkpoints_;
  Epoch checkpointed_;  // cached result of checkpointed_by_majorities()
};

}  // namespace seedbed::calvin
