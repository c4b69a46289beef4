#include "tools/cli/maelstrom/test_page.h"

#include <functional>
#include <utility>

#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/core/join.h"
#include "sim/report/event_log.h"
#include "sim/report/page/run_page.h"
#include "sim/report/scene.h"
#include "sim/report/sections.h"
#include "sim/trace/reader.h"
#include "sim/trace/trace.pb.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::maelstrom {
namespace {

template <class... Arguments, class Callback>
void append_callback(std::function<void(Arguments...)>& chain, Callback callback) {
  chain = [first = std::move(chain), callback](Arguments... arguments) {
    if (first) first(arguments...);
    callback(arguments...);
  };
}

trace::Header header_of_test() {
  trace::Header header;
  header.set_protocol("maelstrom");
  return header;
}

RunResult result_of_test(const harness::Report& report) {
  RunResult result{.verdict = report.validity == harness::Validity::kValid ? Verdict::kPass
                              : report.validity == harness::Validity::kInvalid
                                  ? Verdict::kViolation
                                  : Verdict::kInconclusive,
                   .reason = join_with(report.findings, "; "),
                   .trace_hash = report.trace_hash,
                   .end = kStart + report.virtual_time,
                   .run_end = RunEnd::kCompleted};
  for (const harness::Op& op : report.history) {
    result.operations.ok += op.ok() ? 1 : 0;
    result.operations.fail += op.outcome == Outcome::kFail ? 1 : 0;
    result.operations.info += op.outcome == Outcome::kInfo ? 1 : 0;
  }
  return result;
}

}  // namespace

TestPage::TestPage(const TestRequest& request)
    : request_(request),
      recorder_(header_of_test(), [this](std::string_view bytes) { trace_ += bytes; }) {
  for (const std::string& name : request.settings.nodes) node_named(name);
}

void TestPage::observe(harness::Observers& observers) {
  const auto messages = [this](EventKind kind) {
    return [this, kind](Time now, const std::string& line) {
      now_ = now;
      on_message(kind, line);
    };
  };
  append_callback(observers.on_send, messages(EventKind::kSend));
  append_callback(observers.on_receive, messages(EventKind::kReceive));
  append_callback(observers.on_drop, messages(EventKind::kDrop));
  append_callback(observers.on_stderr,
                  [this](size_t server, std::string_view text) { on_stderr(server, text); });
  append_callback(observers.on_op,
                  [this](Time now, const harness::Op& op, const std::string& client) {
                    now_ = now;
                    op.nemesis_value ? on_nemesis(op) : on_operation(op, client);
                  });
}

void TestPage::emit(TraceEvent event) {
  event.index = EventIndex{++events_};
  event.time = now_;
  if (event.cause == kNoEvent && event.node != kWorld) event.cause = triggers_[event.node];
  if (event.kind == EventKind::kSend) sends_[event.id] = event.index;
  if (event.kind == EventKind::kReceive || event.kind == EventKind::kInvoke) {
    triggers_[event.node] = event.index;
  }
  recorder_.on_event(event);
}

NodeId TestPage::node_named(const std::string& name) {
  const auto [found, added] = nodes_.emplace(name, NodeId{static_cast<uint32_t>(names_.size())});
  if (added) {
    names_.push_back(name);
    change_node(found->second, EventKind::kStart);
  }
  return found->second;
}

void TestPage::change_node(NodeId node, EventKind kind) {
  node_states_[node] = kind;
  triggers_.erase(node);
  if (kind == EventKind::kStart) ++incarnations_[node];
  emit({.kind = kind, .node = node, .id = incarnations_[node]});
}

void TestPage::on_message(EventKind kind, const std::string& line) {
  const PageJson envelope = PageJson::parse(line, nullptr, /*allow_exceptions=*/false);
  if (!envelope.is_object()) return;
  const auto id = envelope.at("id").get<uint64_t>();
  const NodeId from = node_named(envelope.at("src").get<std::string>());
  const NodeId to = node_named(envelope.at("dest").get<std::string>());
  wire::Message message;
  message.set_body(envelope.at("body").dump());
  message.set_serial(id);
  const bool arrives = kind == EventKind::kReceive;
  emit({.cause = kind == EventKind::kSend ? kNoEvent : sends_[id],
        .kind = kind,
        .node = arrives ? to : from,
        .peer = arrives ? from : to,
        .id = id,
        .value = kind == EventKind::kDrop ? static_cast<uint64_t>(DropReason::kPartition) : 0,
        .name = wire::Message::descriptor()->full_name(),
        .payload = kind == EventKind::kDrop ? nullptr : &message});
}

void TestPage::on_operation(const harness::Op& op, const std::string& client) {
  const std::string value =
      op.value.dump(-1, ' ', false, decltype(op.value)::error_handler_t::replace);
  const std::string request = op.value.is_null() ? op.f : op.f + " " + value;
  const std::string result = op.error ? op.error->line() : value;
  emit({.kind = op.outcome ? EventKind::kReturn : EventKind::kInvoke,
        .node = node_named(client),
        .id = 1 + (op.outcome ? op.invocation : op.index),
        .value = op.outcome ? static_cast<uint64_t>(*op.outcome) : 0,
        .name = op.f,
        .bytes = op.outcome ? result : request});
}

void TestPage::on_nemesis(const harness::Op& op) {
  const bool begins = op.f == "start-partition" || op.f == "kill" || op.f == "pause";
  const std::string name = op.f.ends_with("partition")         ? "partition"
                           : op.f == "kill" || op.f == "start" ? "kill"
                                                               : "pause";
  if (const auto earlier = faults_.extract(name)) {
    emit({.kind = EventKind::kFaultEnd,
          .id = earlier.mapped().index,
          .name = name,
          .bytes = earlier.mapped().targets});
  }
  if (begins) {
    faults_.emplace(name, op);
    emit({.kind = EventKind::kFaultBegin, .id = op.index, .name = name, .bytes = op.targets});
  }
  for (const std::string& server : request_.settings.nodes) {
    const NodeId node = nodes_.at(server);
    const EventKind state = node_states_[node];
    const bool is_hit = mentions(op.targets, server) && state != EventKind::kCrash;
    if (op.f == "kill" && is_hit) change_node(node, EventKind::kCrash);
    if (op.f == "pause" && is_hit) change_node(node, EventKind::kPause);
    if (op.f == "start" && state == EventKind::kCrash) change_node(node, EventKind::kStart);
    if (op.f == "resume" && state == EventKind::kPause) change_node(node, EventKind::kResume);
  }
}

void TestPage::on_stderr(size_t server, std::string_view text) {
  std::string& open = open_lines_[server];
  for (const char c : text) {
    if (c != '\n') {
      open += c;
      continue;
    }
    world::LogLine line;
    line.set_text(std::exchange(open, {}));
    emit({.kind = EventKind::kProbe,
          .node = NodeId{static_cast<uint32_t>(server + 1)},
          .name = world::LogLine::descriptor()->full_name(),
          .payload = &line});
  }
}

PageJson TestPage::finish(const harness::Report& report, const Summary& summary) {
  RunResult result = result_of_test(report);
  result.scenario = "maelstrom test -w " + request_.scenario.data.workload().kind();
  result.seed = summary.seed;
  result.events = events_;
  recorder_.finish(to_string(result.verdict), {});
  TraceReader reader(trace_, "the trace of the test");
  EventLog log(*request_.scenario.protocol);
  replay(reader, {&log});
  PageJson data = run_page({.result = result,
                            .protocol = *request_.scenario.protocol,
                            .node_names = names_,
                            .servers = request_.settings.nodes.size(),
                            .events = log.events(),
                            .reproduce = summary.reproduce},
                           reader);
  // Maelstrom's checkers name no events.
  data["story"].clear();
  data["verdict"]["report"] = printable_lines(summary.text);
  data["verdict"]["details"] = {{"Operations", operations_text(result.operations)}};
  data["verdict"].erase("checks");
  return data;
}

}  // namespace seedbed::maelstrom
