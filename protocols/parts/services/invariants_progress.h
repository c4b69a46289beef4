// The check Progress for protocols whose services are not replicated: after healing, every client
// is served again (sim/check/replicas/progress.h). It passes if the run lacks a required service,
// because progress is then not promised.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/check/replicas/progress.h"

namespace seedbed::services {

class ServedAgain final : public Checker {
 public:
  // `complete`: true if the run has all required services.
  ServedAgain(bool complete, const std::vector<NodeId>& clients, Duration bound,
              Duration patience = {})
      : Checker("Progress"), complete_(complete), inner_("Progress", clients, bound, patience) {}
  EventKinds interests() const override { return inner_.interests(); }
  void on_event(const TraceEvent& event) override { inner_.on_event(event); }
  void finish() override {
    inner_.finish();
    const CheckResult result = inner_.result();
    evaluated(std::max<uint64_t>(result.evaluated, complete_ ? 0 : 1));
    if (!complete_ || result.status == CheckStatus::kPass) return;
    conclude(result.status, result.message, result.facts, result.event, result.contrast);
  }

 private:
  bool complete_;
  ProgressChecker inner_;
};

}  // namespace seedbed::services
