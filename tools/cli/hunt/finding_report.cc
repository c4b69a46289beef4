#include "tools/cli/hunt/finding_report.h"

#include "sim/driver/cycle.h"
#include "sim/explore/worker_process.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/run/small_run.h"

namespace seedbed {
namespace {

std::unique_ptr<ShownRun> shown_run_of(const CampaignFinding& finding, const Scenario& scenario,
                                       const Context& context) {
  const bool is_recorded = finding.guided || !finding.reproducer.empty();
  return show_run(is_recorded ? *Cycle(context.driver(/*is_quiet=*/true))
                                     .confirm(finding, scenario, Cycle::Comparison::kOfVerdicts)
                                     .reproducer
                              : Reproducer{resolve(scenario, finding.seed), finding.seed},
                  is_recorded, finding.check, context);
}

// A shrunk run has too few writes to show who led, and how much was lost. Null unless `shown` is
// the run of a cluster, and may have been shrunk.
std::unique_ptr<ShownRun> unshrunk_run_of_cluster(CampaignFinding finding, const Scenario& scenario,
                                                  const RunResult& shown, const Context& context) {
  if (shown.leaders.acknowledged_writes == 0 || finding.reproducer.empty() ||
      (finding.guided && finding.recording.empty()))
    return nullptr;
  finding.reproducer.clear();
  std::unique_ptr<ShownRun> unshrunk = shown_run_of(finding, scenario, context);
  const RunResult& result = unshrunk->input().result;
  const bool is_alike = result.verdict == shown.verdict && result.trace_hash != shown.trace_hash;
  return is_alike ? std::move(unshrunk) : nullptr;
}

}  // namespace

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
    const std::unique_ptr<ShownRun> shown = shown_run_of(finding, scenario, context);
    const ShownRun& whole = *shown;
    ReportInput input = whole.input();
    if (verdict_name(input.result) != finding.verdict) return;
    if (const auto unshrunk = unshrunk_run_of_cluster(finding, scenario, input.result, context)) {
      ReportInput with_leaders = unshrunk->input();
      with_leaders.small = &input;
      return void(parent.send(render_brief(with_leaders, kLinesOfFinding)));
    }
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
