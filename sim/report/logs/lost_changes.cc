#include "sim/report/logs/lost_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "sim/report/event_log.h"
#include "sim/report/sections.h"

namespace seedbed {

void lost_changes(Page& page, const ReportInput& input, EventIndex until, const Ink& ink) {
  constexpr std::string_view kRemark = "(the power cut lost ";  // the title says that already
  constexpr size_t kMaxLosses = 8;
  std::vector<const StoredEvent*> losses;
  for (const StoredEvent& event : input.events) {
    if (event.index > until) break;
    if (event.is_loss) losses.push_back(&event);
  }
  if (losses.empty()) return;
  const size_t shown = std::min(losses.size(), kMaxLosses);
  page.blank();
  page.line("  " + ink.bold("What power cuts lost") +
            (shown < losses.size() ? fmt::format(" (the last {} of {} lines)", shown, losses.size())
                                   : ""));
  for (const StoredEvent* event : std::span(losses).last(shown)) {
    std::string_view what = event->content.substr(kRemark.size());
    what.remove_suffix(1);
    page.hanging(
        fmt::format("    {:>9}  {:<3} ", seconds_text(event->time), node_name(input, event->node)),
        plain(what));
  }
}

}  // namespace seedbed
