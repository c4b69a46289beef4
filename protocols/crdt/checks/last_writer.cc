#include "protocols/crdt/checks/last_writer.h"

#include <fmt/format.h>

#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {

void LatestWriteWins::on_event(const TraceEvent& event) {
  history_->follow(event);
  const auto* shown = payload_as<wire::Shown>(event);
  if (shown == nullptr) return;
  for (const wire::Object& object : shown->objects()) {
    if (type_of(object.key()) != "register") continue;
    evaluated();
    const auto writes = history_->concurrent_writes(object.key(), version_from(shown->seen()));
    const Deed* winner = last_by_stamp(writes);
    if (winner != nullptr && winner->stamp > writes.back()->stamp)
      lost(event, *winner, *writes.back());
  }
}

void LatestWriteWins::lost(const TraceEvent& event, const Deed& winner, const Deed& later) {
  const auto made = [](const Deed& write) {
    return fact(write,
                fmt::format("makes {}, stamped {} ms", write.in_words(), write.stamp / 1000));
  };
  excuse_by(
      "CRDT-W5", CheckStatus::kViolation,
      fmt::format(
          "{} on n{} loses to a write that n{} made {} ms earlier, with a time stamp {} ms later",
          later.in_words(), number(later.node), number(winner.node),
          (later.time - winner.time) / 1ms, (winner.stamp - later.stamp) / 1000),
      {made(winner), made(later), fact(event, "has both, and shows the first")}, event.index,
      {.actual = in_quotes(winner.argument),
       .expected = in_quotes(later.argument) + ", which was written last",
       .decided = made(winner)});
}

}  // namespace seedbed::crdt
