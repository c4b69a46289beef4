// Handoff: moves the objects that a server holds but does not own. They are hinted writes (section
// 4.6), or keys that a join or a leave has moved to other servers (section 4.9).
#pragma once

#include "protocols/dynamo/peers.h"
#include "protocols/dynamo/replica.h"

namespace seedbed::dynamo {

// Blocks. Sends each foreign object to the owners that its hints name, or to all owners if they
// name none, and deletes it once those have stored it.
void hand_off(Env& env, Replica& replica, Peers& peers);

}  // namespace seedbed::dynamo
