#include "sim/play/listed_faults.h"

#include <fmt/format.h>

#include <utility>

#include "sim/core/join.h"
#include "sim/report/sections.h"
#include "sim/world/sites.h"
#include "sim/world/stray_delay.h"

namespace seedbed::play {
namespace {

ListedFault lasting_fault(const ReportInput& run, const run::PlannedFault& line) {
  ListedFault fault{.planned = &line,
                    .name = line.fault(),
                    .text = join_with(line.target(), " "),
                    .nodes = {line.target().begin(), line.target().end()},
                    .others = {line.other().begin(), line.other().end()}};
  if (const StoredEvent* begin = first_event_about(run, EventKind::kFaultBegin, line.id())) {
    fault.begin = begin->time;
    fault.text = begin->caption;
    // A fault without targets applies to the current leader.
    if (fault.nodes.empty()) fault.nodes.push_back(node_name(run, begin->node));
    std::erase(fault.others, fault.nodes.front());
  }
  if (const StoredEvent* end = first_event_about(run, EventKind::kFaultEnd, line.id()))
    fault.end = end->time;
  return fault;
}

ListedFault message_fault(const PlayedRun& run, const run::ChosenFault& line,
                          const StoredEvent& send) {
  const std::string from = node_name(run.input(), send.node);
  const std::string to = node_name(run.input(), send.peer);
  ListedFault fault{.chosen = &line,
                    .name = "message_loss",
                    .text = fmt::format("{} from {} to {}", send.caption, from, to),
                    .nodes = {from},
                    .others = {to},
                    .begin = send.time,
                    .end = send.time};
  if (line.site() == sites::kLate.name()) {
    fault.name = "late_message";
    fault.text += fmt::format(", {} ms", stray_for(line.has_value() ? line.value() : 1) / 1ms);
  }
  return fault;
}

}  // namespace

std::vector<ListedFault> listed_faults(const PlayedRun& run) {
  std::vector<ListedFault> faults;
  for (const run::PlannedFault& line : run.wanted().script.fault())
    faults.push_back(lasting_fault(run.input(), line));
  for (const run::ChosenFault& line : run.recorded().script.choice()) {
    if (line.site() != sites::kLoss.name() && line.site() != sites::kLate.name()) continue;
    if (const StoredEvent* send = run.send_of({.scope = line.scope(), .ordinal = line.ordinal()}))
      faults.push_back(message_fault(run, line, *send));
  }
  return faults;
}

std::vector<ListedFault> previewed_faults(const PlayedRun& run, const Edit& edit,
                                          const Preview& preview) {
  std::vector<ListedFault> faults;
  for (const run::PlannedFault& line : edit.reproducer.script.fault()) {
    ListedFault fault = lasting_fault(preview.input(), line);
    const ListedFault before = lasting_fault(run.input(), line);
    if (fault.begin == kNever) {
      if (before.begin > preview.end()) fault = before;
    } else if (fault.end == kNever && !line.for_good()) {
      const bool keeps_end = before.begin == fault.begin && before.end > preview.end();
      fault.end = keeps_end ? before.end : run.end_of_faults();
    }
    faults.push_back(std::move(fault));
  }
  for (ListedFault& fault : listed_faults(run)) {
    if (fault.chosen != nullptr && fault.begin < edit.unchanged_before)
      faults.push_back(std::move(fault));
  }
  return faults;
}

}  // namespace seedbed::play
