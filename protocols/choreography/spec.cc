#include "protocols/choreography/spec.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocols/choreography/bus.h"
#include "protocols/choreography/checks/escalation.h"
#include "protocols/choreography/checks/invariants.h"
#include "protocols/choreography/checks/timers.h"
#include "protocols/choreography/client.h"
#include "protocols/choreography/monitor.h"
#include "protocols/choreography/participant.h"
#include "protocols/choreography/places.h"
#include "protocols/choreography/wire.h"
#include "protocols/choreography/words.h"
#include "protocols/parts/services/spec_probes.h"
#include "protocols/parts/shop/business.h"
#include "protocols/parts/shop/checks/reasons.h"
#include "protocols/parts/shop/order.h"
#include "protocols/parts/shop/provider.h"
#include "protocols/parts/shop/spec_shop.h"
#include "sim/check/payload.h"
#include "sim/run/components/numbered_roles.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/standard_checks.h"

namespace seedbed::choreography {
namespace {

constexpr Site kUndeliverable("choreography.shipping.undeliverable", ChoiceClass::kAmbient);
constexpr Site kUnconfirmed("choreography.provider.unconfirmed", ChoiceClass::kAmbient);
// A buggify site: a poison message. The service fails on each delivery until an operator fixes it.
constexpr Site kPoisoned("choreography.poisoned", ChoiceClass::kFault);

// The servers that have a role (places.h).
constexpr uint32_t kRoles = 7;

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }
std::vector<OptionSpec> option_specs() {
  std::vector<OptionSpec> options = saga::options_of_shop();
  options.insert(
      options.end(),
      {
          {"expires_ms", "after this time a reservation of an undecided order expires", 1,
           saga::kLongestTimeMs, 1200},
          {"stuck_after_ms", "after this time without events the monitor reports an order", 1,
           saga::kLongestTimeMs, 1500},
          {"unconfirmed_percent", "the share of charges that the customer never confirms", 0, 100,
           3},
          {"batch_events", "the most events that a service publishes in one message", 1, 1'000'000,
           32},
      });
  return options;
}

Rules rules_of(const Setup& setup) {
  return Rules(find_mutant(setup.mutant).value_or(Mutant::kNone));
}
uint64_t checkpoint_every(const Setup& setup) {
  return static_cast<uint64_t>(options_of(setup).checkpoint_every());
}

// --- Processes ---

services::Actions actions_of(Env& env, const Setup& setup, std::string_view service) {
  const wire::Options& options = options_of(setup);
  if (service == saga::kInventory) {
    return saga::inventory(options.pieces(), !options.without_locks());
  }
  if (service == saga::kPayment) return saga::payment();
  if (service == saga::kShipping) {
    return saga::shipping(saga::chance(env, kUndeliverable, options.undeliverable_percent()));
  }
  return saga::notification();
}

std::unique_ptr<Process> make_participant(Env& env, const Setup& setup, std::string_view service) {
  const wire::Options& options = options_of(setup);
  const saga::Places places = places_of(setup.servers);
  return std::make_unique<Participant>(
      env, ParticipantOptions{.name = std::string(service),
                              .definition = saga::order_saga(),
                              .actions = actions_of(env, setup, service),
                              .bus = bus_of(places),
                              .outside = places.provider,
                              .expires = service == saga::kInventory ? "reserve" : "",
                              .expires_after = ms(options.expires_ms()),
                              .checkpoint_every = checkpoint_every(setup),
                              .fails = [&env] { return env.buggify(kPoisoned, 12) == 1; },
                              .rules = rules_of(setup),
                              .batch_events = options.batch_events()});
}

// Some customers never confirm their payment. The provider then keeps answering "pending".
std::unique_ptr<Process> make_provider(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  services::Actions actions = saga::provider(env, options.declined_percent());
  actions.at("charge").perform =
      [charge = actions.at("charge").perform,
       unconfirmed = saga::chance(env, kUnconfirmed, options.unconfirmed_percent()),
       waits = std::map<std::string, bool>()](const services::Request& request,
                                              services::Draft& rows) mutable {
        const auto [place, is_new] = waits.try_emplace(request.key, false);
        if (is_new) place->second = unconfirmed();
        return place->second ? services::Answer::later() : charge(request, rows);
      };
  return saga::make_provider(env, std::move(actions),
                             {.late_percent = options.late_percent(),
                              .silent_percent = options.silent_percent(),
                              .checkpoint_every = checkpoint_every(setup)});
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const saga::Places places = places_of(setup.servers);
  if (env.self() == bus_of(places)) {
    return std::make_unique<Bus>(env, BusOptions{.definition = saga::order_saga(),
                                                 .listeners = places.services,
                                                 .all = std::string(kMonitor),
                                                 .checkpoint_every = checkpoint_every(setup),
                                                 .rules = rules_of(setup)});
  }
  if (env.self() == places.services.at(std::string(kMonitor))) {
    return std::make_unique<Monitor>(
        env, MonitorOptions{.definition = saga::order_saga(),
                            .stuck_after = ms(options_of(setup).stuck_after_ms()),
                            .checkpoint_every = checkpoint_every(setup),
                            .rules = rules_of(setup)});
  }
  for (const auto& [service, node] : places.services) {
    if (env.self() == node) return make_participant(env, setup, service);
  }
  return make_provider(env, setup);
}

// --- Checks ---

DisksPtr disks_of(const Setup& setup) {
  return setup.views->get<Disks>(places_of(setup.servers), saga::order_saga());
}

saga::Terms terms_of(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return {.pieces = options.pieces(),
          .locks = !options.without_locks(),
          .visible_refusals_only = options.visible_refusals_only()};
}

// The checks that no event is lost between services.
std::vector<CheckSpec> checks_of_events() {
  return {
      {"Outbox", "a service's changes and the event that reports them are one transaction",
       Evidence::kWorld, [](const Setup& setup) { return make_outbox(disks_of(setup)); }},
      {"NothingLost", "an event is kept until every subscriber has it, or an operator sees it",
       Evidence::kWorld,
       [](const Setup& setup) { return make_nothing_lost(disks_of(setup), saga::order_saga()); }},
  };
}

std::vector<services::Event> published_in(const TraceEvent& send) {
  std::vector<services::Event> events;
  if (const auto* request = payload_as<wire::Publish::Request>(send)) {
    for (const wire::Event& event : request->events()) events.push_back(view_of(event).event());
  }
  return events;
}

saga::BusView view_of_bus(const Setup& setup) {
  auto delivered_early = [disks = disks_of(setup),
                          key = std::string()](const TraceEvent& send) mutable {
    const auto* delivery = payload_as<wire::Deliver::Request>(send);
    if (delivery == nullptr || !disks->places().complete) return std::string();
    const bool durable =
        disks->bus_holds(disks->service_at(send.peer), view_of(delivery->event()).key_in(key));
    return durable ? std::string() : key;
  };
  return {.published = published_in,
          .delivered_early = std::move(delivered_early),
          .needs = is_about<wire::Publish::Request, wire::Deliver::Request>};
}

std::vector<CheckSpec> checks_of_timers_and_operators() {
  return {
      {"TimeoutsFire", "the reservation of an undecided order expires, also after a restart",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_timeouts_fire(disks_of(setup), saga::clocks_of(setup),
                                   ms(options_of(setup).expires_ms()), options_of(setup).pieces());
       }},
      {"Escalation",
       "only events that keep failing become dead letters, and an operator revives only those",
       Evidence::kWorld, [](const Setup& setup) { return make_escalation(disks_of(setup)); }},
  };
}

CheckSpec check_of_reasons() {
  return {"TrueReason", saga::kTrueReasonPromise, Evidence::kWorld, [](const Setup& setup) {
            const wire::Options& options = options_of(setup);
            return saga::make_true_reason(
                disks_of(setup), saga::clocks_of(setup),
                {.timeout = ms(options.expires_ms()),
                 .declined_percent = options.declined_percent(),
                 .undeliverable_percent = options.undeliverable_percent()});
          }};
}

std::vector<CheckSpec> checks() {
  const CheckSpec stuck_seen{"StuckSeen", "the monitor reports every saga that is stuck",
                             Evidence::kWorld, [](const Setup& setup) {
                               return make_stuck_seen(disks_of(setup), saga::clocks_of(setup),
                                                      ms(options_of(setup).stuck_after_ms()));
                             }};
  return saga::on_disks_that_keep(join_checks({
      checks_of_events(),
      saga::checks_of_sagas({"StepsInOrder", "TurnsFirst"}, disks_of),
      saga::checks_of_shop(disks_of, terms_of),
      saga::checks_of_sagas(
          {"NoWayBack", "ReverseOrder", "EndStays", "CheckpointOK", "ToldTrue", "AllEnd"},
          disks_of),
      {stuck_seen},
      saga::checks_of_sagas({"SameAnswer"}, disks_of),
      checks_of_timers_and_operators(),
      {saga::check_of_outboxes(disks_of, view_of_bus), saga::check_of_orders(disks_of),
       recovery_check(), check_of_reasons(), saga::check_of_progress(disks_of)},
  }));
}

std::vector<ProbeSpec> probes() {
  std::vector<ProbeSpec> probes = {
      {"choreography.heard_again", "a service discarded a duplicate event"},
      {"choreography.undone_before_it_came",
       "a compensation arrived before its step, and left a tombstone"},
      {"choreography.waited_for_others", "an order waited for goods that were reserved for others"},
      {"choreography.expired", "a reservation expired"},
      {"choreography.resumed", "a restarted service resumed events from its inbox"},
      {"choreography.dead_letter", "an event that kept failing became a dead letter"},
      {"choreography.revived", "an operator redelivered dead letters"},
      {"choreography.stuck", "the monitor reported an order that made no progress"},
  };
  for (ProbeSpec& probe : services::probes()) probes.push_back(std::move(probe));
  return probes;
}

// An attempt publishes the order and asks for its outcome. Only expiry ends an abandoned one.
std::optional<seedbed::Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup, {{.option = "request_timeout_ms",
               .value_ms = options.request_timeout_ms(),
               .round_trips = 4,
               .syncs = 2},
              {.option = "expires_ms", .value_ms = options.expires_ms(), .expiries = 1}});
}

std::vector<ContinuationSpec> continuations() {
  return {{"AllEnd", "a service's outbox, or its expiry timer (options.expires_ms)", "Publish"},
          {"AllEnd", "the redelivery by the bus, also after recovery", "Deliver"}};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "choreography",
                    .summary = "orders across four services, driven by events"};
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.workloads = {"purchases"};
  spec.survives = saga::survives;
  spec.objects_to = [](const Setup& setup) {
    if (auto objection = objection_to_numbers(setup)) return objection;
    return saga::too_few_servers(setup, kRoles,
                                 "the bus, four services, the provider and the monitor");
  };
  spec.needs_server = [](const Setup&, NodeId server) { return number(server) <= kRoles; };
  spec.make_process = make_process;
  spec.make_client = [](Env& env, const Setup& setup) {
    const saga::Places places = places_of(setup.servers);
    return std::make_unique<ShopClient>(
        env, ShopOptions{.bus = bus_of(places),
                         .monitor = places.services.at(std::string(kMonitor)),
                         .timeout = ms(options_of(setup).request_timeout_ms())});
  };
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence, {"AddsUp", "MoneyTraced", "EachStepOnce"}, ""},
                     {Guarantee::kIsolation, {"Isolated"}, ""},
                     {Guarantee::kDurability, {"NothingLost", "ToldTrue"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {{"SAGA-W1",
                      "sagas are not isolated: a customer is refused goods that another order "
                      "reserves and later releases",
                      std::nullopt}};
  spec.orders = {std::string(kReviveOrder)};
  spec.caption = caption;
  spec.content = content;
  spec.part = [](const Setup& setup, NodeId server) -> std::string {
    const saga::Places places = places_of(setup.servers);
    if (server == bus_of(places)) return "bus";
    const std::string service = places.service_at(server);
    return service.empty() ? "provider" : service;
  };
  return spec;
}

}  // namespace seedbed::choreography
