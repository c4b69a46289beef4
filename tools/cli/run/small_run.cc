// A run of example requests has neither faults nor operations to remove, so it has no smaller run.
#include "tools/cli/run/small_run.h"

#include <utility>

#include "sim/driver/examples/trials.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

std::unique_ptr<ShownRun> with_context(std::unique_ptr<ShownRun> run, const Context& context) {
  if (run == nullptr) return run;
  const Reproducer& reproducer = run->reproducer();
  add_facts(run->input(), reproducer.scenario, {.passes_without = reproducer.passes_without},
            context);
  return run;
}

}  // namespace

std::unique_ptr<ShownRun> show_run(Reproducer reproducer, bool has_script, std::string_view check,
                                   const Context& context) {
  return with_context(std::make_unique<ShownRun>(std::move(reproducer), has_script, check),
                      context);
}

std::unique_ptr<ShownRun> small_run_of(const Scenario& scenario, const RunResult& result,
                                       const Context& context) {
  if (has_only_examples(scenario)) return nullptr;
  return with_context(small_run_of(scenario, result), context);
}

std::unique_ptr<ShownRun> small_run_of(const Reproducer& whole, const RunResult& result,
                                       const Context& context) {
  if (has_only_examples(whole.scenario)) return nullptr;
  return with_context(small_run_of(whole, result), context);
}

}  // namespace seedbed
