#include "sim/report/logs/stalled_threads.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "sim/core/stall_event.h"
#include "sim/report/event_log.h"
#include "sim/report/sections.h"

namespace seedbed {

void stalled_threads(Page& page, const ReportInput& input, EventIndex until, const Ink& ink) {
  constexpr size_t kMaxStalls = 5;
  std::vector<const StoredEvent*> stalls;
  Time end{};
  for (const StoredEvent& event : input.events) {
    if (event.index <= until) end = event.time;
    if (event.kind == EventKind::kChoice && event.name == kStallEvent &&
        event.time - Duration(static_cast<int64_t>(event.value)) <= end)
      stalls.push_back(&event);
  }
  if (stalls.empty()) return;
  const size_t shown = std::min(stalls.size(), kMaxStalls);
  page.blank();
  page.line("  " + ink.bold("Stalled threads") + ", by the end of their stall" +
            (shown < stalls.size()
                 ? fmt::format(" (the last {} of {}; shrink keeps those that matter)", shown,
                               stalls.size())
                 : ""));
  for (const StoredEvent* event : std::span(stalls).last(shown)) {
    page.hanging(
        fmt::format("    {:>9}  {:<3} ", seconds_text(event->time), node_name(input, event->node)),
        plain(event->content));
  }
}

}  // namespace seedbed
