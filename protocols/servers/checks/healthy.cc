#include "protocols/servers/checks/healthy.h"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>

#include "protocols/servers/servers.pb.h"
#include "sim/programs/channels/late_looks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/node/service.h"

namespace seedbed::servers {
namespace {

class HealthyCheck final : public programs::RecordsCheck {
 public:
  explicit HealthyCheck(const Setup& setup)
      : RecordsCheck("Healthy", setup),
        patience_(setup.views->get<programs::LateLooks>(setup)->mention_of_patience()) {
    for (const NodeId server : setup.servers) unhealthy_[server] = std::nullopt;
  }

  EventKinds interests() const override {
    return programs::RecordsView::interests().with(EventKind::kChoice).with(EventKind::kCrash);
  }

  void on_event(const TraceEvent& event) override {
    RecordsCheck::on_event(event);
    if (event.kind == EventKind::kCrash && event.node <= run().setup().servers.back())
      unhealthy_[event.node] = std::nullopt;
    if (event.kind != EventKind::kChoice || event.name != programs::kHealthEvent) return;
    if (event.bytes.empty()) {
      unhealthy_.erase(event.node);
    } else {
      unhealthy_[event.node] = fact(event, std::string(event.bytes));
    }
  }

  bool has_settled() const override { return unhealthy_.empty(); }

  void finish() override {
    if (run().end != RunEnd::kCompleted) return;
    evaluated(run().setup().servers.size());
    if (unhealthy_.empty()) return;
    const auto& [server, problem] = *unhealthy_.begin();
    const std::string name = run().name_with_role(server);
    if (!problem) {
      return conclude(CheckStatus::kInconclusive,
                      fmt::format("the run ended before the first health check of {}: raise "
                                  "limits.settle_ms",
                                  name));
    }
    conclude(CheckStatus::kLiveness,
             fmt::format("after the faults, {} {}{}", name, problem->text, patience_), {*problem},
             problem->event,
             {.expected = "a server that recovers; a slow one needs a larger limits.settle_ms",
              .diagnosis = {.role = run().role(server)}});
  }

 private:
  std::string patience_;
  // Each with its latest problem, if it has been examined since its start.
  std::map<NodeId, std::optional<Fact>> unhealthy_;
};

bool checks_health(const Setup& setup) { return setup.options_as<wire::Options>().check_health(); }

}  // namespace

void add_health_check(std::vector<CheckSpec>& specs) {
  for (CheckSpec& spec : specs) {
    if (spec.name != "Exercised") continue;
    spec.make = [make = spec.make](const Setup& setup) {
      return checks_health(setup) && setup.clients.empty() ? nullptr : make(setup);
    };
  }
  specs.push_back({"Healthy", "once the faults are over, every server runs and is ready again",
                   Evidence::kWorld, [](const Setup& setup) -> std::unique_ptr<Checker> {
                     return checks_health(setup) ? std::make_unique<HealthyCheck>(setup) : nullptr;
                   }});
}

}  // namespace seedbed::servers
