#include "protocols/maelstrom/workloads/kind.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/maelstrom/services/stores.h"
#include "sim/run/defaults.h"

namespace seedbed::maelstrom {
namespace {

constexpr Site kOperationDrawn("maelstrom.operation", ChoiceClass::kAmbient);

class DrawnWorkload final : public Workload {
 public:
  DrawnWorkload(Env& env, const Setup& setup, uint64_t operations)
      : kind_(kind_named(setup.workload)),
        choices_(env.scheduler().choices()),
        scope_(choices_.scope(fmt::format("c{}", number(env.self())))),
        servers_(setup.servers),
        operations_(operations) {
    const run::Scenario& scenario = *setup.scenario;
    first_.client = number(env.self()) - VALUE_OR_DEFAULT(scenario, servers) - 1;
    first_.clients = VALUE_OR_DEFAULT(scenario, clients);
    first_.keys = VALUE_OR_DEFAULT(scenario.workload(), keys);
    first_.read_percent = setup.options_as<wire::Options>().read_percent();
  }

  Operation next(uint64_t operation) override {
    Draw draw = first_;
    if (kind_.ends_with_reads && operation > operations_) {
      draw.number = operation - operations_;
      return {.function = std::string(kFinalRead),
              .key = fmt::format("n{}", number(servers_[draw.unique() % servers_.size()]))};
    }
    draw.number = operation;
    draw.bits = choices_.ambient(kOperationDrawn, scope_, operation);
    return kind_.draw(draw);
  }

 private:
  const Kind& kind_;
  Choices& choices_;
  Scope scope_;
  std::vector<NodeId> servers_;
  uint64_t operations_;
  Draw first_;
};

}  // namespace

Services standard_services() {
  return {{"lin-kv", serve_lin_kv},
          {"seq-kv", serve_seq_kv},
          {"lww-kv", serve_lww_kv},
          {"lin-tso", serve_lin_tso}};
}

const std::vector<Kind>& kinds() {
  static const std::vector<Kind> kKinds{echo_kind(),
                                        unique_ids_kind(),
                                        broadcast_kind(),
                                        g_set_kind(),
                                        g_counter_kind(),
                                        pn_counter_kind(),
                                        lin_kv_kind(),
                                        txn_list_append_kind(),
                                        txn_rw_register_kind(),
                                        kafka_kind(),
                                        deposits_kind(),
                                        or_set_kind(),
                                        siblings_kind(),
                                        sessions_kind(),
                                        cache_kind(),
                                        commit_kind(),
                                        saga_kind(),
                                        election_kind()};
  return kKinds;
}

const Kind& kind_named(std::string_view name) {
  const auto found = std::find_if(kinds().begin(), kinds().end(),
                                  [&](const Kind& kind) { return kind.name == name; });
  CHECK(found != kinds().end());
  return *found;
}

std::unique_ptr<Workload> make_workload(Env& client, const Setup& setup, uint64_t operations) {
  return std::make_unique<DrawnWorkload>(client, setup, operations);
}

}  // namespace seedbed::maelstrom
