// Stand-ins for seedbed::check_optional. A lean program can list all models, and judges only by
// those of registers.
#include "sim/check/model/method.h"
#include "sim/check/services/rules.h"
#include "tools/cli/common/partial_program.h"

namespace seedbed {
namespace {

MethodResult decide_without_parts(const LinearProblem&) { throw PartsNotLinked(); }
constexpr LinearMethod kUnlinkedMethod{.name = "not linked", .decide = decide_without_parts};

}  // namespace

const LinearMethod& list_method() { return kUnlinkedMethod; }
const LinearMethod& set_method() { return kUnlinkedMethod; }
const LinearMethod& queue_method() { return kUnlinkedMethod; }
const LinearMethod& pool_method() { return kUnlinkedMethod; }
const LinearMethod& stack_method() { return kUnlinkedMethod; }
const LinearMethod& priority_queue_method() { return kUnlinkedMethod; }
const LinearMethod& counter_method() { return kUnlinkedMethod; }
const LinearMethod& accounts_method() { return kUnlinkedMethod; }
const LinearMethod& mutex_method() { return kUnlinkedMethod; }

void check_feed(const ServiceObject&, WorkloadOutcome*) { throw PartsNotLinked(); }
void check_lease(const ServiceObject&, WorkloadOutcome*) { throw PartsNotLinked(); }
void check_job_queue(const ServiceObject&, WorkloadOutcome*) { throw PartsNotLinked(); }

}  // namespace seedbed
