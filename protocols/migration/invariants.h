// The committed state of each kind of store, for the checks of moves
// (protocols/parts/mover/checks/invariants.h).
#pragma once

#include <memory>
#include <vector>

#include "protocols/parts/mover/checks/store_view.h"

namespace seedbed::migration {

// Of `primary_backup` with these replicas. An entry counts when the first replica applies it; that
// system's check AppliedStays says whether it was committed then.
std::unique_ptr<mover::StoreView> make_primary_backup_view(const std::vector<NodeId>& replicas,
                                                           movable::Ranges owned);
// Of `raft` as a RaftTarget.
std::unique_ptr<mover::StoreView> make_raft_view(const std::vector<NodeId>& members);

}  // namespace seedbed::migration
