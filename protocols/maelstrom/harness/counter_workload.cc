// g-counter and pn-counter: each final read must be the sum of the acknowledged additions and of
// some of those whose outcome is unknown.
#include <fmt/format.h>

#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/workloads/possible_sums.h"

namespace seedbed::maelstrom::harness {
namespace {

class CounterWorkload final : public Workload {
 public:
  explicit CounterWorkload(bool only_grows)
      : Workload({.has_final_reads = true, .trusts_errors = false}), only_grows_(only_grows) {}

  // g-counter skips the negative deltas of pn-counter, so two thirds of its operations are reads.
  Op next(Env& env, size_t /*thread*/) override {
    for (;;) {
      if (draw_below(env, 2) == 0) return {.f = "read"};
      const int64_t delta = static_cast<int64_t>(draw_below(env, 10)) - 5;
      if (delta >= 0 || !only_grows_) return {.f = "add", .value = delta};
    }
  }

  Json invoke(RpcClient& client, const Op& op) override {
    if (op.f == "read") return client.result_of(requests::read_counter());
    client.call(requests::add_to_counter(op.value));
    return op.value;
  }

  Analysis check(const Ops& ops) const override {
    PossibleSums sums;
    for (const Op& op : ops) {
      if (op.f == "add" && op.ok()) sums.add(op.value);
      if (op.f == "add" && op.outcome == Outcome::kInfo) sums.maybe_add(op.value);
    }
    Edn acceptable = Edn::list();
    for (const auto& [least, most] : sums.ranges()) acceptable.add(Edn::of({least, most}));
    Analysis analysis;
    Edn errors = Edn::list();
    Edn final_reads = Edn::list();
    for (const Op& op : ops) {
      if (!op.is_final || !op.ok()) continue;
      final_reads.add(Edn::of(op.value));
      if (sums.contains(op.value)) continue;
      errors.add(to_edn(op));
      if (!analysis.findings.empty()) continue;
      analysis.find(Validity::kInvalid,
                    fmt::format("process {} read {} in the end; the additions allow {}", op.process,
                                to_line(op.value),
                                sums.least() == sums.most() ? std::to_string(sums.least())
                                                            : "the ranges " + acceptable.line()));
    }
    analysis.details.with("errors", analysis.findings.empty() ? Edn() : std::move(errors))
        .with("final-reads", std::move(final_reads))
        .with("acceptable", std::move(acceptable));
    return analysis;
  }

 private:
  bool only_grows_;
};

}  // namespace

std::unique_ptr<Workload> make_g_counter(const Settings& /*settings*/) {
  return std::make_unique<CounterWorkload>(/*only_grows=*/true);
}

std::unique_ptr<Workload> make_pn_counter(const Settings& /*settings*/) {
  return std::make_unique<CounterWorkload>(/*only_grows=*/false);
}

}  // namespace seedbed::maelstrom::harness
