// echo: every request must be answered, with the text that it had.
#include <fmt/format.h>

#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"

namespace seedbed::maelstrom::harness {
namespace {

class EchoWorkload final : public Workload {
 public:
  EchoWorkload() : Workload({}) {}

  Op next(Env& env, size_t /*thread*/) override {
    return {.f = "echo", .value = fmt::format("Please echo {}", draw_below(env, 128))};
  }

  Json invoke(RpcClient& client, const Op& op) override {
    return client.call(requests::echo(op.value));
  }

  Analysis check(const Ops& ops) const override {
    Analysis analysis;
    Edn errors = Edn::list();
    for (const Op& op : ops) {
      if (!op.is_completion()) continue;
      const Json& sent = ops[op.invocation].value;
      if (op.ok() && op.value["echo"] == sent) continue;
      errors.add(to_edn(op));
      if (!analysis.findings.empty()) continue;
      analysis.find(
          Validity::kInvalid,
          op.ok() ? fmt::format("{} was echoed as {}", excerpt(sent), excerpt(op.value["echo"]))
                  : fmt::format("{} was not echoed: {}", excerpt(sent), op.error->line()));
    }
    analysis.details.with("errors", std::move(errors));
    return analysis;
  }
};

}  // namespace

std::unique_ptr<Workload> make_echo(const Settings& /*settings*/) {
  return std::make_unique<EchoWorkload>();
}

}  // namespace seedbed::maelstrom::harness
