#include "protocols/crdt/checks/names.h"

#include <fmt/format.h>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {

void NamesGivenTwice::on_event(const TraceEvent& event) {
  ExcusedChecker::on_event(event);
  if (event.kind != EventKind::kProbe) return;
  if (const auto* shown = payload_as<wire::Shown>(event)) {
    const clocks::VersionVector seen = version_from(shown->seen());
    clocks::VersionVector& had = had_[event.node];
    if (given_again_.empty() && !seen.contains(had)) {
      given_again_.push_back(fact(event, fmt::format("has {}, and others believe that it has {}",
                                                     to_string(seen), to_string(had))));
    }
    had.merge(seen);
    known_.merge(seen);
  }
  const auto* made = payload_as<wire::Made>(event);
  if (made == nullptr || !given_again_.empty()) return;
  const clocks::Dot dot = dot_from(made->name());
  if (!known_.contains(dot)) return;
  given_again_.push_back(fact(
      event,
      fmt::format("calls an update {}, which others take for an earlier one", to_string(dot))));
}

std::optional<Excuse> NamesGivenTwice::excuse(const CheckResult& /*broken*/) {
  if (given_again_.empty()) return std::nullopt;
  return Excuse{.weakness = "CRDT-A1",
                .because = "a replica that had lost its disk went on under its old name",
                .facts = given_again_};
}

}  // namespace seedbed::crdt
