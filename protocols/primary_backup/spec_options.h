// The options of the service's scenarios: their defaults and ranges.
#pragma once

#include <vector>

#include "protocols/primary_backup/primary_backup.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::primary_backup {

const wire::Options& default_options();
std::vector<OptionSpec> option_specs();

}  // namespace seedbed::primary_backup
