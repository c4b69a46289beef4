// The table of protocols/registry.h without rows.
#include "protocols/registry.h"

std::vector<seedbed::ProtocolSpec> seedbed::all_protocols() { return {}; }
