#include "sim/play/preview.h"

#include <algorithm>
#include <set>

#include "sim/trace/reader.h"
#include "sim/trace/recorder.h"

namespace seedbed::play {
namespace {

// The page places a message by the time of its arrival, so a preview goes a little further.
Time end_of_preview(const PlayedRun& run, Time shown) {
  constexpr uint64_t kEventsAhead = 200;
  constexpr Duration kTimeAhead = 100ms;
  const Time next = shown + std::chrono::microseconds(1);
  const EventIndex ahead{number(run.last_event_before(next)) + kEventsAhead};
  return std::min(run.time_after(ahead), next + kTimeAhead);
}

// Records all events from `first` on, and those earlier ones to which the page refers.
class PreviewFilter final : public EventSink {
 public:
  PreviewFilter(Recorder& recorder, const PlayedRun& run, EventIndex first)
      : recorder_(recorder), first_(first), in_flight_(run.messages_in_flight(first)) {}

  void on_event(const TraceEvent& event) override {
    constexpr EventKinds kListed(EventKind::kInvoke, EventKind::kReturn, EventKind::kFaultBegin,
                                 EventKind::kFaultEnd);
    has_ended_ = has_ended_ || event.kind == EventKind::kEnd;
    if (has_ended_) return;
    if (event.index >= first_ || kListed.contains(event.kind) ||
        (event.kind == EventKind::kSend && in_flight_.contains(event.id)))
      recorder_.on_event(event);
  }

 private:
  Recorder& recorder_;
  EventIndex first_;
  std::set<uint64_t> in_flight_;
  bool has_ended_ = false;
};

}  // namespace

Preview::Preview(Runner& runner, const PlayedRun& run, const Edit& edit, EventIndex checkpoint)
    : log_(run.input().protocol), input_(run.input()) {
  ProtocolSpec unchecked = input_.protocol;
  unchecked.checks.clear();
  unchecked.make_coverage = nullptr;
  Scenario scenario = edit.reproducer.scenario;
  scenario.protocol = &unchecked;

  Recorder recorder(trace::Header(), [this](std::string_view bytes) { trace_ += bytes; });
  // Captions that have a memory must see every event.
  PreviewFilter filter(recorder, run, unchecked.make_caption ? kNoEvent : checkpoint);
  const RunResult result = runner.run(scenario, edit.reproducer.seed,
                                      {.watchers = {&filter},
                                       .script = &edit.reproducer.script,
                                       .enough = Enough{.time = end_of_preview(run, edit.shown)}});
  recorder.flush();

  TraceReader reader(trace_, "the trace of the preview");
  replay(reader, {&log_});
  input_.events = log_.events();
  last_event_ = EventIndex{result.events - 1};  // without the event of the stop
  end_ = result.end;
  shows_action_ = result.run_end == RunEnd::kStopped && edit.has_fired_in(input_);
}

}  // namespace seedbed::play
