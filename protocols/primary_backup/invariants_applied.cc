// AppliedStays: nothing is applied that a later primary may lack.
#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "protocols/primary_backup/convert.h"
#include "protocols/primary_backup/invariants.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::primary_backup {
namespace {

class AppliedStays final : public Checker {
 public:
  AppliedStays(Disks disks, const AckPolicy& policy)
      : Checker("AppliedStays"), disks_(std::move(disks)), policy_(policy) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    const auto* applied = payload_as<wire::Applied>(event);
    if (applied == nullptr) return;
    const EntryId id = from_wire(applied->id());
    if (!seen_.insert({id.index, id.epoch})) return;
    evaluated();
    if (outlives_all(disks_->ends_for(id), policy_.fences())) return;
    violate(event,
            fmt::format("n{} applied entry {} of epoch {}, which a later primary may lack",
                        number(event.node), id.index, number(id.epoch)),
            {fact(event, fmt::format("applies entry {}; on the disks of{}", id.index, where(id)))},
            {.actual = fmt::format("entry {} is on the disks of{}", id.index, where(id)),
             .expected = "on so many that no replica without it can become primary" + rival(id)});
  }

 private:
  // Whoever has the best log of those without it. Epochs count before lengths.
  std::string rival(const EntryId& id) const {
    const LogEnd* best = nullptr;
    const std::vector<LogEnd> ends = disks_->ends_for(id);
    for (const LogEnd& log : ends) {
      if (!log.holds && (best == nullptr || behind(best->last, log.last))) best = &log;
    }
    if (best == nullptr) return "";
    return fmt::format("; n{} can: its log ends at entry {} of epoch {}", number(best->node),
                       best->last.index, number(best->last.epoch));
  }

  std::string where(const EntryId& id) const {
    std::string text;
    for (const LogEnd& log : disks_->ends_for(id)) {
      if (!log.holds) continue;
      text += fmt::format(" n{}", number(log.node));
    }
    return text.empty() ? " nobody" : text;
  }

  Disks disks_;
  AckPolicy policy_;
  HashSet<std::pair<Index, Epoch>> seen_;
};

}  // namespace

std::unique_ptr<Checker> make_applied_stays(Disks disks, const AckPolicy& policy) {
  return std::make_unique<AppliedStays>(std::move(disks), policy);
}

}  // namespace seedbed::primary_backup
