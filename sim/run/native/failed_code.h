// Says where the code of a protocol in C++ has crashed, looped or thrown.
//
//   result.diagnosis = diagnosis_of_failure(scheduler.end(), scheduler.failure(), "n1");
#pragma once

#include <string>

#include "sim/check/checker.h"
#include "sim/core/scheduler.h"

namespace seedbed {

// Its `output` has the call stack, a frame in each line, without the frames of the simulator and of
// the standard libraries. Call it outside of the run's memory.
Diagnosis diagnosis_of_failure(RunEnd end, const Scheduler::Failure& failure, std::string node);

}  // namespace seedbed
