#include "tools/cli/hunt/finding_report.h"

#include "sim/driver/cycle.h"
#include "sim/explore/worker_process.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/run/small_run.h"

namespace seedbed {

std::string report_of_finding(const Hunt& hunt, const CampaignFinding& finding,
                              const Context& context) {
  constexpr size_t kLinesOfFinding = 33;  // the rest of the screen is the hunt's
  const Scenario& scenario = hunt.selections[finding.scenario].scenario;
  // `merge` must not run the programs that a store from elsewhere names.
  const bool may_run = hunt.merged.is_null() || !subject_of(scenario).is_users_code;
  if (!may_run || !tells_of_a_bug(finding) || !can_be_recorded(finding) ||
      scenario.data.real_time())
    return "";
  const auto report = [&](const MessageSocket& parent) {
    discard_output();
    const bool is_recorded = finding.guided || !finding.reproducer.empty();
    const ShownRun whole(is_recorded
                             ? *Cycle(context.driver(/*is_quiet=*/true))
                                    .confirm(finding, scenario, Cycle::Comparison::kOfVerdicts)
                                    .reproducer
                             : Reproducer{resolve(scenario, finding.seed), finding.seed},
                         is_recorded, finding.check, context);
    ReportInput input = whole.input();
    if (verdict_name(input.result) != finding.verdict) return;
    const std::unique_ptr<ShownRun> small =
        is_recorded ? small_run_of(whole.reproducer(), input.result, context)
                    : small_run_of(scenario, input.result, context);
    if (small != nullptr && small->is_small()) input.small = &small->input();
    parent.send(render_brief(input, kLinesOfFinding));
  };
  Progress progress(context.terminal);
  return last_message_of(report, [&] {
    progress.show("running the finding again, for its report");
    return interrupted();
  });
}

}  // namespace seedbed
