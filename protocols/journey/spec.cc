#include "protocols/journey/spec.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "protocols/cache/cache.pb.h"
#include "protocols/journey/checks/invariants.h"
#include "protocols/journey/client.h"
#include "protocols/journey/device.h"
#include "protocols/journey/spec_workloads.h"
#include "protocols/parts/shop/shop_places.h"
#include "protocols/saga/checks/disks.h"
#include "protocols/saga/spec_servers.h"
#include "sim/check/payload.h"
#include "sim/run/components/components.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::journey {
namespace {

// A component that the journey finds in its `uses` by name.
struct Part {
  std::string_view name;
  std::string_view workload;  // which decides how the component's clients and checks work
};
constexpr Part kLoginPart{"login", "sessions"};
constexpr Part kOrdersPart{"orders", "purchases"};
constexpr Part kStockPart{"stock", "registers"};
// In the order of wire::Placement.
constexpr auto kCartParts = std::to_array<Part>({{"database", "objects"},
                                                 kLoginPart,
                                                 {"session", "sessions"},
                                                 {"cache", "key_value"},
                                                 {"log", "register"}});

std::vector<OptionSpec> option_specs() {
  return {
      {"cart", "where the cart is kept"},
      {"timeout_ms", "how long a customer waits for a device", 100, 60'000, 700},
      {"stock", "units of each good; 0: unlimited", 0, 100},
      {"desktop_only", "customers do not use the phone"},
      {"end_to_end", "a used component's weakness counts only if a customer sees it"},
      {"cart_attempts", "attempts to change a cart in the log", 1, 100, 4},
      {"checkpoint_every", "records between two checkpoints of the desktop", 1, 1'000'000, 64},
  };
}

const wire::Options& options_in(const Setup& setup) { return setup.options_as<wire::Options>(); }
Part cart_part(const Setup& setup) { return kCartParts.at(options_in(setup).cart()); }

// The number of components in `uses` if none has that name.
size_t position_of(const Setup& setup, const Part& part) {
  size_t position = 0;
  while (position < setup.components.size() && setup.components[position]->name != part.name) {
    ++position;
  }
  return position;
}

Uses uses_of(const Setup& setup) {
  return {.placement = options_in(setup).cart(),
          .login = position_of(setup, kLoginPart),
          .cart = position_of(setup, cart_part(setup)),
          .orders = position_of(setup, kOrdersPart),
          .stock = position_of(setup, kStockPart)};
}

std::optional<Objection> objects_to(const Setup& setup) {
  if (!wire::Placement_IsValid(options_in(setup).cart())) {
    return Objection{"options.cart", "there is no such placement"};
  }
  for (const Part& part : {kLoginPart, cart_part(setup), kOrdersPart, kStockPart}) {
    const Component* component = find_component(setup, part.name);
    if (component != nullptr && component->setup.workload == part.workload) continue;
    return Objection{setup.components.empty() ? "protocol" : "uses",
                     fmt::format("the journey must use a component '{}' with the workload '{}', as "
                                 "in the scenario shop/journey",
                                 part.name, part.workload)};
  }
  if (find_component(setup, kOrdersPart.name)->scenario.protocol->name == "saga") return {};
  return Objection{"uses", "the component 'orders' must run the protocol saga"};
}

std::shared_ptr<Ledger> ledger_of(const Setup& setup) {
  return setup.views->get<Ledger>(uses_of(setup), setup.servers, excess_delay(setup));
}

// Makes a check that reads the saga's disks, unless the shrinker has removed the saga.
template <auto make>
std::unique_ptr<Checker> with_saga(const Setup& setup) {
  const Component* orders = find_component(setup, kOrdersPart.name);
  if (orders == nullptr) return nullptr;
  const Setup& own = orders->setup;
  const saga::Places places = saga::places_of(own.servers, saga::options_of(own).orchestrators());
  return make(ledger_of(setup), own.views->get<saga::Disks>(places));
}

CartStaleness staleness_of_carts(const Setup& setup) {
  CartStaleness staleness{.convergence = setup.liveness_bound / 2,
                          .sees_replicas = options_in(setup).end_to_end()};
  if (const Component* store = find_component(setup, cart_part(setup).name)) {
    const auto* options = dynamic_cast<const cache::wire::Options*>(store->setup.options);
    if (options != nullptr) staleness.of_cache = 1ms * options->max_staleness_ms();
    const auto& unmet_timing = store->scenario.protocol->unmet_timing;
    if (unmet_timing && unmet_timing(store->setup)) staleness.convergence.reset();
  }
  return staleness;
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> all{
      {"AdditionsStored", "a device stores what it acknowledges, and keeps what it has read",
       Evidence::kWorld,
       [](const Setup& setup) { return make_additions_stored(ledger_of(setup)); }},
      {"CartComplete", "a checkout has every acknowledged addition and removal", Evidence::kWorld,
       [](const Setup& setup) {
         return make_cart_complete(ledger_of(setup), staleness_of_carts(setup));
       }},
      {"PaidOnce", "a checkout places one order, and the provider charges its price once",
       Evidence::kWorld, with_saga<make_paid_once>},
      {"NeverOversold", "a unit is sold once, and an order is refused only if units are lacking",
       Evidence::kWorld,
       [](const Setup& setup) {
         const auto stock = static_cast<size_t>(options_in(setup).stock());
         return stock == 0 ? nullptr : make_never_oversold(ledger_of(setup), stock);
       }},
      {"StockTaken", "one transaction takes exactly the shipped articles from the stock",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_stock_taken(ledger_of(setup), options_in(setup).stock() > 0);
       }},
      {"OneConfirmation", "a shipped order gets one confirmation, and a refused one none",
       Evidence::kWorld, with_saga<make_one_confirmation>},
      {"OneReceipt", "every checkout of a customer returns the same receipt, for that cart",
       Evidence::kWorld, [](const Setup& setup) { return make_one_receipt(ledger_of(setup)); }},
      {"LoggedIn", "a device serves a customer only with a valid session", Evidence::kWorld,
       [](const Setup& setup) { return make_logged_in(ledger_of(setup)); }},
      {"CheckoutEnds", "after the faults, a checkout ends soon after its saga", Evidence::kWorld,
       with_saga<make_checkout_ends>},
      standard_check("Progress")};
  add_assumption(all, Assumption::kDisksKeep);
  add_assumption(all, Assumption::kServersUp, {"CheckoutEnds", "Progress"});
  return all;
}

void add_findings(ProtocolSpec& spec) {
  spec.weaknesses = {
      {std::string(kOtherDevice), "a cart in a session lacks what the other device has added"},
      {std::string(kSessionLost), "a cart in a session is lost with that session"},
      {std::string(kLostUpdate), "in a cache, one device overwrites the other's addition"},
      {std::string(kStaleCart), "a checkout reads a stale cart before the replicas have merged"}};
  spec.probes = {
      {"journey.addition_acknowledged", "a customer was told that an article is in the cart"},
      {"journey.addition_unanswered", "a customer gave up on adding an article"},
      {"journey.article_ordered", "an acknowledged addition was in the cart at its checkout"},
      {"journey.article_lost", "an acknowledged addition was missing at the checkout"},
      {"journey.article_removed", "an article was added and removed, and was not ordered"},
      {"journey.sold_out", "the stock had too few units for a checkout"},
      {"journey.early_checkout", "the desktop began a customer's checkout during the faults"},
      {"journey.late_checkout", "the desktop began a customer's checkout only after the faults"},
      {"journey.checkout_resumed", "the desktop resumed an order after a crash"}};
  spec.make_coverage = [](const Setup& setup, std::function<void(std::string_view)> reached) {
    return make_article_probes(ledger_of(setup), std::move(reached));
  };
  spec.caption = [](const TraceEvent& event) {
    const auto* read = payload_as<wire::CartRead>(event);
    return read == nullptr ? std::string() : "CHECKOUT " + read->customer();
  };
}

// A visit calls several components, one after the other.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "timeout_ms",
                                      .value_ms = options.timeout_ms(),
                                      .round_trips = 12,
                                      .syncs = 6,
                                      .expiries = 1}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "journey", .summary = "a whole shop: login, cart, payment and stock"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.workloads = {"journey", "shopping"};
  spec.own_workloads = workloads();
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .servers_lost = 0,
                     .survives_power_loss = true,
                     .clock_drift_ppm = 100'000,
                     .clock_error = 24h,
                     .vital = setup.servers};
  };
  spec.needs_server = [](const Setup& setup, NodeId server) { return server == setup.servers[0]; };
  spec.part = [](const Setup& setup, NodeId server) -> std::string {
    return server == setup.servers[0] ? "desktop" : "phone";
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    return std::make_unique<Device>(env, setup, uses_of(setup), rules);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    std::vector<NodeId> devices = setup.servers;
    if (options_in(setup).desktop_only()) devices.resize(1);
    return make_client(env, std::move(devices), 1ms * options_in(setup).timeout_ms());
  };
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence, {"CartComplete", "OneReceipt"}, ""},
                     {Guarantee::kIsolation, {"PaidOnce", "StockTaken"}, ""},
                     {Guarantee::kDurability, {"AdditionsStored", "OneConfirmation"}, ""}};
  spec.mutants = mutant_specs(mutants());
  add_findings(spec);
  return spec;
}

}  // namespace seedbed::journey
