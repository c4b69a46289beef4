// A lock that a majority of servers lease to one client. The servers keep nothing on disk.
#pragma once

#include "sim/run/protocol.h"

seedbed::ProtocolSpec lease_protocol();
