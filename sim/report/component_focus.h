// ComponentFocus: a report's input without the events of components that have nothing to do with
// the deciding check. Components that use each other, directly or not, stay together. What the
// kit's clients tell each other is left out, too.
#pragma once

#include <vector>

#include "sim/report/report.h"

namespace seedbed {

class ComponentFocus {
 public:
  explicit ComponentFocus(const ReportInput& whole);
  ComponentFocus(const ComponentFocus&) = delete;
  ComponentFocus& operator=(const ComponentFocus&) = delete;

  const ReportInput& input() const { return input_; }

 private:
  std::vector<StoredEvent> events_;
  ReportInput input_;  // its events are `events_` if any were left out
};

}  // namespace seedbed
