// The writers and the excerpts, on a run that is written down event by event.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/report/export/excerpt.h"
#include "sim/report/export/run_format.h"
#include "sim/trace/recorder.h"
#include "sim/trace/trace.pb.h"
#include "tests/commands/exports/format_rules.h"

namespace seedbed {
namespace {

using Kind = EventKind;

constexpr NodeId kN1{1};
constexpr NodeId kN2{2};
constexpr NodeId kC3{3};
constexpr uint64_t kMs = 1'000'000;

// Event k happens at k milliseconds.
ExportedRun exported(const std::vector<TraceEvent>& events,
                     const std::vector<std::string>& nodes = {"n1", "n2", "c3"}) {
  trace::Header header;
  header.set_scenario_name("demo");
  for (const std::string& node : nodes) header.add_nodes(node);
  std::string bytes;
  Recorder recorder(header, [&](std::string_view more) { bytes += more; });
  int64_t index = 0;
  for (TraceEvent event : events) {
    event.index = EventIndex{static_cast<uint64_t>(++index)};
    event.time = kStart + index * 1ms;
    recorder.on_event(event);
  }
  recorder.finish("pass", {});
  TraceReader reader(bytes, "demo");
  return read_exported_run(reader, {});
}

ExportedRun eventful_run() {
  const auto loss = static_cast<uint64_t>(DropReason::kLoss);
  return exported({
      {.kind = Kind::kInvoke, .node = kC3, .id = 1, .bytes = "put(x)"},
      {.kind = Kind::kInvoke, .node = kC3, .id = 2, .bytes = "get(x)"},
      {.kind = Kind::kSend, .node = kC3, .peer = kN1, .id = 1, .name = "Put"},
      {.kind = Kind::kFaultBegin, .node = kN1, .id = 1, .name = "partition", .bytes = "n1 | n2"},
      {.kind = Kind::kReceive, .node = kN1, .peer = kC3, .id = 1, .name = "Put"},  // 5
      {.kind = Kind::kSend, .node = kN1, .peer = kN2, .id = 2, .name = "Copy"},
      {.kind = Kind::kCrash, .node = kN2},
      {.kind = Kind::kReturn, .node = kC3, .id = 1, .bytes = "put(x) ok"},
      {.kind = Kind::kDrop, .node = kN1, .peer = kN2, .id = 2, .value = loss, .name = "Copy"},
      {.kind = Kind::kStart, .node = kN2},  // 10
      {.kind = Kind::kReceive, .node = kN1, .peer = kC3, .id = 1, .value = 1, .name = "Put"},
      {.kind = Kind::kSend, .node = kN2, .peer = kN1, .id = 3, .name = "Hello"},
  });
}

std::vector<uint64_t> numbers_of(const ExportedRun& run) {
  std::vector<uint64_t> numbers;
  numbers.reserve(run.events.size());
  for (const ExportedEvent& event : run.events) numbers.push_back(number(event.index));
  return numbers;
}

TEST(Perfetto, HasASliceForWhatLastsAndAFlowForEachCopy) {
  const PerfettoView view = read_perfetto(write_perfetto(eventful_run()));
  EXPECT_EQ(view.slices, (std::vector<PerfettoItem>{
                             PerfettoItem{"c3/operations", "put(x)", 1 * kMs, 8 * kMs},
                             PerfettoItem{"c3/operations", "get(x)", 2 * kMs, 12 * kMs},
                             PerfettoItem{"world/faults", "partition n1 | n2", 4 * kMs, 12 * kMs},
                             PerfettoItem{"n2/state", "down", 7 * kMs, 10 * kMs}}));
  EXPECT_EQ(view.flows, (std::vector<std::string>{"c3/messages -> n1/messages",
                                                  "n1/messages -> n2/never arrived",
                                                  "c3/messages -> n1/messages"}));
}

TEST(Perfetto, ClipsSlicesAndFlowsToAWindow) {
  ExportedRun run = eventful_run();
  keep_between(run, kStart + 9ms, kStart + 11ms);
  const PerfettoView view = read_perfetto(write_perfetto(run));
  EXPECT_EQ(view.slices.size(), 3U);
  EXPECT_EQ(std::ranges::count(view.slices, (PerfettoItem{"n2/state", "down", 9 * kMs, 10 * kMs})),
            1);
  EXPECT_EQ(view.flows, (std::vector<std::string>{}));
  EXPECT_EQ(std::ranges::count(view.instants,
                               (PerfettoItem{"world/verdict", "left out: 8 events before 0.009 s",
                                             9 * kMs, 9 * kMs})),
            1);
}

TEST(Shiviz, AReceiveTakesTheClockOfItsSendAndADropTakesNone) {
  using Clock = std::map<std::string, uint64_t>;
  std::map<std::string, Clock> clocks;
  for (const ShivizLine& line : read_shiviz(write_shiviz(eventful_run())))
    clocks[line.text] = line.clock;
  EXPECT_EQ(clocks["0.005 s receives Put from c3"], (Clock{{"c3", 3}, {"n1", 1}}));
  EXPECT_EQ(clocks["0.011 s receives Put (duplicate) from c3"], (Clock{{"c3", 3}, {"n1", 4}}));
  EXPECT_EQ(clocks["0.010 s START"], (Clock{{"n2", 2}}));
}

TEST(Mermaid, DrawsEachMessageWhereItEnds) {
  EXPECT_EQ(read_mermaid(write_mermaid(eventful_run())),
            (std::vector<std::string>{
                "Note over n1,c3: run demo, seed 0\npass", "Note over c3: 0.001 s put(x)",
                "Note over c3: 0.002 s get(x)",
                "Note over n1,c3: 0.004 s fault begins: partition n1 | n2", "c3->>n1: 0.005 s Put",
                "Note over n2: 0.007 s CRASH", "Note over c3: 0.008 s put(x) ok",
                "n1--xn2: 0.009 s Copy (dropped: loss)", "Note over n2: 0.010 s START",
                "c3->>n1: 0.011 s Put (duplicate)", "n2--)n1: 0.012 s Hello (arrival not shown)"}));
}

TEST(Excerpt, TheCausalPastFollowsMessagesAndKeepsFaultsAndDrops) {
  ExportedRun run = eventful_run();
  keep_causal_past(run, std::vector<TraceEvent>{{.index = EventIndex{11}, .node = kN1}});
  EXPECT_EQ(numbers_of(run), (std::vector<uint64_t>{1, 2, 3, 4, 5, 6, 9, 11}));
  EXPECT_EQ(run.left_out,
            (std::vector<std::string>{"4 events outside the causal past of event 11"}));
}

TEST(Excerpt, ALimitKeepsTheLastEventsAndNamesWhatStillLasts) {
  ExportedRun run = eventful_run();
  keep_last(run, 4);
  EXPECT_EQ(numbers_of(run), (std::vector<uint64_t>{9, 10, 11, 12}));
  EXPECT_EQ(
      preamble_of(run),
      (std::vector<std::string>{"pass", "left out: 8 events before 0.009 s, beyond the limit of 4",
                                "since 0.002 s: c3 get(x)", "since 0.004 s: partition n1 | n2",
                                "since 0.007 s: n2 down"}));
  EXPECT_EQ(read_shiviz(write_shiviz(run)).size(), 10U);
}

TEST(Formats, KeepHostileTextAsText) {
  const std::string text = "a;\"b\" #35; <br> %%{x}%% $$y$$ `z` &lt; style:#1; ﬂ°°60¶ß";
  const std::string broken = "new\nline\r\xff\x1b\u2028end";
  const ExportedRun run =
      exported({{.kind = Kind::kInvoke, .node = kN1, .id = 1, .bytes = text},
                {.kind = Kind::kInvoke, .node = kN2, .id = 2, .bytes = broken},
                {.kind = Kind::kSend, .node = kN2, .peer = kC3, .id = 1, .name = "<b>;"}},
               {"a \"b\";", "a_\"b\"#", "world"});
  const std::string shown = "new line \\xff\\x1b\u2028end";
  const std::vector<std::string> statements = read_mermaid(write_mermaid(run));
  EXPECT_EQ(std::ranges::count(statements, "Note over a \"b\";: 0.001 s " + text), 1);
  EXPECT_EQ(std::ranges::count(statements, "Note over a_\"b\"#: 0.002 s " + shown), 1);
  const std::vector<ShivizLine> lines = read_shiviz(write_shiviz(run));
  ASSERT_EQ(lines.size(), 5U);
  EXPECT_TRUE(some_line_has({lines[2].text}, text));
  EXPECT_NE(lines[2].host, lines[3].host);
  const PerfettoView view = read_perfetto(write_perfetto(run));
  EXPECT_EQ(view.slices.at(0).name, text);
  EXPECT_EQ(view.slices.at(1).name, shown);
}

TEST(Mermaid, AFullDiagramOfReservedCharactersStaysWithinMermaidsLimit) {
  const std::string text(500, '~');
  const std::vector<TraceEvent> events(find_run_format("mermaid")->max_events,
                                       {.kind = Kind::kInvoke, .node = kN1, .bytes = text});
  EXPECT_EQ(read_mermaid(write_mermaid(exported(events))).size(), events.size() + 1);
}

}  // namespace
}  // namespace seedbed
