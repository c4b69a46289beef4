// The events that the report of a failure is about, for its own sections and for other views.
#pragma once

#include "sim/report/report.h"
#include "sim/report/scene.h"

namespace seedbed {

struct FailureStory {
  Scene scene;                    // points into the events of the input
  EventIndex noticed = kNoEvent;  // kNoEvent: the failure has no single moment
  std::vector<Fact> facts;        // those of the deciding check, and the event that it blames
};

// The scene has the facts and at most `rows` further rows. With `details`, it may also have probes.
FailureStory failure_story(const ReportInput& input, size_t rows, bool details);

// The event after which nothing matters; beyond all events if the failure has no single moment.
EventIndex end_of_story(const ReportInput& input);

// The check that failed first, if that was before `check`: it lies nearer to the mistake.
const CheckResult* broken_before(const RunResult& result, const CheckResult& check);

// True if the run follows a script so short that a report can list all its faults.
bool has_short_script(const ReportInput& input);

}  // namespace seedbed
