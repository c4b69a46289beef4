#include "protocols/maelstrom/harness/results.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace seedbed::maelstrom::harness {
namespace {

struct OutcomeCounts {
  uint64_t ok = 0;
  uint64_t fail = 0;
  uint64_t info = 0;

  void add(const Op& op) { ++(op.ok() ? ok : op.outcome == Outcome::kFail ? fail : info); }
  Edn& write(Edn& map) const {
    return map.with("count", Edn::number(ok + fail + info))
        .with("ok-count", Edn::number(ok))
        .with("fail-count", Edn::number(fail))
        .with("info-count", Edn::number(info));
  }
};

size_t count_invocations(const Ops& ops) {
  return static_cast<size_t>(
      std::count_if(ops.begin(), ops.end(), std::mem_fn(&Op::is_invocation)));
}

Analysis check_latencies(const Ops& ops) {
  std::vector<int64_t> latencies;
  for (const Op& op : ops) {
    if (op.ok()) latencies.push_back((op.time - ops[op.invocation].time) / 1ms);
  }
  Analysis analysis;
  if (!latencies.empty()) analysis.details.with("ok-latencies", quantiles(std::move(latencies)));
  return analysis;
}

Analysis check_exceptions(const Record& record) {
  Analysis analysis;
  if (record.malformed_replies == 0) return analysis;
  analysis.notes.push_back(fmt::format("{} replies were malformed, and count as unknown: {}",
                                       record.malformed_replies, record.first_malformed_reply));
  analysis.details.with(
      "exceptions",
      Edn::vector().add(Edn::map()
                            .with("class", Edn::keyword("malformed-rpc-response"))
                            .with("count", Edn::number(record.malformed_replies))
                            .with("example", Edn::string(record.first_malformed_reply))));
  return analysis;
}

// Each function must succeed at least once, except the `crash` of Kafka's clients.
Analysis check_stats(const Record& record) {
  OutcomeCounts all;
  std::map<std::string, OutcomeCounts> by_function;
  for (const Op& op : record.ops) {
    if (!op.is_completion()) continue;
    all.add(op);
    by_function[op.f].add(op);
  }
  Analysis analysis;
  Edn by_f = Edn::map();
  for (const auto& [function, counts] : by_function) {
    by_f.with(function, counts.write(Edn::map().with("valid?", Edn::boolean(counts.ok > 0))));
    if (counts.ok > 0 || function == "crash" || !record.failure.empty()) continue;
    analysis.find(Validity::kInvalid,
                  fmt::format("no {} succeeded: {}", function, record.first_failures.at(function)));
  }
  all.write(analysis.details).with("by-f", std::move(by_f));
  return analysis;
}

Analysis check_availability(const Record& record, double required) {
  const Ops& ops = record.ops;
  const size_t invoked = count_invocations(ops);
  const auto ok = static_cast<size_t>(std::count_if(ops.begin(), ops.end(), std::mem_fn(&Op::ok)));
  const double fraction = invoked == 0 ? 1 : static_cast<double>(ok) / static_cast<double>(invoked);
  Analysis analysis;
  analysis.details.with("ok-fraction", Edn::ratio(fraction));
  if (fraction >= required || !record.failure.empty()) return analysis;
  std::string finding =
      fmt::format("only {} of {} operations succeeded, too few for --availability", ok, invoked);
  for (const auto& [function, failure] : record.first_failures) {
    if (!failure.empty()) finding += "; " + failure;
  }
  analysis.find(Validity::kInvalid, std::move(finding));
  return analysis;
}

// Messages per operation are left out if `operations` is 0.
Edn edn_of_counts(const MessageCounts& counts, size_t operations) {
  Edn map = Edn::map();
  map.with("send-count", Edn::number(counts.sent))
      .with("recv-count", Edn::number(counts.received))
      .with("msg-count", Edn::number(counts.sent));
  if (operations == 0) return map;
  return map.with("msgs-per-op",
                  Edn::ratio(static_cast<double>(counts.sent) / static_cast<double>(operations)));
}

Analysis check_net(const Record& record) {
  const auto& [clients, servers] = record.traffic;
  const MessageCounts all{.sent = clients.sent + servers.sent,
                          .received = clients.received + servers.received};
  const size_t operations = count_invocations(record.ops);
  Analysis analysis;
  analysis.details.with("all", edn_of_counts(all, operations))
      .with("clients", edn_of_counts(clients, 0))
      .with("servers", edn_of_counts(servers, operations));
  return analysis;
}

}  // namespace

Analysis analyze(const Record& record, const Workload& workload, const Settings& settings) {
  Analysis all;
  const auto add = [&](std::string_view name, Analysis part) {
    for (std::string& finding : part.findings) all.find(part.validity, std::move(finding));
    all.notes.insert(all.notes.end(), part.notes.begin(), part.notes.end());
    all.details.with(name, part.details.with("valid?", to_edn(part.validity)));
  };
  add("perf", check_latencies(record.ops));
  add("exceptions", check_exceptions(record));
  add("stats", check_stats(record));
  add("availability", check_availability(record, settings.availability));
  add("net", check_net(record));
  if (record.failure.empty()) add("workload", workload.check(record.ops));
  const auto unanswered = [](const Op& op) {
    return op.is_final && op.is_completion() && !op.ok();
  };
  if (const auto count = std::count_if(record.ops.begin(), record.ops.end(), unanswered); count > 0)
    all.notes.push_back(fmt::format("{} final reads did not succeed, and are not judged", count));
  return all;
}

}  // namespace seedbed::maelstrom::harness
