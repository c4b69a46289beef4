// Keeps a RunStatus up to date: the phase of the run, its simulated time, and the servers that are
// not ready yet. It only watches, so the run is the same without it.
#pragma once

#include <memory>

#include "sim/os/process/host/run_status.h"
#include "sim/programs/node/shared_run.h"

namespace seedbed::programs {

// The arguments must outlive the result.
std::unique_ptr<EventSink> make_status_writer(const SharedRun& run, const Setup& setup,
                                              RunStatus& status);

}  // namespace seedbed::programs
