// Retention: for how long a server keeps batches, and what it has read, for other partitions. Who
// is behind must find what it has missed; or else, on disks of its own group, a state that has all
// of that already.
//
//   Retention retention(layout, self, 600);
//   retention.has_checkpoint(NodeId{4}, 700);       // on its disk
//   retention.has_checkpoint(NodeId{5}, 650);
//   retention.dispensable(1300);                    // 650: two of three can go on from there
#pragma once

#include <map>
#include <vector>

#include "protocols/calvin/core/types.h"
#include "protocols/calvin/layout.h"
#include "sim/core/ids.h"

namespace seedbed::calvin {

class Retention {
 public:
  // `keep`: so many epochs are kept in any case.
  Retention(const Layout& layout, Partition self, Epoch keep);

  // That server can go on behind that epoch, whatever happens to it.
  void has_checkpoint(NodeId server, Epoch epoch);
  // Through there nobody needs anything any more, if all through `completed` is done here.
  Epoch dispensable(Epoch completed) const;

 private:
  Epoch needless() const;

  std::vector<std::vector<NodeId>> others_;  // the groups of the other partitions
  Epoch keep_;
  std::map<NodeId, Epoch> checkpoints_;
  Epoch needless_;  // through there, by these checkpoints
};

}  // namespace seedbed::calvin
